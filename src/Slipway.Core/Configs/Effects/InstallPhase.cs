using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Waits until every node has booted from its disk with its config. Not until it is ready: without a CNI no node is, and
/// whoever waits for that here waits for ever.
/// </summary>
internal sealed class InstallPhase(NodeWaiter waiter, CheckupConditions checkups, RunState state, RunClock clock) : Phase
{
    private const string Booted = "installed and booted from its disk";

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        await NodeTasks.WhenAllAsync(state.Spec.Nodes, async node =>
        {
            var seen = await WaitAsync(node, cancellationToken);
            NodeConnector.Identify(node, seen);
            if (!seen.Ready)
            {
                state.FirstBoot ??= clock.Time.GetUtcNow();
            }
        });
    }

    /// <summary>
    /// Checks a fact that blank machines could not report, before anything runs on them: on which NUMA node their NICs are.
    /// </summary>
    public override Verification Verify() =>
        checkups.Create(
            CheckStages.AfterInstall,
            "CPUs and NICs of the installed machines match their profiles",
            [.. state.Spec.Nodes.Where(node => node.Layout?.Cpus is not null && state.Blank.Contains(node.Name))]
        );

    private async Task<NodeObservation> WaitAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        string? failure = null;
        try
        {
            return await waiter.WaitAsync(
                node,
                Booted,
                clock.Options.InstallTimeout,
                seen =>
                {
                    // Told between two attempts only. A node that went away has installed at last, and reboots.
                    failure = seen.InstallFailure ?? (seen.Mode == NodeMode.Unreachable ? null : failure);
                    return HasBooted(seen);
                },
                cancellationToken
            );
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut && failure is not null)
        {
            throw new SlipwayException(
                error.Reason,
                $"{node.Name} ({node.Address}): the installation kept failing for "
                    + $"{clock.Options.InstallTimeout.TotalMinutes:0.#} minutes: {failure}",
                error
            )
            {
                Node = node.Name,
                Expected = Booted,
                Found = failure,
                Hint =
                    "Talos keeps retrying. Fix the cause (is the disk in the spec correct and large enough? does the registry "
                    + "have the image?), then run the same command to continue",
            };
        }
    }

    /// <summary>Talos 1.14 installs while the machine runs what it was started from, and reboots into its disk after that.</summary>
    private static bool HasBooted(NodeObservation seen) =>
        seen
            is {
                Mode: NodeMode.Configured,
                Stage: NodeStage.Booting or NodeStage.Running,
                Boot: not { Installing: true },
                InstallFailure: null
            }
        && (seen.Disks.Count == 0 || seen.Disks.Any(disk => disk.IsSystemDisk));
}
