namespace Slipway.Core.Ports;

/// <summary>
/// Reads the Leases that kubelets renew every 10 seconds. A Node stays Ready for most of a minute after the last renewal.
/// </summary>
internal static class NodeHeartbeats
{
    /// <returns>For each Node, the Lease's renewal time as text.</returns>
    public static async Task<Dictionary<string, string?>> ReadHeartbeatsAsync(
        this ICluster kubernetes,
        CancellationToken cancellationToken
    ) =>
        (await kubernetes.ObjectsAsync("coordination.k8s.io/v1", "Lease", cancellationToken))
            .Where(lease => lease.Id.Namespace == "kube-node-lease")
            .ToDictionary(lease => lease.Id.Name, lease => (string?)lease.Content["spec"]?["renewTime"]);
}
