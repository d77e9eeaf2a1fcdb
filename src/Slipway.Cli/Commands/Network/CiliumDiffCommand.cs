using Slipway.Cli.Composition;
using Slipway.Cli.Output.Views;
using Slipway.Core.Cilium;
using Slipway.MachineConfig;
using Spectre.Console;

namespace Slipway.Cli.Commands.Network;

/// <summary>Compares the live release with the spec.</summary>
internal sealed class CiliumDiffCommand()
    : SlipwayCommand("diff", "Show what 'slipway up' would change in the values of the live Cilium release; changes nothing")
{
    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway cilium diff -f cluster.yaml", "exit code 0 when equal, 2 when different or not installed")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        var kubernetes = session.Clusters.Connect(session.Desired.Kubernetes);
        var live = await kubernetes.FindReleaseAsync(CiliumPlanner.ReleaseNamespace, CiliumPlanner.Release, cancellationToken);
        var reasons = CiliumValues.Explain(session.Spec, reveal: false).All.ToDictionary(value => value.Path, value => value.Reason);
        var changes = (live is null ? [] : CiliumPlanner.FindChanges(session.Desired, live))
            .Select(change => change with { Note = change.Note ?? reasons.GetValueOrDefault(change.Path) })
            .ToList();
        context.Output.Write("CiliumDiff", new Differences(live?.Status, changes), console =>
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
            else if (changes.Count == 0)
            {
                console.WriteLine("No differences.");
            }
        });
        return live?.Status == "deployed" && changes.Count == 0 ? ExitCodes.Ok : ExitCodes.ChangesPending;
    }

    /// <param name="Status">helm's word for the live release, such as <c>deployed</c>; null when there is none.</param>
    private sealed record Differences(string? Status, IReadOnlyList<ConfigChange> Changes);
}
