namespace Slipway.Core.Cilium.Effects;

/// <summary>
/// Checks that flannel and kube-proxy are gone. Talos creates its manifests once and never deletes them, so components from an earlier
/// machine config keep running alongside Cilium.
/// </summary>
internal sealed class ReplacedNetworking(ICluster kubernetes, bool keepsKubeProxy)
{
    public static ReplacedNetworking For(RunContext run) => new(run.Kubernetes, OtherNetworking.KeepsKubeProxy(run.Wanted));

    public Condition IsGone() =>
        new(keepsKubeProxy ? "flannel is absent" : "flannel and kube-proxy are absent; Cilium replaces both", null, CheckAsync);

    private async Task<Verdict> CheckAsync(CancellationToken cancellationToken)
    {
        var found = (await kubernetes.WorkloadsAsync(CiliumPlanner.ReleaseNamespace, cancellationToken))
            .Where(workload => workload.Name == "kube-flannel" || (workload.Name == OtherNetworking.KubeProxy && !keepsKubeProxy))
            .ToList();
        return found.Count == 0
            ? Verdict.Met
            : Verdict.Failed(
                $"{string.Join(" and ", found.Select(workload => $"{workload.Kind} {workload.Name}"))} in "
                    + $"{CiliumPlanner.ReleaseNamespace}: both it and Cilium handle the same packets; delete it with kubectl, "
                    + "Talos does not bring it back",
                cause: FailureReason.Unfit
            );
    }
}
