namespace Slipway.Core.Refusals;

/// <summary>Reads Kubernetes' CAs from machine configs, in the form of <see cref="PemIdentity"/>.</summary>
internal static class KubernetesCas
{
    public static IReadOnlyList<string> Read(DesiredState desired, NodeSpec node, Sensitive config) =>
        ConfigCredentials.Read(config, desired.Spec.TalosOf(node)).KubernetesCas;

    /// <summary>
    /// Lists the issuing CAs of the control planes, which differ during a rotation. If no control plane is left, reads them from the
    /// workers.
    /// </summary>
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

    /// <summary>True if the Kubernetes API is unavailable and the cluster's issuing CA differs from the CA in the secrets file.</summary>
    public static bool ExplainSilentApi(DesiredState desired, ObservedState observed) =>
        !observed.Cluster.ApiReady && ReadIssuing(desired, observed).Exists(ca => ca != PemIdentity.Compute(desired.Kubernetes.Ca));
}
