using Slipway.Cli.Composition;
using Slipway.Cli.Output.Views;
using Slipway.Core.Cilium;
using Slipway.Core.Cilium.Effects;
using Slipway.MachineConfig;
using Spectre.Console;

namespace Slipway.Cli.Commands.Network;

/// <summary>Compares the live release with the spec.</summary>
internal sealed class CiliumDiffCommand()
    : SlipwayCommand("diff", "Show what 'slipway up' would change in the live Cilium release and its objects; changes nothing")
{
    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway cilium diff -f cluster.yaml", "exit code 0 when equal, 2 when different or not installed, 5 when unknown")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        var kubernetes = session.Clusters.Connect(session.Desired.Kubernetes);
        var live = await kubernetes.FindReleaseAsync(CiliumPlanner.ReleaseNamespace, CiliumPlanner.Release, cancellationToken);
        var (edited, gap) = live is null
            ? ([], null)
            : await new ReleaseObjects(kubernetes, session.Time).FindEditedAsync(live, cancellationToken);
        var reasons = CiliumValues.Explain(session.Spec, reveal: false).All.ToDictionary(value => value.Path, value => value.Reason);
        var changes = (live is null ? [] : CiliumPlanner.FindChanges(session.Desired, live))
            .Select(change => change with { Note = change.Note ?? reasons.GetValueOrDefault(change.Path) })
            .Concat(edited.SelectMany(edit => edit.Changes).Select(change => change with { Note = "changed outside helm" }))
            .ToList();
        context.Output.Write("CiliumDiff", new Differences(live?.Status, changes, gap), console =>
        {
            ChangesView.Write(console, changes);
            if (live is null)
            {
                console.WriteLine("Cilium is not installed; 'slipway cilium values' shows the values that it would get.");
            }
            else if (live.Status != "deployed")
            {
                console.WriteLine($"The release is {live.Status}; 'slipway up' repairs it.");
            }
            else if (gap is not null)
            {
                console.WriteLine($"Could not compare all objects: {gap}");
            }
            else if (changes.Count == 0)
            {
                console.WriteLine("No differences.");
            }
        });
        return gap is not null ? ExitCodes.Unreachable
            : live?.Status == "deployed" && changes.Count == 0 ? ExitCodes.Ok
            : ExitCodes.ChangesPending;
    }

    /// <param name="Status">helm's word for the live release, such as <c>deployed</c>; null when there is none.</param>
    /// <param name="Unknown">Why an object could not be compared; null when all were.</param>
    private sealed record Differences(string? Status, IReadOnlyList<ConfigChange> Changes, string? Unknown);
}
