using Slipway.Core.Configs;
using Slipway.Core.Configs.Effects;
using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;

namespace Slipway.Core.KubernetesUpgrades.Effects;

/// <summary>
/// Upgrades Kubernetes like 'talosctl upgrade-k8s': all nodes first pull the images, then the nodes are updated one at a time. Each must be
/// healthy before the next is changed.
/// </summary>
/// <param name="isRepair">True for the phase that changes only failing API servers.</param>
internal sealed class KubernetesPhase(
    bool isRepair,
    NodeConnector connector,
    ConfigSender sender,
    EtcdBackup backup,
    ControlPlanePods pods,
    KubeletUpgradeWaiter kubelets,
    ITalosFleet fleet,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
) : Phase
{
    /// <summary>
    /// True if this upgrade changes the minor version, so the components' flags must be updated too. It is computed before any image is
    /// replaced, because afterwards the images no longer show the version change.
    /// </summary>
    private bool _correctsFlags;

    public static KubernetesPhase For(RunContext run) => Create(run, isRepair: false);

    public static KubernetesPhase ForRepairs(RunContext run) => Create(run, isRepair: true);

    private static KubernetesPhase Create(RunContext run, bool isRepair) =>
        new(
            isRepair,
            NodeConnector.For(run),
            ConfigSender.For(run),
            EtcdBackup.For(run),
            ControlPlanePods.For(run),
            KubeletUpgradeWaiter.For(run),
            run.Ports.Fleet,
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Log,
            run.Clock
        );

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        // Observe the affected nodes again, because another run may have done part of the work. Skip that if nothing is pending.
        var observed = latest.Snapshot();
        var actions = isRepair ? KubernetesPlanner.PlanRepairs(desired, observed) : KubernetesPlanner.Plan(desired, observed);
        var targets = actions.Select(action => action.Target).ToHashSet();
        return targets.Count == 0
            ? Task.CompletedTask
            : connector.ReachAsync(desired.ActiveNodes.Where(node => targets.Contains(node.Name)), cancellationToken);
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (actions.Count == 0)
        {
            return;
        }

        _correctsFlags = KubernetesPlanner.ChangesMinorVersion(desired, latest.Snapshot());
        var nodes = desired.Spec.Nodes.ToDictionary(node => node.Name);
        await PullAsync(actions, cancellationToken);
        if (!actions.All(KubernetesStep.Kubelets.Contains))
        {
            await backup.SaveAsync(cancellationToken);
        }

        foreach (var step in (KubernetesStep[])[KubernetesStep.ApiServers, KubernetesStep.Managers])
        {
            foreach (var action in await pods.BrokenFirstAsync([.. actions.Where(step.Contains)], cancellationToken))
            {
                await ReplacePodsAsync(nodes[action.Target], step, action, cancellationToken);
            }
        }

        foreach (var action in actions.Where(KubernetesStep.Kubelets.Contains))
        {
            var node = nodes[action.Target];
            var before = await kubelets.ObserveAsync(node, cancellationToken);
            await ReplaceAsync(
                node,
                KubernetesStep.Kubelets,
                action,
                () => kubelets.WaitAsync(node, before, action.Settings[0].After!.Reveal(), cancellationToken),
                cancellationToken
            );
        }
    }

    private async Task ReplacePodsAsync(NodeSpec node, KubernetesStep step, PlannedAction action, CancellationToken cancellationToken)
    {
        var before = await pods.BeginAsync(node, cancellationToken);
        var changed = action.Changes.Select(change => change.Path).ToHashSet();
        await ReplaceAsync(
            node,
            step,
            action,
            () => pods.AwaitNewSettingsAsync(node, before, changed, cancellationToken),
            cancellationToken
        );
    }

    /// <summary>
    /// Sends a node its current config with new Kubernetes images. The rest of its new config is applied in a later phase.
    /// </summary>
    /// <param name="settled">Waits until the node is healthy with the new images.</param>
    private async Task ReplaceAsync(
        NodeSpec node,
        KubernetesStep step,
        PlannedAction action,
        Func<Task> settled,
        CancellationToken cancellationToken
    )
    {
        var seen = await connector.ReachAsync(node, cancellationToken);
        var pending = isRepair
            ? KubernetesPlanner.ListRepairs(desired, node, seen)
            : KubernetesPlanner.ListChanges(desired, node, seen, _correctsFlags);
        var changes = pending.Where(change => step.Parts.Contains(change.Part)).ToList();
        if (changes.Count == 0)
        {
            log.Notice($"{node.Name}: the {step.Title} was already upgraded by someone else; skipping it");
            return;
        }

        var config = KubernetesImages.Replace(ConfigPlanner.Start(seen, desired.Configs[node.Name])!, changes);
        var corrected = changes.Where(change => change.CorrectsFlags).Select(change => change.Part);
        config = KubernetesFlags.Correct(config, desired.Configs[node.Name].Reveal(), corrected) ?? config;
        if (isRepair)
        {
            config = KubernetesFlags.ReplaceApiServer(config, desired.Configs[node.Name].Reveal()) ?? config;
        }

        FormerFiles.KeepConfig(effects, desired, seen);
        effects.Keep($"configs/{node.Name}.kubernetes.yaml", desired.SecretPlaces.Redact(config));
        await effects.EffectAsync(action, async () =>
        {
            await sender.SendAsync(node, new Sensitive(config), seen.Mode, ApplyMode.NoReboot, cancellationToken);
            await settled();
        });
        if (isRepair)
        {
            // Observe the node again, so that later phases do not plan this change a second time.
            await connector.ReachAsync(node, cancellationToken);
        }
    }

    /// <summary>
    /// Pulls the images on all nodes before anything is replaced. An unavailable image then causes no harm, and no kubelet is down during a
    /// download.
    /// </summary>
    /// <exception cref="SlipwayException">A node cannot pull an image. Nothing was replaced.</exception>
    private async Task PullAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        var images = actions.ToLookup(action => action.Target, action => action.Changes);
        await Parallel.ForEachAsync(
            desired.ActiveNodes.Where(node => images.Contains(node.Name)),
            clock.Parallel(cancellationToken),
            async (node, token) =>
            {
                // Skip kube-proxy: even where it runs, this phase does not replace its pods.
                foreach (
                    var image in images[node.Name].SelectMany(changes => changes).Where(image => image.Path != KubernetesPart.Proxy.Name)
                )
                {
                    await PullAsync(node, image.After!, image.Path == KubernetesPart.Kubelet.Name, token);
                }
            }
        );
    }

    private Task PullAsync(NodeSpec node, string image, bool isKubelet, CancellationToken cancellationToken)
    {
        log.Report(node, "pulling images", image);
        return clock.WaitUntilAsync(
            $"{node.Name} has pulled {image}",
            clock.Options.ConnectTimeout,
            async token =>
            {
                try
                {
                    await fleet.Node(node).PrefetchAsync(image, isKubelet ? ImageStore.Talos : ImageStore.Kubernetes, token);
                    return null;
                }
                catch (SlipwayException error)
                    when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut or FailureReason.NotYet)
                {
                    return error.Message;
                }
                catch (SlipwayException error)
                {
                    throw Failed(node, image, error.Reason, error.Found ?? error.Message, error);
                }
            },
            reason => Failed(node, image, FailureReason.TimedOut, reason, null),
            cancellationToken
        );
    }

    private static SlipwayException Failed(NodeSpec node, string image, FailureReason reason, string found, Exception? error) =>
        new(reason, $"{node.Name} ({node.Address}): cannot pull {image}", error)
        {
            Node = node.Name,
            Expected = $"the node pulls {image}",
            Found = found,
            Hint =
                "Kubernetes was not changed on any node; check that this release exists and that the node reaches the registry, then run "
                + "the same command again",
        };
}
