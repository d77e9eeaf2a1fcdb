using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Filter;

/// <summary>The part of an agent's tables (Slipway.Xdp, AgentTables) that shows which rate limit applies to which port.</summary>
/// <param name="Ports">Ports that the agent discovered come first and override the ranges after them.</param>
internal sealed record PortLimits(IReadOnlyList<GuardedPort>? Ports, IReadOnlyList<SourceLimit>? Limits)
{
    public const string File = "/run/slipway/xdp/tables.json";

    /// <summary>Parses the tables file; null if the text is invalid.</summary>
    public static PortLimits? Read(string text) => StrictJson.Read(text, FilterStatusJson.Default.PortLimits);
}

internal sealed record GuardedPort(string? Protocol, int First, string? Role);

/// <param name="SourceRate">The packets per second allowed for one sender; null for no limit.</param>
internal sealed record SourceLimit(string? Role, string? Group, int? SourceRate, int? SourceBurst)
{
    public int? TotalRate { get; init; }

    public int? TotalBurst { get; init; }

    /// <summary>
    /// True if a sender may exceed its per-sender rate limit while the shared rate limit has at least half of its burst left.
    /// </summary>
    public bool IsSourceSoft { get; init; }

    /// <summary>The highest rate and burst that a single sender can get.</summary>
    public (int? Rate, int? Burst) OfOneSender => IsSourceSoft ? (TotalRate, TotalBurst / 2) : (SourceRate, SourceBurst);
}
