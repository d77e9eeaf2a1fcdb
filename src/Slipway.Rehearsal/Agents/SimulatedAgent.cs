using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Rehearsal.Agents;

/// <summary>One process of the XDP agent on a simulated node. It uses only the config file that it was started with.</summary>
/// <param name="File">
/// The config file's content. Null if the container has no file; empty if only the mount point of an earlier file remains.
/// </param>
/// <param name="Config">The active configuration.</param>
/// <param name="Finding">Why the file was rejected; null if it was not.</param>
internal sealed record SimulatedAgent(string? File, JsonObject Config, string? Finding, DateTimeOffset StartedAt)
{
    private readonly long _realStart = Stopwatch.GetTimestamp();

    /// <summary>When the process exited. Its last status stays on the node.</summary>
    public DateTimeOffset? EndedAt { get; set; }

    /// <summary>When the agent's source of stake data last responded.</summary>
    public DateTimeOffset? StakeAt { get; set; }

    /// <summary>True once the stake source has listed the node.</summary>
    public bool IsInStakeTable { get; set; }

    /// <summary>The stake list that the agent was started with; null if it has none.</summary>
    public string? StakeList { get; init; }

    /// <summary>True for an agent older than 0.7.0, which needs a stake table to drop flood traffic.</summary>
    public bool NeedsStakeTable { get; init; }

    /// <summary>True for an agent older than 0.8.0, which asks the node's validator only if its configuration says so.</summary>
    public bool NeedsStakeKey { get; init; }

    /// <summary>The source of stake data; null if there is none.</summary>
    public JsonNode? StakeSource =>
        Config["stake"] ?? (NeedsStakeKey || Mode == "Off" ? null : new JsonObject { ["rpc"] = "http://127.0.0.1:8899" });

    /// <summary>False if the agent has neither a configured source nor ever heard from a validator.</summary>
    public bool ReportsStake => Config["stake"] is not null || StakeAt is not null;

    public bool IsMissingFile => string.IsNullOrEmpty(File) && Finding is null;

    /// <summary>
    /// True if the agent falls back from guard or enforce mode to observe mode, because it needs a stake table and has none configured.
    /// </summary>
    public bool FallsBack => NeedsStakeTable && Config["stake"] is null && (string?)Config["mode"] is "guard" or "enforce";

    /// <summary>The effective mode, spelled as in the agent's status.</summary>
    public string Mode =>
        (string?)Config["mode"] switch
        {
            "off" => "Off",
            "enforce" when !FallsBack => "Enforce",
            "guard" when !FallsBack => "Guard",
            _ => "Observe",
        };

    /// <summary>
    /// Returns the longer of the simulated and the real uptime. The simulated clock stops while a rehearsal is idle, so the real time that
    /// an operator waits must count too.
    /// </summary>
    public TimeSpan GetUptime(DateTimeOffset now)
    {
        var simulated = now - StartedAt;
        var real = EndedAt is null ? Stopwatch.GetElapsedTime(_realStart) : TimeSpan.Zero;
        return simulated > real ? simulated : real;
    }

    /// <summary>Starts a process and chooses its configuration as the agent's ConfigWatch does.</summary>
    /// <param name="former">The previous process, whose configuration is kept if the file is invalid.</param>
    /// <param name="isOld">
    /// True for agent 0.3.1 or earlier, which runs in observe mode without a file and treats an empty file as invalid.
    /// </param>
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
