using System.Runtime.CompilerServices;
using Slipway.Core.Spec;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Adapters;

/// <summary>
/// The two connection types of a node: with a client certificate, and without one in maintenance mode. Both use the same port, and a node
/// can change between them.
/// </summary>
internal sealed class NodeConnections(NodeSpec node, ClientCredentials credentials, TalosChannelFactory channels) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly TalosTarget _target = new()
    {
        Name = node.Name,
        Host = node.Address,
        Port = node.Port,
    };
    private readonly ConditionalWeakTable<TalosConnection, TalosTarget> _timedOut = [];
    private TalosConnection? _cluster;
    private TalosConnection? _maintenance;

    /// <summary>Connection type that worked last; tried first.</summary>
    public bool LastWasMaintenance { get; set; }

    public TalosConnection Get(bool maintenance)
    {
        lock (_gate)
        {
            return maintenance
                ? _maintenance ??= channels.Connect(_target, TalosCredentials.Maintenance(node.MaintenanceFingerprint))
                : _cluster ??= channels.Connect(_target, credentials.Current());
        }
    }

    /// <summary>Connects to a machine in maintenance mode, only if it has this key. The caller must dispose the connection.</summary>
    /// <param name="fingerprint">Null to accept any machine.</param>
    public TalosConnection ToOwnerOf(string? fingerprint) => channels.Connect(_target, TalosCredentials.Maintenance(fingerprint));

    /// <summary>Connects to a configured node that proved to have the Talos CA's key. The caller must dispose the connection.</summary>
    /// <exception cref="Core.Failures.SlipwayException">Unsafe: the node does not have the key.</exception>
    public async Task<TalosConnection> ToControlPlaneAsync(CancellationToken cancellationToken)
    {
        var connection = channels.Connect(_target, credentials.Current() with { OnlyFirstKey = true });
        try
        {
            await CaKeyProof.ThrowIfMissingAsync(connection, credentials.Ca, cancellationToken);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Closes a connection after a timeout: the node may be gone, and later calls on it would time out too.</summary>
    public void Drop(TalosConnection connection, bool timedOut)
    {
        lock (_gate)
        {
            if (timedOut)
            {
                _timedOut.TryAdd(connection, connection.Target);
            }

            if (ReferenceEquals(connection, _cluster))
            {
                _cluster = null;
            }
            else if (ReferenceEquals(connection, _maintenance))
            {
                _maintenance = null;
            }
            else
            {
                return;
            }
        }

        connection.Dispose();
    }

    /// <summary>True when a timeout closed this connection, and with it all other calls that were on it.</summary>
    public bool HasTimedOut(TalosConnection connection) => _timedOut.TryGetValue(connection, out _);

    public void Dispose() => Close();

    /// <summary>Closes the connections; the next call opens new ones.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _cluster?.Dispose();
            _maintenance?.Dispose();
            (_cluster, _maintenance) = (null, null);
        }
    }
}
