using Slipway.Core.ControlPlane;
using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Filter;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Installers;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Rollouts;
using Slipway.Core.Upgrades.Effects;

namespace Slipway.Core.Configs.Effects;

/// <summary>Applies a config to a node: the network settings first, then the rest, with a reboot if needed.</summary>
internal sealed class NodeConfigurer(
    ConfigSender sender,
    NetworkTrialRunner trials,
    ControlPlanePods pods,
    FilterDelivery filter,
    NodeShutdownRequest request,
    NodeWaiter waiter,
    InstallWatch installs,
    DataGuard guard,
    UpgradeFile upgrades,
    ITalosFleet fleet,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunOptions options
) : INodeChanger
{
    private const string Running = "the node is running with its new config";

    public static NodeConfigurer For(RunContext run) =>
        new(
            ConfigSender.For(run),
            NetworkTrialRunner.For(run),
            ControlPlanePods.For(run),
            FilterDelivery.For(run),
            NodeShutdownRequest.For(run),
            NodeWaiter.For(run),
            run.Installs,
            DataGuard.For(run),
            new(run.Folder),
            run.Ports.Fleet,
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Log,
            run.Options
        );

    /// <summary>
    /// True if this node must be changed before the others. That applies to a network change, so that a mistake cuts off only one node.
    /// </summary>
    public bool GoesAhead(NodeSpec node, PlannedAction action) => action.Trial is not null;

    public async Task<NodeChange?> BeginAsync(
        NodeSpec node,
        PlannedAction action,
        NodeObservation before,
        CancellationToken cancellationToken
    )
    {
        var observed = latest.Snapshot();
        var wanted = ConfigPlanner.Wanted(
            desired,
            node,
            observed with
            {
                Nodes = new Dictionary<string, NodeObservation>(observed.Nodes) { [node.Name] = before },
            }
        );
        Record(node, before, wanted);
        if (action.Kind == ActionKind.Execute)
        {
            // The node already has its config. Only the XDP filter's agent still has to load its settings.
            return new NodeChange { Act = token => filter.AwaitAsync(node, before, wanted, token), Expected = Running };
        }

        var isControlPlane = node.Role == NodeRole.ControlPlane && before.Mode == NodeMode.Configured;
        var podsBefore = isControlPlane ? await pods.BeginAsync(node, cancellationToken) : [];
        if (before.Mode == NodeMode.Maintenance)
        {
            await installs.BeginAsync(node, before, cancellationToken);
        }

        await guard.CheckConfigAsync(node, action, wanted, cancellationToken);
        var trial = before.Mode == NodeMode.Configured && action.Trial is { Refusal: null } ? action.Trial : null;
        var update = new ConfigUpdate(node, action, before, wanted, trial);
        var change = new NodeChange
        {
            Prepare = token => PrepareAsync(update, token),
            Act = token => SendAsync(update, trial is null ? ApplyMode.Auto : ApplyMode.NoReboot, token),
            Expected = Running,
            AwaitServing = async token =>
            {
                if (isControlPlane)
                {
                    await AwaitControlPlaneAsync(node, before, podsBefore, token);
                }

                await AwaitFilterAsync(update, token);
            },
        };
        if (action.Cost != ActionCost.Reboot)
        {
            return change;
        }

        // The config is staged first, so that a node still reports its pending change if the run ends before the reboot.
        return change with
        {
            Stage = token => StageAsync(update, token),
            Act = token => RebootAsync(update, token),
        };
    }

    private async Task<Takedown> PrepareAsync(ConfigUpdate update, CancellationToken cancellationToken)
    {
        log.Report(update.Node, "sending the machine config");
        if (update.Trial is { } trial)
        {
            await ChangeNetworkAsync(update.Node, update.Before, update.Wanted, trial, cancellationToken);
        }

        // Talos does not drain a node for a changed config.
        return Takedown.Drain;
    }

    private async Task StageAsync(ConfigUpdate update, CancellationToken cancellationToken)
    {
        // The disks may have changed during the drain.
        await guard.CheckConfigAsync(update.Node, update.Action, update.Wanted, cancellationToken);
        await SendAsync(update, ApplyMode.Staged, cancellationToken);
    }

    private async Task RebootAsync(ConfigUpdate update, CancellationToken cancellationToken)
    {
        await guard.CheckRebootAsync(update.Node, update.Action, cancellationToken);
        await request.StepAsync(
            update.Node,
            update.Before,
            "reboot into the new config",
            () => fleet.Node(update.Node).RebootAsync(CancellationToken.None),
            cancellationToken
        );
    }

    private async Task SendAsync(ConfigUpdate update, ApplyMode mode, CancellationToken cancellationToken)
    {
        var outcome = await sender.SendAsync(update.Node, update.Wanted, update.Before.Mode, mode, cancellationToken);
        foreach (var warning in outcome?.Warnings ?? [])
        {
            log.Notice($"{update.Node.Name}: {warning}", warning: true);
        }
    }

    private async Task AwaitFilterAsync(ConfigUpdate update, CancellationToken cancellationToken)
    {
        // Wait for the XDP filter's agent only after a live change. After a reboot the agent starts with its new settings anyway, and an
        // agent failure must not keep a validator's node cordoned.
        if (update.Action.Cost != ActionCost.Live)
        {
            return;
        }

        if (FilterSettings.AreChangedBy(update.Action.Changes) || FilterSettings.FindStart(update.Wanted, update.Before) is not null)
        {
            await filter.AwaitAsync(update.Node, update.Before, update.Wanted, cancellationToken);
        }
    }

    private async Task AwaitControlPlaneAsync(
        NodeSpec node,
        NodeObservation before,
        IReadOnlyList<ControlPlanePod> podsBefore,
        CancellationToken cancellationToken
    )
    {
        // Wait for Ready only if the node was ready before and etcd is bootstrapped. Before the bootstrap, a node reports ready only while
        // it installs. On a node with control plane pods, check those pods instead, because an invalid pod setting would keep the node from
        // ever becoming ready.
        var wasReady =
            podsBefore.Count == 0
            && before is { Ready: true, Stage: NodeStage.Running or NodeStage.Booting }
            && EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == true;
        await waiter.WaitAsync(
            node,
            Running,
            options.InstallTimeout,
            seen => seen is { Mode: NodeMode.Configured, Stage: NodeStage.Running or NodeStage.Booting } && (seen.Ready || !wasReady),
            cancellationToken
        );
        await pods.AwaitNewSettingsAsync(node, podsBefore, changed: [], cancellationToken);
    }

    /// <summary>
    /// Tests the new network settings in Talos' try mode. If the rest of the config needs a reboot, the network settings are tested and
    /// made permanent on their own first.
    /// </summary>
    private async Task ChangeNetworkAsync(
        NodeSpec node,
        NodeObservation before,
        Sensitive wanted,
        NetworkTrial trial,
        CancellationToken cancellationToken
    )
    {
        // Use the observed Talos version, because the node may have been upgraded since the plan was made.
        var first =
            trial.AheadOfReboot && ConfigPlanner.Start(before, wanted) is { } live
                ? NetworkFirst.Select(live, wanted.Reveal(), before.Talos)
                : null;
        if (first is null)
        {
            await TryAsync(node, wanted, trial, cancellationToken);
            return;
        }

        SaveRedacted($"{node.Name}.network-first.yaml", first);
        await TryAsync(node, first, trial, cancellationToken);
        await effects.StepAsync(node.Name, "confirm the new network settings; changes that need a reboot follow", () =>
            sender.SendAsync(node, first, before.Mode, ApplyMode.NoReboot, cancellationToken)
        );
    }

    private Task TryAsync(NodeSpec node, Sensitive config, NetworkTrial trial, CancellationToken cancellationToken) =>
        effects.StepAsync(node.Name, $"test the new network settings, {trial.Note}", () =>
            trials.RunAsync(node, config, trial, cancellationToken)
        );

    /// <summary>Saves the previous config for a rollback, and redacted copies of the previous and the new config for the record.</summary>
    private void Record(NodeSpec node, NodeObservation before, Sensitive wanted)
    {
        FormerFiles.KeepConfig(effects, desired, before);
        SaveRedacted($"{node.Name}.before.yaml", before.Config);
        SaveRedacted($"{node.Name}.after.yaml", wanted);
        if (before.Mode != NodeMode.Maintenance || ImageDifferences.BootsArchive(desired.Spec, node, before, latest.Local))
        {
            return;
        }

        // Record that the node still needs an upgrade to its image, because nothing else shows that after the install.
        var image = NodeImage.Select(desired.Spec, node);
        if (image.Archive is not null)
        {
            upgrades.Note(node.Name, new UpgradeRecord(image.Reference, WrittenIn: null));
        }
        else if (before.Boot is { } boot && ImageDifferences.RoleChanges(desired.Spec, node, image, boot).Count > 0)
        {
            upgrades.Note(node.Name, new UpgradeRecord(UpgradeRecord.BeforeWipe, WrittenIn: null));
        }
    }

    private void SaveRedacted(string name, Sensitive? config)
    {
        if (config is not null)
        {
            effects.Keep($"configs/{name}", desired.SecretPlaces.Redact(config.Reveal()));
        }
    }

    /// <summary>
    /// The state shared by the steps of one node's config change. The trial is null unless new network settings are tested first.
    /// </summary>
    private sealed record ConfigUpdate(NodeSpec Node, PlannedAction Action, NodeObservation Before, Sensitive Wanted, NetworkTrial? Trial);
}
