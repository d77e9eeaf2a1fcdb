using System.Collections.Concurrent;
using Slipway.Core.Access;
using Slipway.Core.Ports;
using Slipway.Core.Proxies;

namespace Slipway.Kubernetes;

/// <summary>
/// Connects to Kubernetes APIs, and closes the connections when disposed. Ignores the user's kubeconfigs and environment variables.
/// </summary>
public sealed class KubernetesConnector(TimeProvider time) : IClusterConnector
{
    private readonly ConcurrentBag<KubernetesCluster> _clusters = [];

    /// <summary>The minimum timeout of every request; null for the defaults.</summary>
    public TimeSpan? RequestTimeout { get; init; }

    public ProxySettings Proxy { get; init; } = ProxySettings.None;

    public ICluster Connect(KubernetesAccess access)
    {
        var cluster = new KubernetesCluster(new KubernetesApiClient(access, time, RequestTimeout ?? default, Proxy));
        _clusters.Add(cluster);
        return cluster;
    }

    public void Dispose()
    {
        while (_clusters.TryTake(out var cluster))
        {
            cluster.Dispose();
        }
    }
}
