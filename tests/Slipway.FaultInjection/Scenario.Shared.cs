using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <content>Moves in which the spec and the live cluster disagree about which machines and versions run.</content>
internal sealed partial class Scenario
{
    private const string ColleaguesAdvice = "a colleague follows the advice for an older spec";
    private const string CorrectedUpgrade = "up: a corrected Kubernetes upgrade";
    private const string RevertedUpgrade = "a failed Kubernetes upgrade is undone";

    /// <summary>True for a cluster that two operators share. Its firewalls block by default, and only it gets these moves.</summary>
    private readonly bool _isShared;

    private Task PlaySharedMoveAsync() =>
        _random.Draw<Func<Task>>(
            (3, GrowAsync),
            (_former.Count > 0 ? 4 : 0, FollowAdviceForOlderSpecAsync),
            (_former.Count > 0 ? 4 : 0, RunOlderSpecAsync),
            (3, ReturnReplacedMachineAsync),
            (_spec is { KubernetesMinor: 33, HasFeatureGate: false } ? 3 : 0, FailKubernetesUpgradeAsync),
            (2, UpgradeToHangingImageAsync)
        )();

    /// <summary>The colleague runs the first command that 'status' suggests, if that needs no other work.</summary>
    private async Task FollowAdviceForOlderSpecAsync()
    {
        var spec = PickOlderSpec();
        var status = await ExecuteAsync(new Call(spec, ["status"]) { IsColleagues = true });
        var options = status
            .Results.OfType<ClusterStatus>()
            .SelectMany(seen => seen.Findings)
            .SelectMany(found => found.Step?.Options ?? []);
        if (options.FirstOrDefault(CanBePasted)?.Command is { } command)
        {
            await ExecuteAsync(new Call(spec, command.Arguments.Split(' ')) { IsColleagues = true });
            _story.Successes.Add(ColleaguesAdvice);
        }

        static bool CanBePasted(NextStep option) =>
            option is { Manual: null, Command.Arguments: var words }
            && !words.Any(char.IsUpper)
            && !words.Split(' ').Intersect(["--dead", "replace"]).Any();
    }

    private async Task RunOlderSpecAsync()
    {
        var spec = PickOlderSpec();
        var node = _random.Pick(spec.Nodes).Name;
        var words = _random.Draw<string[]>((3, ["up"]), (1, ["up", "--node", node]), (2, ["reprovision", node]), (1, ["reboot", node]));
        await ExecuteAsync(new Call(spec, [.. words, .. Trust(spec)]) { IsColleagues = true });
    }

    private EditableSpec PickOlderSpec()
    {
        var spec = _random.OneIn(2) ? _former[^1] : _random.Pick(_former);
        _story.Step($"a colleague's checkout has: {string.Join(", ", spec.Nodes.Select(node => $"{node.Name} {node.Address}"))}");
        return spec;
    }

    /// <summary>A node is replaced by a machine at another address, and then someone powers on the old machine.</summary>
    private async Task ReturnReplacedMachineAsync()
    {
        var node = _random.Pick(Dead.Count > 0 ? Dead : _spec.Nodes);
        var (old, successor) = (MachineOf(node), _site.AddMachine(_spec.Talos));
        _story.Step($"{old} is switched off, and {successor} replaces it");
        _checker.Excuse(old);
        old.SwitchOff();
        await _site.Clock.PassAsync(TimeSpan.FromMinutes(2));
        string[] words = ["node", "replace", node.Name, "--with", successor.Address];
        var call = new Call(_spec, [.. words, "--trust-fingerprint", $"{node.Name}={successor.Fingerprint}"]);
        var outcome = await ExecuteAsync(call, node with { Install = successor.Disks[0].Serial });
        _former.Add(_spec);
        _spec = outcome.Spec;
        if (outcome.ExitCode != 0 || old.IsScrapped || _site.At(old.Address) is not null)
        {
            old.IsScrapped |= _spec.Nodes.TrueForAll(entry => MachineOf(entry) != old);
            return;
        }

        _story.Step($"{old} is switched on again");
        old.Reboot();
        await _site.Clock.PassAsync(TimeSpan.FromMinutes(2));
        if (_random.OneIn(2))
        {
            await ExecuteAsync(new Call(_former[^1], ["reprovision", node.Name]) { IsColleagues = true });
        }
    }

    /// <summary>The next minor version lacks a feature gate of the spec. The operator may then take one way out.</summary>
    private async Task FailKubernetesUpgradeAsync()
    {
        await ChangeAsync("up: a feature gate", _spec with { HasFeatureGate = true });
        var before = _spec;
        await ChangeAsync("up: a minor version without that gate", _spec with { KubernetesMinor = 34 });
        if (!_site.Machines.Exists(machine => machine.Active?.BreaksApiServer == true) || _story.Faults.Count > 0)
        {
            return;
        }

        await _random.Draw<Func<Task>>(
            (2, () => Task.CompletedTask),
            (1, () => ChangeAsync(CorrectedUpgrade, _spec with { HasFeatureGate = false })),
            (1, () => RevertAsync("rollback")),
            (1, () => RevertAsync("up"))
        )();

        Task RevertAsync(string command)
        {
            Edit("the previous Kubernetes", before);
            return RunAsync(RevertedUpgrade, _ => [command]);
        }
    }

    private Task UpgradeToHangingImageAsync()
    {
        var spec = _spec with { TalosPatch = _spec.TalosPatch + 1 };
        _site.Flaws[spec.Talos] = Flaw.Hangs;
        return ChangeAsync("up: an image that hangs", spec);
    }
}
