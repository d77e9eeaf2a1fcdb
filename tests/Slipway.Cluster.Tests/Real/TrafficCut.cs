using Slipway.Testing.Kernel;

namespace Slipway.Cluster.Tests.Real;

/// <summary>A cut stops packets in one of the cluster's network namespaces until it is disposed of.</summary>
internal sealed class TrafficCut : IDisposable
{
    private readonly string _table = $"inet cut{Guid.NewGuid():N}";
    private readonly string _network;

    private TrafficCut(string network, string hook, string rule)
    {
        _network = network;
        Run($"table {_table} {{ chain cut {{ type filter hook {hook} priority 0; {rule}; }}; }}");
    }

    public static TrafficCut To(NodeHost host) => new(host.Network, "prerouting", "iifname eth0 drop");

    public static TrafficCut From(NodeHost host) => new(host.Network, "postrouting", "oifname eth0 drop");

    public static TrafficCut ToTalos(NodeHost host) => new(host.Network, "input", "tcp dport 50000 reject with tcp reset");

    public static TrafficCut ToKubelet(NodeHost host) => new(host.Network, "input", "tcp dport 10250 reject with tcp reset");

    /// <summary>Nobody reaches the API server, which shares the network of the tests.</summary>
    public static TrafficCut ToApi(Uri endpoint) =>
        new("/proc/self/ns/net", "input", $"ip daddr {endpoint.Host} tcp dport {endpoint.Port} reject with tcp reset");

    public void Dispose() => Run($"delete table {_table}");

    private void Run(string command) => Programs.Run("nsenter", $"--net={_network}", "nft", command);
}
