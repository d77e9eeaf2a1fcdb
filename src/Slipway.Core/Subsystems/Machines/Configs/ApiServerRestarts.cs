using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Configs;

/// <summary>
/// Describes how an API server restart affects clients of the endpoint. Measured on Talos 1.13: the API server also restarts when only
/// controller manager, scheduler or kube-proxy settings change, and its node keeps the virtual IP during the restart.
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

    /// <summary>Describes the restart that a config change causes. Empty if the change does not affect the API server.</summary>
    public static IEnumerable<string> Describe(ClusterSpec spec, NodeSpec node, IEnumerable<ConfigChange> changes) =>
        changes.Any(RestartsApiServer) ? Describe(spec, node) : [];

    /// <summary>Describes how a restart affects the endpoint. Empty for a worker, and if the endpoint is another control plane.</summary>
    public static IEnumerable<string> Describe(ClusterSpec spec, NodeSpec node)
    {
        if (node.Role != NodeRole.ControlPlane || DescribeEndpointOutage(spec, node) is not { } outage)
        {
            return [];
        }

        return [$"restarts the API server: the endpoint {spec.Endpoint.Authority} {outage}; pods keep running"];
    }

    private static bool RestartsApiServer(ConfigChange change) =>
        change.IsInLegacyDocument ? s_fields.Any(field => ConfigPaths.IsBelow(change.Path, field)) : s_kinds.Contains(change.DocumentKind);

    private static string? DescribeEndpointOutage(ClusterSpec spec, NodeSpec node)
    {
        const string Outage = "is unreachable for about 40 s";
        if (spec.ControlPlanes.Count() == 1)
        {
            return Outage;
        }

        var host = spec.Endpoint.DnsSafeHost;
        var owners = spec.NodesWith(host);
        if (owners.Count > 0)
        {
            return owners.Any(owner => owner.Name == node.Name) ? Outage : null;
        }

        var isDnsName = !IpText.TryParse(host, out _);
        var mayBeVirtualIp = spec.NetworkOf(node).VirtualIps.Any(vip => isDnsName || $"{vip}" == host);
        return mayBeVirtualIp ? $"{Outage} if this node holds the virtual IP" : "drops the connections that lead to this node";
    }
}
