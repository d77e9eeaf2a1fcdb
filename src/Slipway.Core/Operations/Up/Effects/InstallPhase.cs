using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Refusals;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Waits until each node has booted from its disk with its machine config. It does not wait for readiness, because no node becomes ready
/// before the CNI is installed.
/// </summary>
/// <param name="isAfterBootstrap">
/// True to wait for the workers of a new cluster; false for the nodes that boot before the bootstrap. See <see cref="BootstrapOrder"/>.
/// </param>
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

    /// <summary>How long a machine may remain in maintenance mode after accepting its config before the install counts as failed.</summary>
    private static readonly TimeSpan s_maintenanceExitTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a worker may stay unreachable after the bootstrap before a warning suggests checking its connection to the control planes.
    /// </summary>
    private static readonly TimeSpan s_certificateWarningDelay = TimeSpan.FromMinutes(5);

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
                await WaitAndIdentifyAsync(node, stop.Token);
            }
            catch (SlipwayException error) when (error.Reason == FailureReason.MaintenanceMode)
            {
                // Stop waiting for the other nodes: without a control plane, workers never respond.
                await stop.CancelAsync();
                throw;
            }
        });

        // Stop watching the installs only in the last install phase, because Talos reports a failed install only once and workers may still
        // be installing.
        if (isAfterBootstrap || nodes.Count == desired.ActiveNodes.Count)
        {
            await watch.StopAsync();
        }

        ThrowIfBootedFromMemory(nodes);
        if (isAfterBootstrap && wereUnreachable.Count > 0)
        {
            ThrowIfConfigOutdated(wereUnreachable);
        }
    }

    /// <summary>
    /// Checks the NICs' NUMA nodes and the CPU flags before any workload runs. Machines cannot report these in maintenance mode.
    /// </summary>
    public override Verification Verify() =>
        checkups.Create(
            CheckStages.AfterInstall,
            "CPUs and NICs of the installed machines match their profiles",
            [.. Nodes.Where(node => (node.Layout?.Cpus is not null || ValidatorNodes.Contains(node)) && latest.IsInstalledNow(node.Name))]
        );

    /// <summary>
    /// Throws to request a new plan if these previously unreachable workers need a config change that the approved plan lacks.
    /// </summary>
    private void ThrowIfConfigOutdated(IEnumerable<NodeSpec> workers)
    {
        var pending = ConfigPlanner.Workers(desired, latest.Snapshot());
        foreach (var action in pending.IntersectBy(workers.Select(node => node.Name), action => action.Target))
        {
            effects.ThrowIfUncovered(desired.SecretPlaces.Mask(action with { Phase = PhaseIds.Workers }));
        }
    }

    private void ThrowIfBootedFromMemory(IEnumerable<NodeSpec> nodes)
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

    private async Task WaitAndIdentifyAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var seen = await WaitAsync(node, cancellationToken);
        if (MemoryBoot.FindSign(seen) is not null)
        {
            // An observation consists of many calls, so it may have spanned the reboot from the boot medium into the installed system.
            seen = await WaitAsync(node, cancellationToken);
        }

        NodeConnector.Identify(node, seen);
    }

    private async Task<NodeObservation> WaitAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var wait = new BootWait(node, clock.Now, WasUnreachable: isAfterBootstrap && !latest.Blank.Contains(node.Name));
        try
        {
            return await waiter.WaitAsync(
                node,
                Booted,
                clock.Options.InstallTimeout,
                (seen, asked) =>
                {
                    TrackInstall(wait, seen, asked);
                    return HasBooted(seen);
                },
                cancellationToken,
                silence: latest.Blank.Contains(node.Name) ? DescribeSilence(node) : null
            );
        }
        catch (SlipwayException timeout) when (timeout.Reason == FailureReason.TimedOut)
        {
            if (ExplainTimeout(node, wait.InstallFailure, timeout) is { } explained)
            {
                throw explained;
            }

            throw;
        }
    }

    /// <summary>Processes one observation of a node that is being installed, and throws if the installation has failed.</summary>
    private void TrackInstall(BootWait wait, NodeObservation seen, RequestTime asked)
    {
        var node = wait.Node;
        if (seen is { Mode: NodeMode.Configured, Stage: NodeStage.Installing or NodeStage.Rebooting } or { Boot.Installing: true })
        {
            watch.Follow(node);
        }

        var isBlank = seen is { IsBlank: true, Stage: NodeStage.Maintenance or NodeStage.Unknown };
        if (isBlank && wait.WasUnreachable)
        {
            // A worker that was unreachable during planning may not have a config yet. That is not a failed install.
            ThrowIfConfigOutdated([node]);
        }

        if (watch.FindFailure(node) is not null || (isBlank && asked.IsAfter(wait.Started, s_maintenanceExitTimeout)))
        {
            throw CreateInstallError(node, seen, isBlank);
        }

        if (wait.WithoutCertificate.HasHeld(asked, MayLackCertificate(node)) && Interlocked.Exchange(ref _hasWarned, 1) == 0)
        {
            log.Notice($"{node.Name} is still unreachable: {ExplainWorkerCertificate()}", warning: true);
        }

        if (seen.InstallFailure is not null)
        {
            wait.InstallFailure = seen.InstallFailure;
        }
        else if (seen.Mode == NodeMode.Unreachable)
        {
            // The node is rebooting, so its last install attempt has succeeded.
            wait.InstallFailure = null;
        }
    }

    /// <returns>The timeout with its likely cause and a fix; null if nothing is known beyond the timeout.</returns>
    private SlipwayException? ExplainTimeout(NodeSpec node, string? installFailure, SlipwayException timeout)
    {
        if (installFailure is not null)
        {
            var duration = DurationText.Format(clock.Options.InstallTimeout);
            var message = $"{node.Name} ({node.Address}): the installation kept failing for {duration}: {installFailure}";
            return new SlipwayException(timeout.Reason, message, timeout)
            {
                Node = node.Name,
                Expected = Booted,
                Found = installFailure,
                Hint =
                    "Talos keeps retrying. Fix the cause (is the disk in the spec correct and large enough? does the registry "
                    + "have the image?), then run the same command to continue",
            };
        }

        if (watch.FindPullFailure(node) is { } pull)
        {
            var step = NextStep.Retry(
                "check that the machine reaches the registry (DNS, proxy, mirrors, credentials), then run the same command to continue"
            );
            return timeout.WithStep(step, $"{timeout.Found}; last error of a pull: {pull}");
        }

        if (MayLackCertificate(node))
        {
            var remark =
                $". If {node.Name} stays unreachable, the next 'slipway up' finishes the cluster without it. "
                + $"If the machine runs: {ExplainWorkerCertificate()}. Also, {MemoryBoot.IfHalted}";
            return timeout.WithStep(timeout.Step?.Append(remark));
        }

        if (latest.Blank.Contains(node.Name))
        {
            var recovery = new NodeFixes(desired.Spec, node, latest.Snapshot()).WayOut.After(MemoryBoot.IfHalted);
            return timeout.WithStep(timeout.Step?.Or(recovery) ?? recovery);
        }

        return null;
    }

    /// <summary>
    /// True if the worker may be unreachable for lack of a certificate. It requests one from trustd at the endpoint and at the addresses
    /// from discovery (Talos: controllers/secrets/api.go).
    /// </summary>
    private bool MayLackCertificate(NodeSpec node) =>
        isAfterBootstrap && latest.Nodes.GetValueOrDefault(node.Name) is { IsNotAnswering: true };

    private string ExplainWorkerCertificate() =>
        "a worker responds only after a control plane has signed its certificate. Check that the worker reaches port 50001 of "
        + $"{desired.Spec.Endpoint.Host}, or of the control planes that it learns from the discovery service";

    private static string DescribeSilence(NodeSpec node) =>
        node.Role == NodeRole.Worker
            ? "has its config; unreachable while it reboots, and until a control plane, found by endpoint or discovery, "
                + "issues its certificate"
            : "has its config; unreachable while it installs and reboots";

    private SlipwayException CreateInstallError(NodeSpec node, NodeObservation seen, bool isBlank)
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
                // Talos' install sequence can also fail after it has written the disk.
                + (isBlank ? "The machine has a new key" : "If the machine comes back in maintenance mode, it has a new key")
                + $": compare its fingerprint with the console, and add --trust-fingerprint {node.Name}={key}. If the installer had "
                + $"partitioned the disk, an ISO halts and no installer runs again: first {MemoryBoot.EraseByMedium}",
        };
    }

    /// <summary>True once the node runs from its disk.</summary>
    private static bool HasBooted(NodeObservation seen)
    {
        var isRunning = seen is { Mode: NodeMode.Configured, Stage: NodeStage.Booting or NodeStage.Running };

        // Talos 1.14 installs while it runs from the boot medium, and reboots into the disk afterwards.
        var isInstalling = seen.Boot is { Installing: true } || seen.InstallFailure is not null;
        var lacksSystemDisk = seen.Disks.Count > 0 && !seen.Disks.Any(disk => disk.IsSystemDisk);
        return isRunning && !isInstalling && !lacksSystemDisk;
    }

    /// <summary>The state of the wait for one node.</summary>
    /// <param name="WasUnreachable">True for a worker that this run has not seen in maintenance mode.</param>
    private sealed record BootWait(NodeSpec Node, Moment Started, bool WasUnreachable)
    {
        public Streak WithoutCertificate { get; } = new(s_certificateWarningDelay);

        /// <summary>The last error of the installer. It is remembered because Talos reports it only between two attempts.</summary>
        public string? InstallFailure { get; set; }
    }
}
