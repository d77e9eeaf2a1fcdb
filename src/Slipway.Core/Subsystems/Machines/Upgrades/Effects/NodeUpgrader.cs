using Slipway.Core.Etcd.Effects;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Installers;
using Slipway.Core.Installers.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Rollouts;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Installs an image on a node and reboots the node into it, following the rules of <see cref="RollbackRules"/>.</summary>
internal sealed partial class NodeUpgrader(
    UpgradeStage stage,
    ITalosFleet fleet,
    NodeWaiter waiter,
    NodeShutdownRequest request,
    QuorumGuard quorum,
    UpgradeMarks marks,
    DataGuard guard,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
) : INodeChanger
{
    public static NodeUpgrader For(RunContext run, UpgradeStage stage) =>
        new(
            stage,
            run.Ports.Fleet,
            NodeWaiter.For(run),
            NodeShutdownRequest.For(run),
            QuorumGuard.For(run),
            UpgradeMarks.For(run),
            DataGuard.For(run),
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Log,
            run.Clock
        );

    /// <summary>True if this upgrade has failed on the node before, so the node is upgraded ahead of the others.</summary>
    public bool GoesAhead(NodeSpec node, PlannedAction action) =>
        latest.Nodes.GetValueOrDefault(node.Name) is { } seen
        && latest.Local.FindUpgrade(node.Name, seen) is { WrittenIn: null } last
        && (
            last.Image == UpgradeRecord.Former
            || last.Image == RollbackRules.CreateMark(stage, desired.Spec, node, seen, latest.Local).Image
        );

    public async Task<NodeChange?> BeginAsync(
        NodeSpec node,
        PlannedAction action,
        NodeObservation before,
        CancellationToken cancellationToken
    )
    {
        await marks.ReadAsync(before, cancellationToken);
        if (UpgradePlanner.ForNode(stage, desired.Spec, node, before, latest.Local) is null)
        {
            log.Notice($"{node.Name}: already upgraded by someone else; skipping it");
            return null;
        }

        FormerFiles.KeepTalos(effects, before);
        var mark = RollbackRules.CreateMark(stage, desired.Spec, node, before, latest.Local);
        var upgrade = new Upgrade(node, action, NodeImage.Select(desired.Spec, node), mark, before);
        return new NodeChange
        {
            Prepare = async token =>
            {
                await PullAsync(upgrade, token);
                await SendServiceDocumentsAsync(upgrade, token);
                return upgrade.IsUnderWay ? Takedown.UnderWay
                    : upgrade.Pulled.DoesTheRest ? Takedown.DrainsItself
                    : Takedown.Drain;
            },
            Stage = token => WriteAsync(upgrade, token),
            Act = async token =>
            {
                await guard.CheckRebootAsync(node, action, token);
                await (upgrade.Pulled.DoesTheRest ? WriteAndBootAsync(upgrade, token) : BootAsync(upgrade, token));
            },
            Expected = $"the node is running {upgrade.Image.Name}",
            IfLost = ImageFixes.AfterLostBoot(node.Name),
            BootsAnotherSystem = true,
            Check = (seen, token) => CheckAsync(upgrade, seen, token),
            AwaitServing = token =>
                upgrade.Booted is ({ AwaitsReady: true } booted, var seen)
                    ? marks.UpdateAsync(node, booted with { AwaitsReady = false }, seen, token)
                    : Task.CompletedTask,
        };
    }

    private Task PullAsync(Upgrade upgrade, CancellationToken cancellationToken) =>
        RequestAsync(
            upgrade,
            async () => upgrade.Pulled = await GetAsync(upgrade.Node, upgrade.Image, cancellationToken),
            cancellationToken
        );

    /// <summary>
    /// Sends new extension service documents before the upgrade, because a service of the new image may block the boot without its
    /// document. The rest of the config follows the upgrade.
    /// </summary>
    private async Task SendServiceDocumentsAsync(Upgrade upgrade, CancellationToken cancellationToken)
    {
        var node = upgrade.Node;
        var before = upgrade.Before;
        if (before is { Config: { } live, ActiveConfig: null } && ServiceDocuments.AddNew(live, desired.Configs[node.Name]) is { } config)
        {
            FormerFiles.KeepConfig(effects, desired, before);
            var apply = new ApplyRequest(config, ApplyMode.NoReboot, Maintenance: false);
            await RequestAsync(upgrade, () => effects.StepAsync(node.Name, $"add {ServiceDocuments.Kind}", SendAsync), cancellationToken);

            Task SendAsync() => fleet.Node(node).ApplyConfigurationAsync(apply, CancellationToken.None);
        }
    }

    /// <summary>
    /// Writes the image without rebooting, from Talos 1.13 on. A call with a lost or failed response may still have written the image,
    /// which only a reboot reveals.
    /// </summary>
    private async Task WriteAsync(Upgrade upgrade, CancellationToken cancellationToken)
    {
        var node = upgrade.Node;
        for (
            var attempt = 1;
            !await IsMovingAsync(upgrade, cancellationToken) && await NeedsInstallerAsync(upgrade, cancellationToken);
            attempt++
        )
        {
            try
            {
                await effects.StepAsync(node.Name, $"write {upgrade.Image.Name} to the inactive boot partition", () =>
                    CallInstallerAsync(upgrade, cancellationToken)
                );
                return;
            }
            catch (SlipwayException error)
                when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut or FailureReason.NotYet)
            {
                if (attempt == Resend.Attempts)
                {
                    throw Lost(node, upgrade.Image, error);
                }

                await AwaitAnswerAsync(node, error, cancellationToken);
            }
        }
    }

    /// <summary>
    /// Upgrades a node that runs Talos 1.12 or earlier, where the upgrade call includes the reboot. If the response is lost, a reboot shows
    /// that the call arrived.
    /// </summary>
    private async Task WriteAndBootAsync(Upgrade upgrade, CancellationToken cancellationToken)
    {
        await marks.ReadAsync(upgrade.Running, cancellationToken);
        await RequestAsync(upgrade, () => CallInstallerAsync(upgrade, cancellationToken), cancellationToken);
    }

    /// <summary>
    /// The only place that calls the installer. It first checks the rollback rules and writes the upgrade mark to the Node.
    /// </summary>
    private async Task CallInstallerAsync(Upgrade upgrade, CancellationToken cancellationToken)
    {
        var node = upgrade.Node;
        var seen = upgrade.Running;
        var mark = upgrade.Mark with { BootId = upgrade.Running.BootId };
        if (FindUnapprovedLoss(upgrade, mark) is { } loss)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{node.Name} ({node.Address}): the upgrade would make a rollback impossible")
            {
                Node = node.Name,
                Expected = "the previous system is kept, as the plan showed",
                Found = loss,
                Step = NextStep.Retry("the node was not upgraded; run the same command again for a new plan"),
            };
        }

        await marks.MarkAsync(node, mark, seen, cancellationToken);
        upgrade.MayBeWritten = upgrade.Pulled.DoesTheRest;
        await fleet.Node(node).UpgradeAsync(upgrade.Pulled, Progress(node), cancellationToken);
        await marks.UpdateAsync(node, mark with { IsWritten = true }, seen, cancellationToken);
    }

    /// <summary>Describes how the installer would overwrite a working system without the plan saying so; null if it would not.</summary>
    private string? FindUnapprovedLoss(Upgrade upgrade, UpgradeMark mark)
    {
        if (DefaultBootEntry.FindOther(upgrade.Running, latest.Local) is { } entry)
        {
            return $"the installer would keep the default entry {entry}, and overwrite the running system";
        }

        if (LastUpgrade.Find(upgrade.Running, latest.Local) is not { } last)
        {
            return null;
        }

        var refusal = RollbackRules.FindRefusal(upgrade.Image.Name, mark, last, latest.Local);
        return refusal?.Message ?? (upgrade.Action.LosesWayBack ? null : RollbackRules.FindLoss(mark, last, latest.Local));
    }

    private async Task BootAsync(Upgrade upgrade, CancellationToken cancellationToken)
    {
        if (upgrade.IsUnderWay)
        {
            return;
        }

        upgrade.MayBeWritten = true;
        await RequestAsync(upgrade, () => RebootAsync(upgrade.Node), cancellationToken);
        if (upgrade.Running.BootId != upgrade.Before.BootId)
        {
            // The node has already rebooted once during this upgrade. Wait for the second boot here, or the rollout would mistake the first
            // for the boot of the new image.
            await AwaitBootAsync(upgrade.Node, upgrade.Running, cancellationToken);
        }
    }

    private async Task CheckAsync(Upgrade upgrade, NodeObservation seen, CancellationToken cancellationToken)
    {
        var node = upgrade.Node;
        var before = upgrade.Before;
        var running = BootedSystem.From(seen);
        if (!upgrade.MayBeWritten && upgrade.Mark.FindProgress(seen) is UpgradeProgress.RunsFormer or UpgradeProgress.Unknown)
        {
            throw UpgradeResult.Restarted(node, upgrade.Image, seen);
        }

        var mark = upgrade.Mark with { IsWritten = true };
        mark =
            UpgradeResult.HasFallenBack(upgrade.Image, before, seen) || mark.FindProgress(seen) == UpgradeProgress.RunsFormer
                ? mark with
                {
                    Former = running with { HasFailed = mark.Former.HasFailed },
                }
                : mark with
                {
                    New = running with { HasFailed = true },
                    LacksArguments = UpgradeResult.LacksArguments(stage, desired.Spec, node, seen, latest.Local),
                };

        // Save the UpgradeMark first, because the check needs it: a node does not report which custom image it runs.
        marks.Note(mark, seen);
        try
        {
            UpgradeResult.ThrowIfNotUpgraded(stage, desired.Spec, node, before, seen, latest.Local, latest.Nodes.Values);
            mark = mark with { New = running };
            upgrade.Booted = (mark, seen);
        }
        finally
        {
            await marks.UpdateAsync(node, mark, seen, cancellationToken);
        }
    }

    /// <summary>Transfers the image to the node, from a registry or a local archive.</summary>
    private async Task<PulledImage> GetAsync(NodeSpec node, NodeImage image, CancellationToken cancellationToken)
    {
        if (image.Archive is not { } path)
        {
            return await PullFromRegistryAsync(node, image, cancellationToken);
        }

        if (!latest.Local.Archives.TryGetValue(path, out var planned))
        {
            throw new SlipwayException(FailureReason.LocalState, $"the installer {path} is missing or damaged")
            {
                Node = node.Name,
                Step = new NextStep("the node was not upgraded; build the installer and continue with", AdvisedCommand.Up),
            };
        }

        try
        {
            await using var archive = new ArchiveReader(path, planned, Progress(node));
            var imported = await fleet.Node(node).ImportAsync(archive, cancellationToken);
            archive.RequireAll(node);
            return imported;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"{path} cannot be read: {error.Message}", error)
            {
                Node = node.Name,
                Hint = "the node was not upgraded; run the same command again when the file is readable",
            };
        }
    }

    private async Task<PulledImage> PullFromRegistryAsync(NodeSpec node, NodeImage image, CancellationToken cancellationToken)
    {
        try
        {
            return await fleet.Node(node).PullAsync(image.Reference, Progress(node), cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason is FailureReason.NotFound or FailureReason.Rejected)
        {
            var step = ImageFixes.KeepRunning(node, latest.Nodes[node.Name].Talos, image.Talos, latest.Nodes.Values);
            throw new SlipwayException(error.Reason, error.Message, error)
            {
                Node = node.Name,
                Expected = error.Expected,
                Found = error.Found,
                Step = step.After(error.Hint ?? $"check that the node can pull {image.Name}"),
            };
        }
    }

    private Task RebootAsync(NodeSpec node)
    {
        log.Report(node, "rebooting into the new image");

        // Ctrl-C does not cancel this call, so that the run learns whether the request arrived whenever that is possible.
        return effects.StepAsync(node.Name, "reboot into the new image", () => fleet.Node(node).RebootAsync(CancellationToken.None));
    }

    private Action<string> Progress(NodeSpec node) => line => log.Report(node, "upgrading", line);

    /// <summary>Sends one request of the upgrade. After a lost connection, a new boot ID shows that the request took effect.</summary>
    private async Task RequestAsync(Upgrade upgrade, Func<Task> ask, CancellationToken cancellationToken) =>
        upgrade.IsUnderWay =
            await IsMovingAsync(upgrade, cancellationToken)
            || await Resend.UntilArrivedAsync(
                ask,
                async error => HasMoved(await AwaitAnswerAsync(upgrade.Node, error, cancellationToken), upgrade.Running),
                error => Lost(upgrade.Node, upgrade.Image, error),
                alsoLost: FailureReason.NotYet
            );

    /// <summary>
    /// True if the node is rebooting or has rebooted, for example after a power cut or another operator's run. This prevents a second
    /// reboot.
    /// </summary>
    private async Task<bool> IsMovingAsync(Upgrade upgrade, CancellationToken cancellationToken)
    {
        if (
            !upgrade.IsUnderWay
            && await fleet.Node(upgrade.Node).ObserveAsync(ObservationDepth.Full, cancellationToken) is { Mode: NodeMode.Configured } seen
            && HasMoved(seen, upgrade.Running)
        )
        {
            log.Notice($"{upgrade.Node.Name}: went down unasked; waiting to see which system it boots", warning: true);
            upgrade.IsUnderWay = true;
        }

        return upgrade.IsUnderWay;
    }

    private async Task<NodeObservation> AwaitAnswerAsync(NodeSpec node, SlipwayException lost, CancellationToken cancellationToken)
    {
        log.Notice($"{node.Name}: lost the upgrade request ({lost.Found ?? lost.Message}); checking its result on the node", warning: true);
        await Task.Delay(clock.Options.SettleTime, clock.Time, cancellationToken);
        return await WaitAsync(node, "the node reports the result of the upgrade", _ => true, cancellationToken);
    }

    private Task<NodeObservation> AwaitBootAsync(NodeSpec node, NodeObservation before, CancellationToken cancellationToken) =>
        WaitAsync(
            node,
            "the node is running again",
            seen => seen.BootId != before.BootId && seen.Stage is NodeStage.Running or NodeStage.Booting,
            cancellationToken
        );

    private async Task<NodeObservation> WaitAsync(
        NodeSpec node,
        string expected,
        Func<NodeObservation, bool> arrived,
        CancellationToken cancellationToken
    )
    {
        var seen = await waiter.WaitAsync(
            node,
            expected,
            clock.Options.UpgradeTimeout,
            seen => seen.Mode == NodeMode.Configured && arrived(seen),
            cancellationToken
        );
        NodeConnector.Identify(node, seen);
        return seen;
    }

    private static bool HasMoved(NodeObservation seen, NodeObservation before) =>
        seen.BootId != before.BootId || seen.Stage is NodeStage.Upgrading or NodeStage.Rebooting or NodeStage.ShuttingDown;

    private static SlipwayException Lost(NodeSpec node, NodeImage image, SlipwayException error) =>
        new(error.Reason, error.Message, error)
        {
            Node = node.Name,
            Expected = $"the node accepts {image.Name}",
            Found = $"failed {Resend.Attempts} times in a row: {error.Found ?? error.Message}",
            Step = NextStep.Retry("the node was not upgraded; run the same command to continue"),
        };

    /// <summary>The state of one node's upgrade in progress.</summary>
    private sealed record Upgrade(NodeSpec Node, PlannedAction Action, NodeImage Image, UpgradeMark Mark, NodeObservation Before)
    {
        /// <summary>The latest observation of the node while it still runs the previous system.</summary>
        public NodeObservation Running { get; set; } = Before;

        public PulledImage Pulled { get; set; }

        /// <summary>Set once the new system has booted with all its extensions and kernel arguments.</summary>
        public (UpgradeMark Mark, NodeObservation Seen)? Booted { get; set; }

        /// <summary>
        /// True if the new image may be on disk: the installer has finished, or was started by a call that does not report completion.
        /// </summary>
        public bool MayBeWritten { get; set; }

        /// <summary>True if the node is booting the new image or already runs it.</summary>
        public bool IsUnderWay { get; set; }
    }
}
