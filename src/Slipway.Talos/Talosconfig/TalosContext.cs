using Slipway.Core.Secrets;
using Slipway.MachineConfig;

namespace Slipway.Talos.Talosconfig;

/// <summary>A context of a talosconfig (Talos: pkg/machinery/client/config/config.go).</summary>
public sealed record TalosContext
{
    /// <summary>Addresses to connect to: control planes or their load balancer.</summary>
    public IReadOnlyList<string> Endpoints { get; init; } = [];

    /// <summary>Default target nodes; the endpoints forward calls to them.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    /// <summary>The Talos API CA as PEM, or null if the server uses a public CA.</summary>
    public string? Ca { get; init; }

    /// <summary>PEM of the client certificate and its key, usually Ed25519; null for other authentication methods.</summary>
    public PemPair? Client { get; init; }

    /// <summary>The cluster's name in Sidero Omni.</summary>
    public string? Cluster { get; init; }

    /// <summary>The user's identity in Sidero Omni.</summary>
    public string? SideroIdentity { get; init; }

    public string? BasicUser { get; init; }

    public Sensitive? BasicPassword { get; init; }

    /// <summary>The proxy URL, or <c>direct</c> for no proxy. Since Talos 1.14.</summary>
    public string? ProxyUrl { get; init; }
}
