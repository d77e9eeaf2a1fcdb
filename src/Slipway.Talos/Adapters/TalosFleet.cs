using System.Collections.Concurrent;
using System.ComponentModel;
using Slipway.Core.Doctor;
using Slipway.Core.Ports;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Adapters;

/// <summary>The nodes of one cluster, each contacted directly or through one of the <see cref="Endpoints"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TalosFleet : ITalosFleet
{
    // Not keyed by name alone, because a node's machine can change within one command: 'node replace' changes the address, and a wipe
    // changes the fingerprint.
    private readonly ConcurrentDictionary<Machine, TalosNode> _nodes = new();
    private readonly ClientCredentials _credentials;
    private readonly TalosChannelFactory _channels;

    /// <param name="time">Clock for checking certificates.</param>
    /// <param name="caPem">The Talos API CA, which signs the certificates of this cluster's nodes.</param>
    /// <param name="identity">Returns client certificate and key (ECDSA or Ed25519); called for each new connection.</param>
    /// <param name="channels">Timeouts; null for the defaults.</param>
    public TalosFleet(TimeProvider time, string caPem, Func<PemPair> identity, TalosChannelFactory? channels = null)
    {
        _credentials = new ClientCredentials(time, caPem, identity);
        _channels = channels ?? new TalosChannelFactory();
    }

    public TalosEndpoints Endpoints { get; init; } = TalosEndpoints.None;

    public ITalosNode Node(NodeSpec node) =>
        _nodes.GetOrAdd(Machine.From(node), _ => new TalosNode(
            node,
            new NodeConnections(node, _credentials, _channels, new RouteFinder(Endpoints, _credentials, _channels))
        ));

    /// <summary>
    /// Returns, by node name, the services of the nodes that respond promptly through the first endpoint. The caller must query the other
    /// nodes individually.
    /// </summary>
    public Task<IReadOnlyDictionary<string, IReadOnlyList<ServiceObservation>>> SurveyServicesAsync(
        IReadOnlyList<NodeSpec> nodes,
        CancellationToken cancellationToken
    ) => new SharedEndpoint(Endpoints, _credentials, _channels).AskAsync(nodes, TalosNode.ServicesAsync, cancellationToken);

    public ValueTask DisposeAsync()
    {
        foreach (var node in _nodes.Values)
        {
            node.Dispose();
        }

        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// The cache key: all settings that determine which machine a node's calls reach. For a DHCP address, this includes the hardware
    /// identity and the install settings.
    /// </summary>
    private sealed record Machine(string Name, string Address, int Port, string? Fingerprint, (string, NodeIdentity, InstallSpec)? Lease)
    {
        /// <summary>Part of the key, because a cached client keeps the reboot mode of the spec that it was created with.</summary>
        public RebootMode RebootMode { get; init; }

        public static Machine From(NodeSpec node) =>
            new(
                node.Name,
                node.Address,
                node.Port,
                node.MaintenanceFingerprint,
                node.MaintenanceAddress is { } lease ? (lease, node.Identity, node.Install) : null
            )
            {
                RebootMode = node.RebootMode ?? RebootMode.Default,
            };
    }
}
