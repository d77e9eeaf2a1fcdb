using Slipway.Core.Rollouts;

namespace Slipway.Core.Cilium.Effects;

/// <summary>Installs Cilium before any node reboots, in the place of flannel and kube-proxy. See <see cref="CniReplacement"/>.</summary>
internal sealed class CniPhase(
    CiliumInstaller installer,
    CiliumStatus status,
    CheckGate ownCheck,
    ICluster kubernetes,
    KubernetesFacts api,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    Action throwIfHarmful
) : Phase
{
    private bool _hasInstalled;

    public static CniPhase For(RunContext run, Action throwIfHarmful) =>
        new(
            CiliumInstaller.For(run),
            CiliumStatus.For(run),
            CheckGate.For(run),
            run.Kubernetes,
            KubernetesFacts.For(run),
            run.Wanted,
            run.Facts,
            run.Effects,
            throwIfHarmful
        );

    /// <summary>Another run may have installed Cilium since the plan. A cluster without a Kubernetes API is not asked.</summary>
    public override Task ObserveAsync(CancellationToken cancellationToken) =>
        latest.Cluster is { ApiReady: true, DeployedRelease: null, Gaps.Release: null }
            ? installer.Facts.ObserveReleaseAsync(cancellationToken)
            : Task.CompletedTask;

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (actions.Count == 0)
        {
            return;
        }

        throwIfHarmful();
        await ownCheck.AwaitAsync(desired.ActiveNodes[0], cancellationToken);
        CiliumPhase.KeepInJournal(effects, desired, latest.Cluster);
        await effects.EffectAsync(actions[0], () => ReplaceAsync(cancellationToken));
        _hasInstalled = true;
        await api.ObserveAsync(cancellationToken);
        await installer.Facts.ObserveReleaseAsync(cancellationToken);
    }

    /// <summary>A repeated run does not wait here, because an agent may need a config that a later phase sends.</summary>
    public override Verification Verify() => _hasInstalled ? status.VerifyAgents() : base.Verify();

    private async Task ReplaceAsync(CancellationToken cancellationToken)
    {
        // The marks come first: after the DaemonSets are gone, nothing else says that a node has kube-proxy's rules.
        var observed = latest.Snapshot();
        foreach (var node in desired.Spec.Nodes)
        {
            var seen = observed.Nodes.GetValueOrDefault(node.Name);
            var registered = observed.Cluster.NodeFor(node);
            if (
                registered is not null
                && CniReplacement.NeedsMark(desired, seen, observed)
                && (seen?.BootId ?? registered.BootId) is { } boot
            )
            {
                await kubernetes.AnnotateAsync(registered.Name, KubernetesNode.OldNetworkAnnotation, boot, cancellationToken);
            }
        }

        foreach (var daemonSet in CniReplacement.FindReplaced(desired, observed.Cluster))
        {
            await kubernetes.DeleteAsync(daemonSet, cancellationToken);
        }

        await installer.UpgradeAsync(cancellationToken);
    }
}
