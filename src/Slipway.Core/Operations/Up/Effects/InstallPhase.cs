using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Refusals;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Waits until each node has booted from its disk with its config. Not until it is ready: without a CNI no node is, and
/// whoever waits for that here waits for ever.
/// </summary>
/// <param name="isAfterBootstrap">Selects the nodes: see <see cref="BootstrapOrder"/>.</param>
internal sealed class InstallPhase(
    bool isAfterBootstrap,
    IReadOnlyList<NodeSpec> lateWorkers,
    NodeWaiter waiter,
    InstallWatch watch,
    CheckupConditions checkups,
    DesiredState desired,
    FactStore latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
) : Phase
{
    private const string Booted = "installed and booted from its disk";

    /// <summary>A machine stays in maintenance mode for a moment after it took its config, and not for this long.</summary>
    private static readonly TimeSpan s_leavesMaintenance = TimeSpan.FromSeconds(30);

    /// <summary>How long workers may be silent beside control planes that have booted, before the way between them is doubted.</summary>
    private static readonly TimeSpan s_workersFollow = TimeSpan.FromMinutes(5);

    private int _hasWarned;

    private IReadOnlyList<NodeSpec> Nodes =>
        isAfterBootstrap ? BootstrapOrder.NodesAfter(desired, latest.Snapshot()) : BootstrapOrder.NodesBefore(desired, latest.Snapshot());

    public static InstallPhase For(RunContext run, bool isAfterBootstrap) =>
        new(
            isAfterBootstrap,
            run.LateWorkers,
            NodeWaiter.For(run),
            run.Installs,
            CheckupConditions.For(run),
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Log,
            run.Clock
        );

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        var nodes = Nodes;
        var wereUnreachable = nodes
            .Where(node => lateWorkers.Contains(node) || latest.Nodes.GetValueOrDefault(node.Name) is { IsSilent: true })
            .ToList();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await NodeTasks.WhenAllAsync(nodes, async node =>
        {
            try
            {
                var seen = await WaitAsync(node, stop.Token);
                // One look is many calls, and may span the reboot from the medium into the disk.
                if (MemoryBoot.FindSign(seen) is not null)
                {
                    seen = await WaitAsync(node, stop.Token);
                }

                NodeConnector.Identify(node, seen);
                if (!seen.Ready)
                {
                    latest.FirstBoot ??= clock.Time.GetUtcNow();
                }
            }
            catch (SlipwayException error) when (error.Reason == FailureReason.MaintenanceMode)
            {
                // The others are not waited for: without a control plane, workers never answer.
                await stop.CancelAsync();
                throw;
            }
        });

        // Otherwise workers are still installing, and Talos reports a failed install only once.
        if (isAfterBootstrap || nodes.Count == desired.ActiveNodes.Count)
        {
            await watch.StopAsync();
        }

        ThrowIfFromMemory(nodes);
        if (isAfterBootstrap && wereUnreachable.Count > 0)
        {
            ThrowIfConfigOutdated(wereUnreachable);
        }
    }

    /// <summary>
    /// Checks facts that blank machines could not report, before anything runs on them: their NICs' NUMA nodes, and their CPUs' flags.
    /// </summary>
    public override Verification Verify() =>
        checkups.Create(
            CheckStages.AfterInstall,
            "CPUs and NICs of the installed machines match their profiles",
            [.. Nodes.Where(node => (node.Layout?.Cpus is not null || ValidatorNodes.Contains(node)) && latest.IsInstalledNow(node.Name))]
        );

    /// <summary>Asks for a new plan if these workers, which were unreachable, turn out to need a config.</summary>
    private void ThrowIfConfigOutdated(IEnumerable<NodeSpec> workers)
    {
        var pending = ConfigPlanner.Workers(desired, latest.Snapshot());
        foreach (var action in pending.IntersectBy(workers.Select(node => node.Name), action => action.Target))
        {
            effects.ThrowIfUncovered(action with { Phase = PhaseIds.Workers });
        }
    }

    private void ThrowIfFromMemory(IEnumerable<NodeSpec> nodes)
    {
        var installed = nodes.Where(node => isAfterBootstrap || latest.IsInstalledNow(node.Name));
        var found = installed.Select(node => MemoryBootRefusals.Find(node, latest.Nodes[node.Name])).OfType<ChangeRefusal>();
        if (found.Concat(MemoryBootRefusals.Find(desired, latest.Snapshot())).FirstOrDefault() is { } refusal)
        {
            throw new SlipwayException(FailureReason.Rejected, $"{refusal}")
            {
                Node = refusal.Nodes[0],
                Expected = Booted,
                Found = refusal.Found,
                Step = refusal.Step,
            };
        }
    }

    private async Task<NodeObservation> WaitAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        string? failure = null;
        var alone = new Streak(s_workersFollow);
        var started = clock.Now;
        // A worker that the plan could not see may have no config yet, which is not a failed install.
        var wasUnreachable = isAfterBootstrap && !latest.Blank.Contains(node.Name);
        try
        {
            return await waiter.WaitAsync(
                node,
                Booted,
                clock.Options.InstallTimeout,
                (seen, asked) =>
                {
                    if (
                        seen
                        is { Mode: NodeMode.Configured, Stage: NodeStage.Installing or NodeStage.Rebooting }
                            or { Boot.Installing: true }
                    )
                    {
                        watch.Follow(node);
                    }

                    var isBlank = seen.IsBlank && seen.Stage is NodeStage.Maintenance or NodeStage.Unknown;

                    if (isBlank && wasUnreachable)
                    {
                        ThrowIfConfigOutdated([node]);
                    }

                    if (watch.FindFailure(node) is not null || (isBlank && asked.IsAfter(started, s_leavesMaintenance)))
                    {
                        throw Failed(node, seen, isBlank);
                    }

                    if (alone.HasHeld(asked, MayLackCertificate(node)) && Interlocked.Exchange(ref _hasWarned, 1) == 0)
                    {
                        log.Notice($"{node.Name} is still silent: {DescribeWayToCertificate()}", warning: true);
                    }

                    // Told between two attempts only. A node that went away has installed at last, and reboots.
                    failure = seen.InstallFailure ?? (seen.Mode == NodeMode.Unreachable ? null : failure);
                    return HasBooted(seen);
                },
                cancellationToken,
                silence: latest.Blank.Contains(node.Name) ? DescribeSilence(node) : null
            );
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut && failure is not null)
        {
            throw new SlipwayException(
                error.Reason,
                $"{node.Name} ({node.Address}): the installation kept failing for "
                    + $"{DurationText.Format(clock.Options.InstallTimeout)}: {failure}",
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
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut && watch.FindPullFailure(node) is { } pull)
        {
            var step = NextStep.Retry(
                "check that the machine reaches the registry (DNS, proxy, mirrors, credentials), then run the same command to continue"
            );
            throw error.WithStep(step, $"{error.Found}; last error of a pull: {pull}");
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut && MayLackCertificate(node))
        {
            var remark =
                $". If {node.Name} stays unreachable, the next 'slipway up' finishes the cluster without it. "
                + $"If the machine runs: {DescribeWayToCertificate()}. Also, {MemoryBoot.IfHalted}";
            throw error.WithStep(error.Step?.Append(remark));
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut && latest.Blank.Contains(node.Name))
        {
            var wayOut = new NodeFixes(desired.Spec, node, latest.Snapshot()).WayOut.After(MemoryBoot.IfHalted);
            throw error.WithStep(error.Step?.Or(wayOut) ?? wayOut);
        }
    }

    /// <summary>
    /// A worker asks trustd for its certificate at the endpoint and at addresses from discovery (Talos: controllers/secrets/api.go).
    /// </summary>
    private bool MayLackCertificate(NodeSpec node) =>
        isAfterBootstrap && latest.Nodes.GetValueOrDefault(node.Name) is { IsNotAnswering: true };

    private string DescribeWayToCertificate() =>
        "a worker responds only after a control plane has signed its certificate. Check that the worker reaches port 50001 of "
        + $"{desired.Spec.Endpoint.Host}, or of the control planes that it learns from the discovery service";

    private static string DescribeSilence(NodeSpec node) =>
        node.Role == NodeRole.Worker
            ? "has its config; silent while it reboots, and until a control plane, found by endpoint or discovery, certifies it"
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
                "the machine's console has the installer's output, up to a line with 'failed'. Fix the cause (is the disk full? does the "
                + "registry have the image?), then run the same command again. "
                // The sequence has phases after the one that writes the disk.
                + (isBlank ? "The machine has a new key" : "If the machine comes back in maintenance mode, it has a new key")
                + $": compare its fingerprint with the console, and add --trust-fingerprint {node.Name}={key}. If the installer had "
                + $"partitioned the disk, an ISO halts and no installer runs again: first {MemoryBoot.EraseByMedium}",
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
