using Slipway.Cli.Output;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Cli.Filter;

/// <summary>Finds reasons why enabling drops would be unsafe, and gaps in the observation.</summary>
internal static class DropSafetyRules
{
    /// <summary>
    /// Drops of up to one packet in this many count as noise, because validator addresses can be spoofed and some nodes are misconfigured.
    /// </summary>
    private const ulong Noise = 1000;

    private const string Status = "'slipway xdp status' shows the details";

    public static IEnumerable<ArmingFinding> Check(ArmingReport report, NodeFilterReport filter, TimeSpan minObserved) =>
        [
            .. filter.Problems.Select(problem => Unknown(problem, Status)),
            .. filter.Status is { } status ? CheckCoverage(report, filter, status, minObserved) : [],
            .. CheckTables(report, filter),
            .. report.Drops.Select(drop => CheckDrop(report, filter.Tables, drop)).OfType<ArmingFinding>(),
        ];

    private static IEnumerable<ArmingFinding> CheckCoverage(
        ArmingReport report,
        NodeFilterReport filter,
        AgentStatus status,
        TimeSpan minObserved
    )
    {
        if (status.Mode == FilterMode.Off)
        {
            yield return Unknown("the XDP filter is off and counts nothing", "run 'slipway xdp mode observe'");
            yield break;
        }

        if (report.Since is null)
        {
            yield return Unknown("the agent is too old to record what it observes", $"{filter.Upgrade}");
            yield break;
        }

        var wanted = status.Interfaces.Where(nic => nic.Slot != "off").ToList();
        if (wanted.Count == 0 || wanted.Exists(nic => nic.Attach == "none"))
        {
            yield return Unknown("the XDP filter is not attached to every interface, so it misses traffic", Status);
        }

        if (filter.Protection.NeedsUpgrade)
        {
            yield return Unknown(filter.Protection.Cause!, filter.Protection.Fix ?? Status);
            yield break;
        }

        // Unknown senders get lower rate limits when there is a stake table. If there is one, count only the time observed with the table,
        // because the lower limits were not tested before.
        var hasTable = status.Stake is { Stale: null };
        var seen = TimeSpan.FromSeconds(Math.Max(hasTable ? report.SecondsWithStake : report.ObservedSeconds, 0));
        if (seen < minObserved)
        {
            yield return Unknown(
                $"observed for only {Durations.Format(seen)}{(hasTable ? " with a fresh stake table" : "")}",
                $"check again in {Durations.Format(minObserved - seen)}, or lower --min-observed"
            );
        }

        if (status.Stake?.Stale is { } gap)
        {
            yield return new ArmingFinding(
                status.LimitsWithoutStake ? ArmingDecision.Safe : ArmingDecision.Unknown,
                $"staked senders have no priority: {gap}",
                "check that the validator runs, and that xdp.stake points to its Solana cluster; if you use a stake list, update it"
            );
        }

        if (!report.Traffic.Any(row => row.Group == (hasTable ? PeerGroup.Staked : PeerGroup.Unknown)))
        {
            yield return Unknown(
                $"no packet from {(hasTable ? "a staked" : "an unknown")} sender arrived at a guarded port",
                "check that the validator runs, with its ports in policies.gossip"
            );
        }
    }

    private static IEnumerable<ArmingFinding> CheckTables(ArmingReport report, NodeFilterReport filter)
    {
        if (report.Since is null)
        {
            yield break;
        }

        if (filter.Tables is not { } tables)
        {
            yield return Unknown($"{FilterReader.TablesFile} cannot be read", Status);
            yield break;
        }

        // Find senders that were rate limited as unknown but have since appeared in the stake table. They are legitimate nodes that had
        // just joined.
        var nodes = tables
            .Peers.Where(peer => peer.Class is PeerClass.Known or PeerClass.Staked)
            .Select(peer => peer.Network)
            .ToHashSet(StringComparer.Ordinal);
        var newcomers = report.Senders.Where(sender =>
            sender.Class == PeerClass.Unknown
            && IsOverSourceLimit(sender.Reason)
            && (nodes.Contains($"{sender.Address}/32") || nodes.Contains($"{sender.Address}/128"))
        );
        foreach (var role in newcomers.GroupBy(sender => sender.Role))
        {
            var name = Choice.Format(role.Key);
            yield return new ArmingFinding(
                ArmingDecision.Unsafe,
                $"{role.First().Address} is a node of the Solana cluster, and exceeded the rate limit for {name} "
                    + "while it was still an unknown sender",
                DescribeRaise(tables, role.Key, PeerGroup.Unknown, Reason.SourceLimit)
            );
        }
    }

    /// <summary>Evaluates one kind of drop. Returns null for packets that the filter is meant to drop.</summary>
    private static ArmingFinding? CheckDrop(ArmingReport report, AgentTables? tables, DropRow drop)
    {
        var all = report.Traffic.First(row => row.Role == drop.Role && row.Group == drop.Group).Packets;
        var isNoise = drop.Packets <= all / Noise;
        var isSourceLimit = IsOverSourceLimit(drop.Reason);
        var isLimit = isSourceLimit || drop.Reason is Reason.ClassLimit or Reason.QuarantineClass;
        var sender = report.Senders.FirstOrDefault(sender =>
            sender.Role == drop.Role && sender.Reason == drop.Reason && Choice.Format(sender.Class) == Choice.Format(drop.Group)
        );
        var packets = $"{drop.Packets:N0} of {all:N0} {Choice.Format(drop.Role)} packets from {Choice.Format(drop.Group)} senders";
        var example = sender is null ? "" : $", such as {sender.Address},";
        var raise = DescribeRaise(tables, drop.Role, drop.Group, drop.Reason);
        return drop.Group switch
        {
            // Even a single rate-limited packet from a staked validator is unsafe.
            PeerGroup.Staked or PeerGroup.Known when isLimit => new ArmingFinding(
                isNoise && drop.Group == PeerGroup.Known ? ArmingDecision.Safe : ArmingDecision.Unsafe,
                $"{packets}{example} exceeded a rate limit",
                $"{raise}, unless a flood spoofed their addresses"
            ),
            PeerGroup.Staked or PeerGroup.Known when !isNoise => new ArmingFinding(
                ArmingDecision.Unsafe,
                $"{packets}{example} broke the rule {Choice.Format(drop.Reason)}",
                "capture one with 'talosctl pcap' and pass it to 'slipway xdp explain'; a newer client may need a newer XDP filter"
            ),
            PeerGroup.Unknown when isSourceLimit && !isNoise && MayCarryFeeds(drop.Role) => new ArmingFinding(
                ArmingDecision.Unsafe,
                $"{packets}{example} exceeded the per-sender rate limit; they may come from a legitimate feed or a new node",
                $"add legitimate senders to xdp.known and all others to policies.denyCIDRs, or {raise}"
            ),
            PeerGroup.Unknown when isLimit && !isSourceLimit && !isNoise => new ArmingFinding(
                ArmingDecision.Safe,
                $"{packets} exceeded their shared rate limit, which legitimate unknown senders share with floods",
                $"if there was no flood, {raise}"
            ),
            _ => null,
        };
    }

    private static bool IsOverSourceLimit(Reason reason) => reason is Reason.SourceLimit or Reason.QuarantineSource;

    /// <summary>
    /// Whether one unknown sender may legitimately send at a high rate to ports of this role. On gossip, TPU and RPC ports the validator
    /// itself limits each unknown sender, and Solana never fragments packets.
    /// </summary>
    private static bool MayCarryFeeds(PortRole role) =>
        role is not (PortRole.Gossip or PortRole.Tpu or PortRole.TpuQuic or PortRole.Rpc or PortRole.Fragment);

    /// <summary>
    /// Suggests the limit to raise. Includes the current rate, because a configured value replaces the default even if it is lower.
    /// </summary>
    private static string DescribeRaise(AgentTables? tables, PortRole role, PeerGroup group, Reason reason)
    {
        var limit = tables?.Limits.FirstOrDefault(limit => limit.Role == role && limit.Group == group);
        var key = (IsOverSourceLimit(reason), limit) switch
        {
            // Suggest raising 'total'. The default per-sender limit may be exceeded while the total has room, but a 'source' limit in the
            // spec is strict and would allow less traffic.
            (true, { IsSourceSoft: true }) => Describe("total", limit.TotalRate),
            (true, _) => Describe("source", limit?.SourceRate),
            // The XDP program counts drops by the 'newcomers' and 'total' limits under one reason, so suggest both.
            (_, { NewcomerRate: { } newcomers }) => $"{Describe("newcomers", newcomers)} or {Describe(".total", limit.TotalRate)}",
            _ => Describe("total", limit?.TotalRate),
        };
        return $"raise xdp.limits.roles.{Choice.Format(role)}.{Choice.Format(group)}.{key}";

        static string Describe(string key, int? rate) => rate is null ? key : $"{key} (now {rate:N0} per second)";
    }

    private static ArmingFinding Unknown(string message, string fix) => new(ArmingDecision.Unknown, message, fix);
}
