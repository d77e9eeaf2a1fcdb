namespace Slipway.Core.Refusals;

/// <summary>Reads Kubernetes' CAs from machine configs, in the form of <see cref="PemIdentity"/>.</summary>
internal static class KubernetesCas
{
    public static IReadOnlyList<string> Read(DesiredState desired, NodeSpec node, Sensitive config) =>
        RunningTrust.Read(config, desired.Spec.TalosOf(node)).KubernetesCas;

    /// <summary>The CAs that the control planes issue with: two during a rotation. Workers tell where no control plane is left.</summary>
    public static List<string> ReadIssuing(DesiredState desired, ObservedState observed)
    {
        return ReadFrom(desired.ActiveControlPlanes) is [_, ..] issuing ? issuing : ReadFrom(desired.ActiveNodes);

        List<string> ReadFrom(IEnumerable<NodeSpec> nodes) =>
            [
                .. nodes.SelectMany(node =>
                    observed.Nodes.GetValueOrDefault(node.Name)?.Config is { } live ? Read(desired, node, live).Take(1) : []
                ),
            ];
    }

    /// <summary>True when the API cannot be asked, and the cluster issues with another CA than that of the secrets file.</summary>
    public static bool ExplainSilentApi(DesiredState desired, ObservedState observed) =>
        !observed.Cluster.ApiReady && ReadIssuing(desired, observed).Exists(ca => ca != PemIdentity.Compute(desired.Kubernetes.Ca));
}
