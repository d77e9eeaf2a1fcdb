using Slipway.Core.Guard.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollouts;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Makes the running system the default boot entry with Talos' rollback, which switches the default and reboots.</summary>
internal sealed class BootEntryPhase(
    LocalFacts local,
    Rollout rollout,
    NodeShutdownRequest request,
    UpgradeMarks marks,
    DataGuard guard,
    ITalosFleet fleet,
    DesiredState desired,
    IFacts latest,
    RunLog log
) : Phase, INodeChanger
{
    public static BootEntryPhase For(RunContext run) =>
        new(
            LocalFacts.For(run),
            Rollout.For(run, ValidatorGate.For(run)),
            NodeShutdownRequest.For(run),
            UpgradeMarks.For(run),
            DataGuard.For(run),
            run.Ports.Fleet,
            run.Wanted,
            run.Facts,
            run.Log
        );

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        return Task.CompletedTask;
    }

    public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
        rollout.RunAsync(actions, this, cancellationToken);

    public async Task<NodeChange?> BeginAsync(
        NodeSpec node,
        PlannedAction action,
        NodeObservation before,
        CancellationToken cancellationToken
    )
    {
        var last = await marks.ReadAsync(before, cancellationToken);
        if (BootEntryPlanner.ForNode(desired.Spec, node, before, latest.Local) is null)
        {
            log.Notice($"{node.Name}: someone else has changed its default boot entry; skipping it");
            return null;
        }

        return new()
        {
            Stage = token => guard.CheckRebootAsync(node, action, token),
            Act = token => SwitchAsync(node, before, token),
            Expected = "the node is running again",
            Check = (seen, token) => RecordAsync(node, last, seen, token),
        };
    }

    /// <summary>
    /// Switches the default boot entry. It first reads the entry again after the drain, because a second rollback would switch it back.
    /// </summary>
    private async Task SwitchAsync(NodeSpec node, NodeObservation before, CancellationToken cancellationToken)
    {
        var talos = fleet.Node(node);
        var seen = await talos.ObserveAsync(ObservationDepth.Full, cancellationToken);
        if (seen.BootId != before.BootId || seen.Boot?.DefaultEntry != before.Boot!.DefaultEntry)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{node.Name} ({node.Address}): has changed since the plan was made")
            {
                Node = node.Name,
                Expected = $"the same boot, with the default entry {before.Boot!.DefaultEntry}",
                Found = seen.Failure?.Message ?? $"the default entry {seen.Boot?.DefaultEntry ?? "is unknown"}",
                Step = NextStep.Retry("the node was not rebooted; run the same command again for a new plan"),
            };
        }

        const string Step = "boot the running system by default";
        await request.StepAsync(node, before, Step, () => talos.RollbackAsync(CancellationToken.None), cancellationToken);
    }

    /// <summary>Records that a written image was abandoned before it ever booted, so that the image does not count as failed.</summary>
    private Task RecordAsync(NodeSpec node, LastUpgrade? last, NodeObservation seen, CancellationToken cancellationToken) =>
        last is { Progress: UpgradeProgress.AwaitsReboot }
            ? marks.UpdateAsync(node, last.Mark with { IsLeft = true, IsWritten = false }, seen, cancellationToken)
            : Task.CompletedTask;
}
