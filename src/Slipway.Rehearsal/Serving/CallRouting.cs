using Grpc.Core;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Serving;

/// <summary>
/// Selects the node that serves a call, by apid's rules for the <c>node</c> and <c>nodes</c> metadata (Talos
/// internal/app/apid/pkg/director).
/// </summary>
internal static class CallRouting
{
    private static readonly string[] s_oneToMany =
    [
        "machine.MachineService",
        "cluster.ClusterService",
        "inspect.InspectService",
        "storage.StorageService",
        "time.TimeService",
    ];

    /// <summary>
    /// Returns the names in <c>nodes</c>, whose responses are tagged and merged even if there is only one name. Returns null for a plain
    /// single-node call.
    /// </summary>
    /// <exception cref="SimulatedRpcException">The metadata is wrong, or this node does not forward.</exception>
    public static IReadOnlyList<string>? ManyTargets(NodeConnection connection, string method, Metadata headers)
    {
        var self = connection.Node;
        var many = Values(headers, "nodes");
        if (connection.Api == NodeApiMode.Maintenance)
        {
            return null;
        }

        if (Values(headers, "node").Count > 1)
        {
            throw new SimulatedRpcException(RefusalCode.InvalidArgument, "node metadata must be single-valued");
        }

        if (many.Count == 0 || (!self.IsControlPlane && many is [var only] && Is(self, only)))
        {
            return null;
        }

        return !s_oneToMany.Any(service => method.StartsWith($"/{service}/", StringComparison.Ordinal))
                ? throw new SimulatedRpcException(RefusalCode.InvalidArgument, $"one-2-many proxying is not supported for method {method}")
            : self.IsControlPlane ? many
            : throw NoForwarding();
    }

    /// <param name="name">
    /// One of <see cref="ManyTargets"/>. Null selects the node in the <c>node</c> metadata, or else the connection's node.
    /// </param>
    /// <exception cref="SimulatedRpcException">The target node is unreachable, or the connection's node does not forward.</exception>
    public static RehearsedNode Target(NodeConnection connection, string? name, Metadata headers) =>
        connection.Api != NodeApiMode.Maintenance
        && (name ?? Values(headers, "node").FirstOrDefault()) is { } wanted
        && !Is(connection.Node, wanted)
            ? Forward(connection.Node, wanted)
            : connection.Node;

    private static SimulatedRpcException NoForwarding() => new(RefusalCode.PermissionDenied, "no request forwarding");

    private static RehearsedNode Forward(RehearsedNode self, string name)
    {
        lock (self.Simulation.Gate)
        {
            if (!self.IsControlPlane)
            {
                throw NoForwarding();
            }

            if (name.Count(sign => sign == ':') == 1 || name.Contains("]:", StringComparison.Ordinal))
            {
                throw new SimulatedRpcException(RefusalCode.Internal, $"invalid target \"{name}\"");
            }

            // The machine at this address may be reachable but outside the cluster. apid then rejects its certificate.
            var isStranger = self.Simulation.Machines.Any(other =>
                name == other.Info.Address.ToString() && other.Api is NodeApiMode.Maintenance or NodeApiMode.Cluster
            );
            var failure = isStranger
                ? "authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by unknown authority"
                : $"Error while dialing: dial tcp {name}:50000: connect: no route to host";
            var target = self.Cluster?.Discovered.Values.FirstOrDefault(other => Is(other, name) && other.Api == NodeApiMode.Cluster)
                ?? throw Unavailable(failure);
            return self.Reaches(target, LoopbackBlock.TalosPort)
                ? target
                : throw Unavailable($"Error while dialing: dial tcp {name}:50000: i/o timeout");
        }

        static SimulatedRpcException Unavailable(string failure) =>
            new(RefusalCode.Unavailable, $"connection error: desc = \"transport: {failure}\"");
    }

    /// <summary>Returns a header's values. HTTP may have joined repeated headers with commas.</summary>
    private static List<string> Values(Metadata headers, string key) =>
        [
            .. headers
                .GetAll(key)
                .SelectMany(entry => entry.Value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)),
        ];

    private static bool Is(RehearsedNode node, string name) =>
        name == node.Info.Address.ToString()
        || name == node.Hostname
        || name is "localhost" or "127.0.0.1"
        || name == $"{KubeletAddress.Choose(node)}";
}
