using Slipway.Core.Rollouts;

namespace Slipway.Core.Cilium.Effects;

/// <summary>Replaces flannel and kube-proxy with Cilium before any node reboots. See <see cref="CniReplacement"/>.</summary>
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

    /// <summary>
    /// Reads the release again, because another run may have installed Cilium since planning. Skipped if the Kubernetes API is not ready.
    /// </summary>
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

    /// <summary>
    /// Waits for the agents only if this run installed Cilium. A repeated run must not wait, because an agent may need a config that a
    /// later phase applies.
    /// </summary>
    public override Verification Verify() => _hasInstalled ? status.VerifyAgents() : base.Verify();

    private async Task ReplaceAsync(CancellationToken cancellationToken)
    {
        // Annotate the nodes first. Once the DaemonSets are deleted, only the annotation shows that a node still has kube-proxy's rules.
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
