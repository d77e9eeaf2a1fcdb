using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Configs;

/// <summary>
/// Says what users of the endpoint notice when an API server restarts. Measured on Talos 1.13: it restarts also when only the settings of
/// controller manager, scheduler or kube-proxy change, and its node keeps the virtual IP meanwhile.
/// </summary>
internal static class ApiServerRestarts
{
    private static readonly string[] s_fields = ["cluster.apiServer", "cluster.controllerManager", "cluster.scheduler", "cluster.proxy"];

    private static readonly string[] s_kinds =
    [
        "KubeAPIServerConfig",
        "KubeAdmissionControlConfig",
        "KubeAuditPolicyConfig",
        "KubeAuthenticationConfig",
        "KubeAuthorizerConfig",
        "KubeControllerManagerConfig",
        "KubeEtcdEncryptionConfig",
        "KubeProxyConfig",
        "KubeSchedulerConfig",
        "KubeServiceAccountConfig",
    ];

    /// <summary>For a change of the machine config; nothing when it leaves the API server alone.</summary>
    public static IEnumerable<string> Describe(ClusterSpec spec, NodeSpec node, IEnumerable<ConfigChange> changes) =>
        changes.Any(change =>
            change.IsInLegacyDocument
                ? s_fields.Any(field => ConfigPaths.IsBelow(change.Path, field))
                : s_kinds.Contains(change.DocumentKind)
        )
            ? Describe(spec, node)
            : [];

    /// <summary>Nothing for a worker, and where the endpoint is another control plane.</summary>
    public static IEnumerable<string> Describe(ClusterSpec spec, NodeSpec node)
    {
        const string Silent = "is silent for about 40 s";
        var host = spec.Endpoint.DnsSafeHost;
        var owners = spec.NodesWith(spec.Endpoint.DnsSafeHost);
        var effect =
            node.Role != NodeRole.ControlPlane ? null
            : spec.ControlPlanes.Count() == 1 ? Silent
            : owners.Count > 0 ? (owners.Any(owner => owner.Name == node.Name) ? Silent : null)
            : spec.NetworkOf(node).VirtualIps.Any(vip => $"{vip}" == host || !IpText.TryParse(host, out _))
                ? $"{Silent} if this node holds the virtual IP"
            : "drops the connections that lead to this node";
        return effect is null ? [] : [$"restarts the API server: the endpoint {spec.Endpoint.Authority} {effect}; pods keep running"];
    }
}
