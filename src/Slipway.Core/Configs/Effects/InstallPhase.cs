using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Waits until every node has booted from its disk with its config. Not until it is ready: without a CNI no node is, and
/// whoever waits for that here waits for ever.
/// </summary>
internal sealed class InstallPhase(
    NodeWaiter waiter,
    InstallWatch watch,
    MountedVolumes volumes,
    CheckupConditions checkups,
    RunState state,
    RunClock clock
) : Phase
{
    private const string Booted = "installed and booted from its disk";

    /// <summary>A machine stays in maintenance mode for a moment after it took its config, and not for this long.</summary>
    private static readonly TimeSpan LeavesMaintenance = TimeSpan.FromSeconds(30);

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        await using (watch)
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            await NodeTasks.WhenAllAsync(state.Spec.Nodes, async node =>
            {
                try
                {
                    var seen = await WaitAsync(node, stop.Token);
                    NodeConnector.Identify(node, seen);
                    if (!seen.Ready)
                    {
                        state.FirstBoot ??= clock.Time.GetUtcNow();
                    }
                }
                catch (SlipwayException error) when (error.Reason == FailureReason.MaintenanceMode)
                {
                    // The others are not waited for: without a control plane, workers never answer.
                    await stop.CancelAsync();
                    throw;
                }
            });
        }

        // In a cluster that runs, one broken disk must not hold up changes of Cilium and policies: the last phase waits for volumes.
        if (state.Cluster.Release is null)
        {
            await volumes.AwaitAsync(cancellationToken);
        }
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
        var started = clock.Time.GetTimestamp();
        try
        {
            return await waiter.WaitAsync(
                node,
                Booted,
                clock.Options.InstallTimeout,
                seen =>
                {
                    if (seen is { Mode: NodeMode.Configured, Stage: NodeStage.Installing or NodeStage.Rebooting })
                    {
                        watch.Follow(node);
                    }

                    var isBlank = DeparturePlanner.IsBlank(seen) && seen.Stage is NodeStage.Maintenance or NodeStage.Unknown;

                    if (watch.FindFailure(node) is not null || (isBlank && clock.Time.GetElapsedTime(started) >= LeavesMaintenance))
                    {
                        throw Failed(node, seen, isBlank);
                    }

                    // Told between two attempts only. A node that went away has installed at last, and reboots.
                    failure = seen.InstallFailure ?? (seen.Mode == NodeMode.Unreachable ? null : failure);
                    return HasBooted(seen);
                },
                cancellationToken,
                silence: state.Blank.Contains(node.Name) ? DescribeSilence(node) : null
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

    private static string DescribeSilence(NodeSpec node) =>
        node.Role == NodeRole.Worker
            ? "has its config; a worker is silent until a control plane runs and gives it a certificate, and while it reboots"
            : "has its config; silent while it installs and reboots";

    private SlipwayException Failed(NodeSpec node, NodeObservation seen, bool isBlank)
    {
        var reason = watch.FindFailure(node);
        var found = reason ?? "the machine is blank again, in maintenance mode; Talos' reason could not be read";
        var key = isBlank && seen.Fingerprint is { } fingerprint ? fingerprint : "FINGERPRINT";
        return new SlipwayException(FailureReason.MaintenanceMode, $"{node.Name} ({node.Address}): the installation failed: {found}")
        {
            Node = node.Name,
            Expected = Booted,
            Found = found,
            Hint =
                "the machine's console has the installer's output, up to the line 'task install (1/1): failed'. Fix the cause (is the disk "
                + "full? does the registry have the image?), then run the same command again. The machine comes back with a new key: "
                + $"compare its fingerprint with the console, and add --trust-fingerprint {node.Name}={key}",
        };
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
