using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Filter;

/// <summary>This part of an agent's tables (Slipway.Xdp, AgentTables) says which limit is in force on which port.</summary>
/// <param name="Ports">Learnt ports come first, and override the ranges after them.</param>
internal sealed record PortLimits(IReadOnlyList<GuardedPort>? Ports, IReadOnlyList<SourceLimit>? Limits)
{
    public const string File = "/run/slipway/xdp/tables.json";

    /// <summary>Returns null for a text that is no such file.</summary>
    public static PortLimits? Read(string text) => AnswerJson.Read(text, FilterStatusJson.Default.PortLimits);
}

internal sealed record GuardedPort(string? Protocol, int First, string? Role);

/// <param name="SourceRate">Packets a second of one sender; null for no limit.</param>
internal sealed record SourceLimit(string? Role, string? Group, int? SourceRate, int? SourceBurst)
{
    public int? TotalRate { get; init; }

    public int? TotalBurst { get; init; }

    /// <summary>A sender may exceed its own limit while half of the total's burst is left.</summary>
    public bool IsSourceSoft { get; init; }

    /// <summary>The most that passes of one sender.</summary>
    public (int? Rate, int? Burst) OfOneSender => IsSourceSoft ? (TotalRate, TotalBurst / 2) : (SourceRate, SourceBurst);
}
