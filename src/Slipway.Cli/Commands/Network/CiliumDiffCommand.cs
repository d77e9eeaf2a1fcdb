using Slipway.Cli.Composition;
using Slipway.Cli.Output.Views;
using Slipway.Core.Cilium;
using Slipway.Core.Cilium.Effects;
using Slipway.MachineConfig;
using Spectre.Console;

namespace Slipway.Cli.Commands.Network;

/// <summary>Compares the live release with the spec.</summary>
internal sealed class CiliumDiffCommand()
    : SlipwayCommand("diff", "Compare the live Cilium release with the spec, and its objects with helm's record; changes nothing")
{
    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway cilium diff -f cluster.yaml", "exit code 0 when equal, 2 when different or not installed, 5 when unknown")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        var kubernetes = session.Clusters.Connect(session.Desired.Kubernetes);
        var live = await kubernetes.FindReleaseAsync(CiliumPlanner.ReleaseNamespace, CiliumPlanner.Release, cancellationToken);
        var drift = await ReleaseComparison.FindDriftAsync(kubernetes, live, cancellationToken);
        var reasons = CiliumValues.Explain(session.Spec, reveal: false).All.ToDictionary(value => value.Path, value => value.Reason);
        var changes = (live is null ? [] : CiliumPlanner.FindChanges(session.Desired, live))
            .Select(change => change with { Note = change.Note ?? reasons.GetValueOrDefault(change.Path) })
            .Concat(CiliumPlanner.ListDeleted(drift))
            .ToList();
        context.Output.Write("CiliumDiff", new Differences(live?.Status, changes, drift.Edits, drift.Gap), console =>
        {
            ChangesView.Write(console, changes);
            FindingsView.WriteEdits(console, drift.Edits);
            if (live is null)
            {
                console.WriteLine("Cilium is not installed; 'slipway cilium values' shows the values that it would get.");
            }
            else if (live.Status != "deployed")
            {
                console.WriteLine($"The release is {live.Status}; 'slipway up' repairs it.");
            }
            else if (drift.Gap is not null)
            {
                console.WriteLine($"Could not compare all objects: {drift.Gap}");
            }
            else if (changes.Count + drift.Edits.Count == 0)
            {
                console.WriteLine("No differences.");
            }
        });
        return drift.Gap is not null ? ExitCodes.Unreachable
            : live?.Status == "deployed" && changes.Count + drift.Edits.Count == 0 ? ExitCodes.Ok
            : ExitCodes.ChangesPending;
    }

    /// <param name="Status">helm's word for the live release, such as <c>deployed</c>; null when there is none.</param>
    /// <param name="Unknown">Why an object could not be compared; null when all were.</param>
    private sealed record Differences(
        string? Status,
        IReadOnlyList<ConfigChange> Changes,
        IReadOnlyList<ConfigChange> Edits,
        string? Unknown
    );
}
