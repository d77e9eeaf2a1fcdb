using Slipway.Talos.Tls;

namespace Slipway.Talos.Connections;

/// <summary>Target of a call.</summary>
public sealed record TalosTarget
{
    /// <summary>The port of Talos' apid.</summary>
    public const int DefaultPort = 50000;

    /// <summary>The node's name, for messages.</summary>
    public required string Name { get; init; }

    /// <summary>IP address or DNS name to connect to; talosctl calls it the endpoint.</summary>
    public required string Host { get; init; }

    public int Port { get; init; } = DefaultPort;

    /// <summary>
    /// Target node, when it is not the endpoint itself: address or name without a port. Only control planes forward calls. Sent as metadata
    /// <c>node</c>; the older <c>nodes</c> is never used, because it hides errors in successful responses.
    /// </summary>
    public string? Node { get; init; }

    public override string ToString()
    {
        var address = Host.Contains(':', StringComparison.Ordinal) ? $"[{Host.Trim('[', ']')}]:{Port}" : $"{Host}:{Port}";
        return Node is null ? $"{Name} ({address})" : $"{Name} ({Node} through {address})";
    }
}

/// <summary>Trusted certificates and client identity for connections.</summary>
public sealed record TalosCredentials
{
    private TalosCredentials(IPeerTrust trust, TlsIdentity? identity)
    {
        Trust = trust;
        Identity = identity;
    }

    public IPeerTrust Trust { get; }

    public TlsIdentity? Identity { get; }

    /// <summary>True for nodes in maintenance mode, which need no client certificate.</summary>
    public bool IsMaintenance => Identity is null;

    /// <summary>True to pin the first trusted server key and reject any other key after a reconnect.</summary>
    public bool OnlyFirstKey { get; init; }

    /// <summary>Mutual TLS with a configured node.</summary>
    /// <param name="caPem">The Talos API CA.</param>
    public static TalosCredentials Cluster(string caPem, TlsIdentity identity, TimeProvider time) =>
        new(new ClusterCaTrust(caPem, time), identity);

    /// <param name="fingerprint">The fingerprint on the node's console; null to trust the first machine that responds.</param>
    public static TalosCredentials Maintenance(string? fingerprint) => new(new MaintenanceTrust(fingerprint), identity: null);
}
