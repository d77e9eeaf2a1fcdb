using System.Runtime.CompilerServices;
using Slipway.Core.Failures;
using Slipway.Core.Proxies;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Talos.Connections;
using Slipway.Talos.Cosi;
using Slipway.Talos.Pki;

namespace Slipway.Talos.Adapters;

/// <summary>
/// Holds a node's two connections: one with a client certificate, and one without for maintenance mode. Both use the same port, and a node
/// can switch between the modes. Only the connection with a certificate can go through an endpoint.
/// </summary>
internal sealed class NodeConnections(NodeSpec node, ClientCredentials credentials, TalosChannelFactory channels, RouteFinder routes)
    : IDisposable
{
    private readonly Lock _gate = new();
    private readonly TalosTarget _target = ToTarget(node);
    private readonly ConditionalWeakTable<TalosConnection, TalosTarget> _timedOut = [];
    private TalosConnection? _cluster;
    private TalosConnection? _maintenance;
    private Task<TalosConnection>? _search;
    private bool _wasForwarded;
    private bool _isDisposed;

    /// <summary>
    /// True once the node has responded at its own address. Endpoints are then no longer used, because they would hide a change that cuts
    /// off direct access.
    /// </summary>
    private bool _isDirect;

    /// <summary>True if the maintenance mode connection was the last to work. That connection type is tried first.</summary>
    public bool LastWasMaintenance { get; set; }

    /// <summary>
    /// The DHCP address for calls in maintenance mode; null for the node's address. The cluster's client certificate is never sent there.
    /// </summary>
    public string? Lease
    {
        get;
        set
        {
            lock (_gate)
            {
                if (field != value)
                {
                    _maintenance?.Dispose();
                    field = value;
                    _maintenance = null;
                    LastWasMaintenance = value is not null;
                }
            }
        }
    }

    public ProxySettings Proxy => channels.Proxy;

    public static TalosTarget ToTarget(NodeSpec node) =>
        new()
        {
            Name = node.Name,
            Host = node.Address,
            Port = node.Port,
        };

    /// <summary>The connection that earlier calls have used, if any.</summary>
    public TalosConnection? FindUsed(bool maintenance)
    {
        var connection = maintenance ? _maintenance : _cluster;
        return connection?.Fingerprint is null ? null : connection;
    }

    /// <exception cref="SlipwayException">The node is unreachable both directly and through the endpoints.</exception>
    public Task<TalosConnection> GetAsync(bool maintenance, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (maintenance)
            {
                _maintenance ??= ToOwnerOf(node.MaintenanceFingerprint);
                return Task.FromResult(_maintenance);
            }

            // Keep a connection through an endpoint only while it is open. A closed one may mean that the endpoint is rebooting, so all
            // routes are searched again.
            if (_isDirect || _cluster is { IsOpen: true } || !routes.CanForwardTo(_target))
            {
                _cluster ??= channels.Connect(_target, credentials.Current());
                return Task.FromResult(_cluster);
            }

            if (_search is not { IsCompleted: false })
            {
                _search = Task.Run(SearchAsync, CancellationToken.None);
            }

            return _search.WaitAsync(cancellationToken);
        }
    }

    /// <summary>
    /// Connects to a machine in maintenance mode, and accepts it only if its certificate has this fingerprint. The caller must dispose the
    /// connection.
    /// </summary>
    /// <param name="fingerprint">Null to accept any machine.</param>
    public TalosConnection ToOwnerOf(string? fingerprint) => ToBlank(Lease ?? node.Address, fingerprint);

    /// <inheritdoc cref="ToOwnerOf"/>
    public TalosConnection ToBlank(string host, string? fingerprint) =>
        channels.Connect(_target with { Host = host }, TalosCredentials.Maintenance(fingerprint));

    /// <summary>Connects to a configured node that proved to have the Talos CA's key. The caller must dispose the connection.</summary>
    /// <exception cref="Core.Failures.SlipwayException">Unsafe: the node does not have the key.</exception>
    public async Task<TalosConnection> ToControlPlaneAsync(CancellationToken cancellationToken)
    {
        // Never use an endpoint here: it could reconnect to another machine between the key check and sending the config.
        var connection = channels.Connect(_target, credentials.Current() with { OnlyFirstKey = true });
        try
        {
            await CaKeyProof.ThrowIfMissingAsync(connection, credentials.Ca, cancellationToken);
            return connection;
        }
        catch (SlipwayException error) when (_wasForwarded && error.Reason == FailureReason.Unreachable)
        {
            connection.Dispose();
            throw new SlipwayException(FailureReason.Unsafe, $"{_target}: a control plane's config is not sent through an endpoint", error)
            {
                Node = node.Name,
                Expected = "a direct connection, because the config holds all keys of the cluster",
                Found = error.Found,
                Hint = "no config was sent to this node; reach it directly, or through a bastion with HTTPS_PROXY",
            };
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Closes a failed connection so that the next call opens a new one. After a timeout, later calls on the old connection could time out
    /// too.
    /// </summary>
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

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Close();
        }
    }

    /// <summary>Closes the connections; the next call opens new ones.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _cluster?.Dispose();
            _maintenance?.Dispose();
            _cluster = null;
            _maintenance = null;
        }
    }

    private async Task<TalosConnection> SearchAsync()
    {
        // Several calls share one search, so none of them may cancel it. Each step of the search has a deadline.
        var forwarded = await routes.FindAsync(_target, _wasForwarded, CancellationToken.None);
        lock (_gate)
        {
            _isDirect = forwarded is null;
            _wasForwarded = forwarded is not null;
            _cluster?.Dispose();
            var connection = forwarded ?? channels.Connect(_target, credentials.Current());
            _cluster = connection;
            if (_isDisposed)
            {
                Close();
            }

            return connection;
        }
    }
}

/// <summary>
/// Verifies that a configured node is a control plane before sending it a config with all CA keys. Its certificate is no proof: trustd
/// signs one for any address requested by a worker (Talos internal/app/trustd). The proof is the Talos CA's key in its config, which only
/// control planes have.
/// </summary>
internal static class CaKeyProof
{
    /// <param name="caPem">The Talos API CA.</param>
    /// <exception cref="SlipwayException">Unsafe: the node's config does not have the key.</exception>
    public static async Task ThrowIfMissingAsync(TalosConnection connection, string caPem, CancellationToken cancellationToken)
    {
        var config = await new NodeResources(new ResourceState(connection)).ConfigAsync(cancellationToken);
        if (config is null || SecretsFromConfig.TalosCaKey(config.Reveal()) is not { } key || !Belongs(key, caPem))
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                $"{connection.Target}: cannot verify that the machine is a control plane of this cluster"
            )
            {
                Node = connection.Target.Name,
                Expected = "a machine config with the Talos CA's private key (machine.ca.key), as on every control plane",
                Found = config is null ? "no machine config" : "a machine config without this key",
                Hint =
                    "no config was sent. Another machine may have this address, because any worker can get a certificate for it. Check "
                    + $"the machine's console. If it is the correct machine, its machine.ca was changed: {CaRotation.WayOn}. If the "
                    + "edit was a mistake, undo it with 'talosctl edit machineconfig'. Do not reset the machine: etcd may need it",
            };
        }
    }

    private static bool Belongs(Sensitive key, string caPem)
    {
        try
        {
            using var authority = CertificateAuthority.Load(new PemPair(caPem, key), "the Talos CA");
            return true;
        }
        catch (SlipwayException)
        {
            return false;
        }
    }
}
