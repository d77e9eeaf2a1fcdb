using System.Text.Json.Nodes;
using Slipway.Core.Filter;
using Slipway.Rehearsal.Agents;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Resources;

namespace Slipway.Rehearsal.Files;

/// <summary>
/// Simulates the files that the XDP agent writes on a node whose image has the extension, unless a real agent runs there. They report
/// synthetic traffic of 1,000 packets per second since boot. Once the stake table lists the node, 1% comes from an unknown sender and
/// exceeds a rate limit. The node loses no packets, so guard mode never starts dropping.
/// </summary>
internal static class FilterFiles
{
    /// <summary>Version of the extension and its agent.</summary>
    public static string FindVersion(RehearsedNode node) => node.Booted.Filter?.ToString()[1..] ?? FilterExtension.Version;

    public static void Add(RehearsedNode node, IDictionary<string, string> files)
    {
        if (node.Simulation.Agents is not null || node.FilterAgent is not { } agent || node.Has(Misconfiguration.NoExtension))
        {
            return;
        }

        var now = agent.EndedAt ?? node.Simulation.Clock.GetUtcNow();
        if (agent.StakeSource is { } source && Answers(node, source))
        {
            agent.StakeAt = now;
            agent.IsInStakeTable |= ListsNode(node, agent, source);
        }

        files[FilterExtension.StatusFile] = Status(node, now, agent).ToJsonString() + "\n";
        files[PortLimits.File] = Tables(node, now, agent).ToJsonString() + "\n";
    }

    /// <summary>
    /// True if the agent's source of stake data responds. A static list or a remote RPC always responds; an RPC on loopback responds only
    /// while the node's validator runs.
    /// </summary>
    private static bool Answers(RehearsedNode node, JsonNode source) =>
        !Uri.TryCreate((string?)source["rpc"], UriKind.Absolute, out var rpc) || !rpc.IsLoopback || node.HasValidator;

    /// <summary>
    /// True if the stake source lists the node. An RPC learns of nodes only through gossip, which requires a running validator.
    /// </summary>
    private static bool ListsNode(RehearsedNode node, SimulatedAgent agent, JsonNode source) =>
        source["rpc"] is null
            ? KubeletAddress
                .ListAddresses(node)
                .Any(address => agent.StakeList?.Contains($"\"{address}\"", StringComparison.Ordinal) == true)
            : node.HasValidator;

    private static JsonObject Status(RehearsedNode node, DateTimeOffset now, SimulatedAgent agent)
    {
        var seconds = (long)Math.Max((now - node.BootedAt).TotalSeconds, 0);
        var status = new JsonObject
        {
            ["schema"] = 1,
            ["version"] = FindVersion(node),
            ["writtenAt"] = now + node.ClockError,
            ["startedAt"] = agent.StartedAt + node.ClockError,
            ["everySeconds"] = 5,
            ["mode"] = agent.Mode,
            ["guard"] = agent.Mode == "Guard" ? new JsonObject { ["armed"] = false } : null,
            ["observation"] = agent.Mode == "Off" ? null : Observation(node, now, agent),
            ["heartbeatStale"] = false,
            ["config"] = new JsonObject
            {
                ["path"] = FilterExtension.ConfigFile,
                ["generation"] = 1,
                ["missing"] = agent.IsMissingFile,
                ["loadedAt"] = agent.StartedAt + node.ClockError,
                ["findings"] = agent.Finding is { } finding ? new JsonArray($"{FilterExtension.ConfigFile}:1:1: {finding}") : [],
            },
            ["interfaces"] =
                agent.Mode == "Off" && !node.HasOldFilterAgent ? [] : new JsonArray([.. Interfaces(node, agent.Config, seconds)]),
            ["counters"] = Counters(seconds, agent),
            ["stake"] = agent.ReportsStake ? Stake(seconds, now - agent.StakeAt, agent.IsInStakeTable) : null,
            ["tables"] = new JsonObject
            {
                ["peers"] = 1,
                ["overflow"] = 0,
                ["prefixes"] = 0,
                ["capacity"] = 65536,
                ["generation"] = 1,
            },
        };
        if (!agent.NeedsStakeTable)
        {
            status["limitsWithoutStake"] = true;
        }

        if (agent.FallsBack)
        {
            status["problems"] = new JsonArray($"mode is observe, not {agent.Config["mode"]}: the configuration names no stake source");
        }

        return status;
    }

    /// <summary>Lists the NICs that the configuration names directly or through their bond, or all NICs if it names none.</summary>
    private static IEnumerable<JsonObject> Interfaces(RehearsedNode node, JsonObject config, long seconds)
    {
        var named = (config["interfaces"] as JsonArray ?? []).OfType<JsonObject>().ToList();
        foreach (var (index, link) in node.Info.Hardware.Links.Index())
        {
            var names = NodeLinks.Bonds(node).Where(bond => bond.Members.Contains(link.Name)).Select(bond => bond.Name).Append(link.Name);
            var entry = named.Find(one => names.Contains((string?)one["name"]) || (string?)one["mac"] == link.Mac);
            if (entry is null && named.Count > 0)
            {
                continue;
            }

            var slot = (string?)entry?["slot"] ?? "own";
            var (attach, owner, why) = Attachment(slot, node.Has(Misconfiguration.XdpSlotTaken) ? "another program" : "");
            if (attach == "driver-frags" && node.FindXdpRefusal(link) is { } refusal)
            {
                attach = "tcx";
                owner = "";
                why = refusal;
            }

            yield return new JsonObject
            {
                ["name"] = link.Name,
                ["index"] = index + 2,
                ["mac"] = link.Mac,
                ["driver"] = link.Driver,
                ["mtu"] = NodeLinks.Mtu(node, link.Name),
                ["up"] = true,
                ["slot"] = slot,
                ["attach"] = attach,
                ["owner"] = owner,
                ["why"] = why,
                ["rxPackets"] = seconds * 1000,
                ["rxBytes"] = seconds * 1_200_000,
                ["txPackets"] = seconds * 500,
                ["txBytes"] = seconds * 600_000,
                ["rxErrors"] = 0,
                ["txErrors"] = 0,
                ["rxBitsPerSecond"] = 9_600_000,
                ["txBitsPerSecond"] = 4_800_000,
            };
        }
    }

    /// <summary>
    /// Chooses how the filter attaches to a NIC (XDP, tcx or after another program), as the agent's AttachPlanner and LinkChainer do.
    /// Rehearsed validators never load an XDP program.
    /// </summary>
    private static (string Attach, string Owner, string Why) Attachment(string slot, string owner) =>
        (slot, owner) switch
        {
            ("off", _) => ("none", owner, "the configuration says off"),
            ("tcx", _) => ("tcx", owner, "the configuration says tcx"),
            ("follow", "") => ("tcx", owner, "the XDP slot is free, and is left for its later owner"),
            ("follow", _) => ("follow", owner, ""),
            (_, "") => ("driver-frags", "slipway", "a rehearsed NIC takes any program"),
            _ => ("tcx", owner, "another program holds the XDP hook"),
        };

    private static JsonArray Counters(long seconds, SimulatedAgent agent)
    {
        var staked = Counter("Staked", "Pass", "Accepted", seconds * 990);
        return agent switch
        {
            { Mode: "Off" } => [],
            { IsInStakeTable: false } => new(Counter("Unknown", "Pass", "Accepted", seconds * 1000)),
            { Mode: not "Enforce" } => new(staked, Counter("Unknown", "WouldDrop", "SourceLimit", seconds * 10)),
            _ when agent.Config["quarantine"] is null => new(staked, Counter("Unknown", "Drop", "SourceLimit", seconds * 10)),
            _ => new(staked, Counter("Unknown", "Quarantine", "QuarantineSource", seconds * 10)),
        };
    }

    /// <summary>
    /// Builds the statistics of the current observation period, which begins when the agent starts. A new config restarts the agent.
    /// </summary>
    private static JsonObject Observation(RehearsedNode node, DateTimeOffset now, SimulatedAgent agent)
    {
        var seconds = (long)agent.GetUptime(now).TotalSeconds;
        var samples = agent.IsInStakeTable ? 1 + (seconds * 10 / 64) : 0;
        var sender = new JsonObject
        {
            ["address"] = "203.0.113.7",
            ["class"] = "Unknown",
            ["role"] = "Gossip",
            ["reason"] = "SourceLimit",
            ["samples"] = samples,
        };
        return new JsonObject
        {
            ["since"] = agent.StartedAt + node.ClockError,
            ["seconds"] = seconds,
            ["secondsWithStake"] = agent.IsInStakeTable ? seconds : 0,
            ["lost"] = new JsonObject(),
            ["counters"] = Counters(seconds, agent),
            ["samples"] = samples,
            ["senders"] = samples == 0 ? [] : new JsonArray(sender),
        };
    }

    /// <param name="silence">The time since the stake source last responded; null if it never has.</param>
    private static JsonObject Stake(long seconds, TimeSpan? silence, bool hasNode) =>
        new()
        {
            ["source"] = "rehearsed",
            ["ageSeconds"] = silence?.TotalSeconds + (seconds % 60),
            ["staked"] = silence is null ? 0 : 1,
            ["known"] = 0,
            ["hasNode"] = hasNode,
            ["stale"] = silence switch
            {
                null => "there is no stake table yet",
                { Ticks: > 0 } => "the node's validator does not answer",
                _ when !hasNode => "this node is not in the stake table",
                _ => null,
            },
            ["shredVersion"] = 0,
            ["refreshes"] = silence is null ? 0 : 1 + (seconds / 60),
            ["failures"] = silence == TimeSpan.Zero ? 0 : 1,
            ["lastError"] = silence == TimeSpan.Zero ? null : "Connection refused",
        };

    private static JsonObject Counter(string group, string verdict, string reason, long packets) =>
        new()
        {
            ["role"] = "Gossip",
            ["group"] = group,
            ["verdict"] = verdict,
            ["reason"] = reason,
            ["packets"] = packets,
            ["bytes"] = packets * 1200,
        };

    private static JsonObject Tables(RehearsedNode node, DateTimeOffset now, SimulatedAgent agent) =>
        new()
        {
            ["schema"] = 1,
            ["writtenAt"] = now + node.ClockError,
            ["mode"] = agent.Mode,
            ["ownAddresses"] = new JsonArray(JsonValue.Create(node.Info.Address.ToString())),
            ["ports"] = new JsonArray(
                new JsonObject
                {
                    ["protocol"] = "udp",
                    ["first"] = 8001,
                    ["last"] = 8001,
                    ["role"] = "Gossip",
                }
            ),
            ["peers"] = new JsonArray([
                .. Peers(agent.Config, "operators", "Operator"),
                .. Peers(agent.Config, "clusterNodes", "Node"),
                .. Peers(agent.Config, "banned", "Banned"),
                .. Peers(agent.Config, "known", "Known"),
                .. agent.StakeAt is null ? [] : new[] { StakedPeer() },
            ]),
        };

    private static JsonObject StakedPeer() =>
        new()
        {
            ["network"] = "192.0.2.1/32",
            ["class"] = "Staked",
            ["weight"] = 3,
            ["lamports"] = 62_500_000_000_000,
        };

    private static IEnumerable<JsonObject> Peers(JsonObject config, string list, string peerClass) =>
        (config[list] as JsonArray ?? []).Select(network => new JsonObject
        {
            ["network"] = network!.GetValue<string>(),
            ["class"] = peerClass,
        });
}
