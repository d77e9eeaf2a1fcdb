using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>
/// Handles the helm value for the cluster's DNS domain, which Hubble Relay needs to find the agents by the full DNS name of a Service.
/// </summary>
internal static class HubbleDomain
{
    public const string ValuePath = "hubble/peerService/clusterDomain";

    private const string ChartDefault = "cluster.local";

    public static IEnumerable<ChartValue> For(ClusterSpec spec) =>
        spec.Network.DnsDomain == ChartDefault
            ? []
            :
            [
                new(
                    ValuePath,
                    spec.Network.DnsDomain,
                    "network.dnsDomain in the spec; the relay finds the agents by a name in this domain"
                ),
            ];

    /// <summary>Returns the running values with the wanted domain, if the release was installed without a domain.</summary>
    public static JsonObject AddIfMissing(JsonObject running, JsonObject wanted)
    {
        if (Read(running) is not null || Read(wanted) is not { } domain)
        {
            return running;
        }

        var completed = running.DeepClone().AsObject();
        completed.SetPath(ValuePath, domain);
        return completed;
    }

    /// <summary>Returns a warning if a relay with these values would use another domain than the cluster; otherwise null.</summary>
    public static string? FindMismatch(ClusterSpec spec, JsonObject values)
    {
        var domain = Read(values) ?? ChartDefault;
        if (domain == spec.Network.DnsDomain || !new ValueReader(values).Flag("hubble/relay/enabled"))
        {
            return null;
        }

        return $"Hubble Relay looks for the Cilium agents in the DNS domain {domain}, but the cluster uses {spec.Network.DnsDomain}; "
            + $"set cilium.values.hubble.peerService.clusterDomain to {spec.Network.DnsDomain}";
    }

    private static string? Read(JsonObject values) => new ValueReader(values).Text(ValuePath);
}
