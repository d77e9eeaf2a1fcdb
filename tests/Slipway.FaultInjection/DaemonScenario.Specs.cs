namespace Slipway.FaultInjection;

/// <content>Specs that reach the daemon by mistake: a file that is half saved, and an older commit.</content>
internal sealed partial class DaemonScenario
{
    /// <summary>A sysctl above this value was edited by hand.</summary>
    public const int HandEdits = 100;

    /// <summary>All that the daemon was given, from the first.</summary>
    private readonly List<EditableSpec> _delivered = [];

    /// <summary>The daemon reads the file while a part is missing. Less than 10 seconds later it is whole again.</summary>
    private async Task HalfSaveAsync()
    {
        var whole = _daemon.Spec;
        var (what, half) = _random.Draw(
            (whole.HasWindow ? 4 : 0, ("without its window", whole with { HasWindow = false })),
            (whole.Policy == "repair" ? 4 : 0, ("with the policy manage", whole with { Policy = "manage" })),
            (1, ("without a sysctl", whole with { Watches = 0 }))
        );
        _story.Step($"the daemon's spec is half saved, {what}");
        _daemon.Save(half);
        await PassAsync(0.15 * _random.NextDouble());
        _story.Step("the daemon's spec is whole again");
        _daemon.Save(whole);
    }

    /// <summary>It stays until the next spec is delivered. The operator keeps the newest.</summary>
    private void DeliverOlder()
    {
        var older = _random.Pick(_delivered);
        var (what, spec) = _random.Draw(
            (2, ("an earlier commit", older)),
            (1, ("before a limit was raised", _daemon.Spec with { Watches = _daemon.Spec.Watches / 2 })),
            (1, ("before the workers were validators", older with { HasValidators = false }))
        );
        _story.Step($"somebody checks out an older spec: {what}");
        Deliver(spec);
    }

    /// <summary>The workers need a reboot and the control planes do not, so the daemon may often change only the latter.</summary>
    private EditableSpec ChangeTwice() =>
        _spec with
        {
            OfControlPlanes = _spec.OfControlPlanes + 1,
            AtBootOfWorkers = _spec.AtBootOfWorkers + 1,
        };
}
