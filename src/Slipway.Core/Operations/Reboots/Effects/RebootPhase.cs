using Slipway.Core.Failures;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Rollouts;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades;
using Slipway.Core.Upgrades.Effects;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Reboots.Effects;

/// <summary>Connects to the chosen nodes and reboots them.</summary>
/// <param name="otherEntry">Boots the system from before the last upgrade.</param>
internal sealed class RebootPhase(
    IReadOnlyCollection<string> nodes,
    bool otherEntry,
    LocalFacts local,
    KubernetesFacts kubernetes,
    NodeConnector connector,
    Rollout rollout,
    DownRequest request,
    UpgradeFile upgrades,
    ITalosFleet fleet,
    DesiredState desired,
    IFacts latest,
    RunLog log,
    RunOptions options
) : Phase, INodeChanger
{
    public static RebootPhase For(RunContext run, IReadOnlyCollection<string> nodes, bool otherEntry) =>
        new(
            nodes,
            otherEntry,
            LocalFacts.For(run),
            KubernetesFacts.For(run),
            NodeConnector.For(run),
            Rollout.For(run, ValidatorGate.For(run)),
            DownRequest.For(run),
            new(run.Folder),
            run.Ports.Fleet,
            run.Wanted,
            run.Facts,
            run.Log,
            run.Options
        );

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        await kubernetes.ObserveAsync(cancellationToken);
        await connector.ReachAsync(desired.Spec.Nodes.Where(node => nodes.Contains(node.Name)), cancellationToken);
    }

    public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (!latest.Cluster.ApiReady && !options.Drain.Skip)
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                "nothing was rebooted: the Kubernetes API does not answer, so no node can be drained"
            )
            {
                Expected = "the Kubernetes API is ready",
                Found = latest.Cluster.Gaps.Kubernetes,
                Hint = "'slipway status' shows the control planes; --no-drain reboots nodes with whatever runs on them",
            };
        }

        return rollout.RunAsync(actions, this, cancellationToken);
    }

    public async Task<NodeChange?> BeginAsync(
        NodeSpec node,
        PlannedAction action,
        NodeObservation before,
        CancellationToken cancellationToken
    )
    {
        var wasCordoned = latest.Cluster.NodeFor(node) is { IsCordoned: true, IsCordonedByUs: true };
        return new()
        {
            Act = token =>
                otherEntry
                    ? request.StepAsync(
                        node,
                        before,
                        "boot the other system",
                        () => fleet.Node(node).RollbackAsync(CancellationToken.None),
                        token
                    )
                    : request.StepAsync(node, before, "reboot", () => fleet.Node(node).RebootAsync(CancellationToken.None), token),
            Expected = "the node is running again",
            BootsAnotherSystem = otherEntry,
            Check = seen =>
            {
                if (otherEntry)
                {
                    CheckOtherSystem(node, before, seen);
                    if (upgrades.Read().GetValueOrDefault(node.Name) is { } record)
                    {
                        upgrades.Note(node.Name, record.Swap());
                    }
                }
                else if (wasCordoned && UpgradeResult.FindLacks(desired.Spec, node, seen, latest.Local) is { } lacks)
                {
                    // The upgrade may have run on another machine, and left no record here.
                    throw BootLosses.Refuse(node, lacks);
                }
            },
        };
    }

    private void CheckOtherSystem(NodeSpec node, NodeObservation before, NodeObservation seen)
    {
        if (BootLosses.Find(desired.Spec, node, before, seen, held: null) is { } lost)
        {
            log.Notice($"with its other system, {lost}", warning: true);
        }

        if (!IsSameSystem(before, seen))
        {
            return;
        }

        // Up to Talos 1.11 the entries of one version have one name.
        if (before.Boot?.Entry is null || seen.Boot?.Entry is null || seen.Talos?.IsAtLeast(1, 12) != true)
        {
            log.Notice($"{node.Name}: whether it booted its other system is unknown: it tells nothing in which they differ", warning: true);
        }
        else if (before.Boot.Entry == seen.Boot.Entry)
        {
            throw new SlipwayException(FailureReason.Rejected, $"{node.Name} ({node.Address}): booted the same system again")
            {
                Node = node.Name,
                Expected = "the system of the other boot entry",
                Found = $"Talos {seen.Talos} from the boot entry {seen.Boot.Entry}, as before",
                Hint = "the other system may not start on this machine: watch the console during the next attempt",
            };
        }
    }

    private static bool IsSameSystem(NodeObservation before, NodeObservation after) =>
        before.Talos == after.Talos
        && before.Boot?.SchematicId == after.Boot?.SchematicId
        && before.Boot?.Cmdline == after.Boot?.Cmdline
        && (before.Boot?.Extensions ?? []).SequenceEqual(after.Boot?.Extensions ?? []);
}
