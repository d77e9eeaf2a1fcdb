using System.Net;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Detects when the CoreDNS pods on one node stop resolving external names. The queries come from that node, which can always reach its own
/// pods.
/// </summary>
internal sealed class ExternalDnsMonitor(AgentQueries agent, TimeProvider time)
{
    private readonly List<ClusterPod> _servers = [];

    public bool HasServers => _servers.Count > 0;

    /// <summary>Selects the pods that currently resolve names, so that existing failures are not blamed on the policies.</summary>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        foreach (var pod in await agent.FindPodsOfNodeAsync("k8s-app=kube-dns", cancellationToken))
        {
            if (await ResolvesAsync(pod, cancellationToken))
            {
                _servers.Add(pod);
            }
        }
    }

    /// <returns>Null if all selected pods still resolve names.</returns>
    public async Task<string?> FindFailureAsync(CancellationToken cancellationToken)
    {
        foreach (var pod in _servers)
        {
            if (!await ResolvesAsync(pod, cancellationToken))
            {
                return $"pod {pod} resolves outside names only in audit mode";
            }
        }

        return null;
    }

    private async Task<bool> ResolvesAsync(ClusterPod pod, CancellationToken cancellationToken)
    {
        if (!pod.Ready || !IPAddress.TryParse(pod.Address, out var address))
        {
            return false;
        }

        var command = DnsLookup.Command(new(address, HostDns.Port), time.GetUtcNow().UtcTicks);
        return (await agent.RunAsync(command, DnsLookup.Read, cancellationToken)).Value is { IsResolved: true };
    }
}
