using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Rehearsal.Agents;

/// <summary>One process of the filter's agent on a simulated node. It knows only the file that it was started with.</summary>
/// <param name="File">Null when the container has none; empty when it has only the mount point of an earlier one.</param>
/// <param name="Config">The configuration in force.</param>
/// <param name="Finding">Why the file is not in force.</param>
internal sealed record SimulatedAgent(string? File, JsonObject Config, string? Finding, DateTimeOffset StartedAt)
{
    private readonly long _realStart = Stopwatch.GetTimestamp();

    /// <summary>Its last status stays on the node.</summary>
    public DateTimeOffset? EndedAt { get; set; }

    /// <summary>When its stake source last answered.</summary>
    public DateTimeOffset? StakeAt { get; set; }

    /// <summary>True once the stake source has listed the node.</summary>
    public bool IsInStakeTable { get; set; }

    /// <summary>The stake list that the agent was started with; null if it has none.</summary>
    public string? StakeList { get; init; }

    /// <summary>True for an agent before 0.7.0, which drops no flood without a stake table.</summary>
    public bool NeedsStakeTable { get; init; }

    public bool IsMissingFile => string.IsNullOrEmpty(File) && Finding is null;

    /// <summary>True if the agent observes although its configuration says guard or enforce.</summary>
    public bool FallsBack => NeedsStakeTable && Config["stake"] is null && (string?)Config["mode"] is "guard" or "enforce";

    /// <summary>The mode in force, as a status spells it.</summary>
    public string Mode =>
        (string?)Config["mode"] switch
        {
            "off" => "Off",
            "enforce" when !FallsBack => "Enforce",
            "guard" when !FallsBack => "Guard",
            _ => "Observe",
        };

    /// <summary>The simulated clock stops while a rehearsal is idle, so the real time that an operator waits counts too.</summary>
    public TimeSpan GetUptime(DateTimeOffset now)
    {
        var simulated = now - StartedAt;
        var real = EndedAt is null ? Stopwatch.GetElapsedTime(_realStart) : TimeSpan.Zero;
        return simulated > real ? simulated : real;
    }

    /// <summary>Decides as the agent's ConfigWatch does.</summary>
    /// <param name="former">The process before it, whose configuration replaces a bad file.</param>
    /// <param name="isOld">Up to version 0.3.1 an agent observes without a file, and takes an empty file for a bad one.</param>
    public static SimulatedAgent Start(string? file, SimulatedAgent? former, bool isOld, DateTimeOffset now) =>
        file switch
        {
            null or "" when !isOld => new(file, new() { ["mode"] = "off" }, null, now),
            null => new(file, [], null, now),
            "" => new(file, former?.Config ?? [], "the file is empty", now),
            _ when Parse(file) is { } config => new(file, config, null, now),
            _ => new(file, former?.Config ?? [], "this is not JSON", now),
        };

    private static JsonObject? Parse(string file)
    {
        try
        {
            return JsonNode.Parse(file) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
