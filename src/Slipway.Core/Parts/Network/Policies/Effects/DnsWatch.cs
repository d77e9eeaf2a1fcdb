using System.Net;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;

namespace Slipway.Core.Policies.Effects;

/// <summary>Notices when the CoreDNS pods of one node stop resolving outside names. A node always reaches its own pods.</summary>
internal sealed class DnsWatch(AgentQueries agent, TimeProvider time)
{
    private readonly List<ClusterPod> _servers = [];

    public bool HasServers => _servers.Count > 0;

    /// <summary>Chooses the pods that resolve names now: what is broken already is not the policies' fault.</summary>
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

    /// <returns>Null while all of those pods still resolve names.</returns>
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
