using System.Text.Json.Serialization;

namespace Slipway.Xdp.Status;

/// <summary>The program's tables, as the agent writes them to <c>/run/slipway/xdp/tables.json</c> on every change.</summary>
public sealed record AgentTables
{
    [JsonRequired]
    public int Schema { get; init; } = AgentStatus.CurrentSchema;

    public required DateTimeOffset WrittenAt { get; init; }

    public required FilterMode Mode { get; init; }

    /// <summary>The node's addresses that are guarded.</summary>
    public IReadOnlyList<string> OwnAddresses { get; init; } = [];

    /// <summary>The expected shred version; 0 disables the check.</summary>
    public int ShredVersion { get; init; }

    /// <summary>The validator's identity in base58; null disables the check.</summary>
    public string? Identity { get; init; }

    public IReadOnlyList<PortStatus> Ports { get; init; } = [];

    public IReadOnlyList<LimitStatus> Limits { get; init; } = [];

    public IReadOnlyList<PeerStatus> Peers { get; init; } = [];
}
