using Slipway.Core.Cilium.Effects;
using Slipway.Core.Daemon;

namespace Slipway.Core.Benchmarks.Effects;

/// <summary>
/// Computes a checksum of the settings that affect a measurement: the Cilium release, Slipway's network policies, and the UUID, Talos
/// version, config and NICs of both nodes. Everything is read from the cluster, so the checksum also reflects changes by other operators
/// and by the daemon.
/// </summary>
internal static class NetworkChecksum
{
    /// <returns>Null when a part could not be read.</returns>
    public static async Task<string?> ReadAsync(
        ICluster kubernetes,
        ITalosFleet fleet,
        ClusterSpec spec,
        NetworkBenchReport run,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var release = await CiliumFacts.FindReleaseAsync(kubernetes, spec.Cilium.Owner, cancellationToken);
            List<string?> parts = [$"{release?.Chart} {release?.Values.ToJsonString()}"];
            foreach (var (apiVersion, kind) in PolicySet.Kinds)
            {
                var policies = await kubernetes.OwnedAsync(apiVersion, kind, cancellationToken);
                parts.AddRange(policies.Select(policy => $"{PolicyStamp.Remove(policy.Live)["spec"]}"));
            }

            foreach (var node in spec.Nodes.Where(node => node.Name == run.From || node.Name == run.To))
            {
                parts.Add(Describe(await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken)));
            }

            return parts.Contains(null) ? null : SpecChecksum.Hash(parts.OfType<string>().Order(StringComparer.Ordinal));
        }
        catch (SlipwayException)
        {
            return null;
        }
    }

    private static string? Describe(NodeObservation node)
    {
        var nics = node
            .Links.Where(link => link is { IsPhysical: true, Up: true })
            .Select(nic => $"{nic.Name} {nic.Driver} {nic.SpeedMbit} {nic.Mtu}");
        return node.RunningConfig is { } config
            ? $"{node.Uuid} {node.Talos} {string.Join(',', nics.Order(StringComparer.Ordinal))} {config.Reveal()}"
            : null;
    }
}
