using Slipway.Core.Spec;

namespace Slipway.Core.Cilium;

/// <summary>Values that are right elsewhere and with which no agent starts on Talos.</summary>
internal static class TalosRules
{
    /// <summary>
    /// The init container that mounts the cgroup file system asks for capabilities that Talos gives to nobody (siderolabs/talos#5948).
    /// </summary>
    public static void CgroupMount(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        if (values.Flag("cgroup/autoMount/enabled", true))
        {
            findings.Error(
                "cgroup/autoMount/enabled",
                "true, but Talos already mounts it and rejects the container that would: no agent would start",
                "false",
                "siderolabs/talos#5948"
            );
        }
    }

    /// <summary>Agents have no other way to the API server before they run. A load balancer in front of it may have any address.</summary>
    public static void ApiServerAddress(ValueReader values, ClusterSpec spec, ValueFindings findings)
    {
        string[] known =
        [
            "localhost",
            "127.0.0.1",
            "::1",
            "auto",
            spec.Endpoint.Host.Trim('[', ']'),
            .. spec.ControlPlanes.Select(node => node.Address),
        ];
        if (values.Text("k8sServiceHost") is { Length: > 0 } host && !known.Contains(host, StringComparer.OrdinalIgnoreCase))
        {
            findings.Warning(
                "k8sServiceHost",
                $"{host} is neither the cluster's endpoint nor a control plane; agents start only if an API server answers there",
                "localhost (Talos' own load balancer)"
            );
        }
    }
}
