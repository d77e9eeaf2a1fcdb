using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using YamlDotNet.RepresentationModel;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

/// <summary>The keys under xdp.limits, which match those in the XDP agent's configuration.</summary>
internal static class LimitKeys
{
    /// <summary>
    /// The maximum burst, which is the capacity of one of the filter's token buckets. A bucket is refilled 250 times per second, so this
    /// also limits the rate.
    /// </summary>
    private const int HighestBurst = 1_000_000;

    private const int HighestRate = 250 * HighestBurst;

    private const string SourceLimit =
        "Rate limit for each sender, such as {packetsPerSecond: 5000, burst: 10000}, or none for no limit. The burst is the number of "
        + "packets that may arrive at once. It defaults to one second's worth, but at most 1,000,000.";

    private const string SoftByDefault =
        "By default, an unknown sender may exceed its own rate limit while the pool (total) has spare capacity. If you set this key, the "
        + "rate limit always applies.";

    /// <summary>The roles of ports, as the agent names them.</summary>
    public static IReadOnlyList<string> Roles { get; } =
    ["gossip", "tvu", "tpu", "tpu-quic", "vote", "repair", "serve-repair", "rpc", "quic", "guarded", "fragment"];

    public static Mapping<LimitsSpec> All { get; } =
        Groups()
            .Key(
                "roles",
                Map(
                    new TextFormat("a role", $"one of {string.Join(", ", Roles)}", $"^({string.Join('|', Roles)})$", "serve-repair")
                    {
                        Hint = text => DidYouMean.Hint(text, Roles),
                    },
                    Groups()
                ),
                $"Rate limits that apply only to the ports of one role: {string.Join(", ", Roles)}.",
                (limits, roles) => limits with { Roles = roles }
            );

    private static Mapping<LimitsSpec> Groups() =>
        new Mapping<LimitsSpec>()
            .Key(
                "unknown",
                Strangers(),
                "Rate limits for unknown senders, which have no stake and are listed neither in gossip nor in the spec.",
                (limits, group) => limits with { Unknown = group }
            )
            .Key(
                "known",
                Group(SourceLimit),
                "Rate limits for known senders, such as unstaked nodes in gossip and the networks in xdp.known.",
                (limits, group) => limits with { Known = group }
            )
            .Key("staked", Group(SourceLimit), "Rate limits for staked validators.", (limits, group) => limits with { Staked = group });

    private static Mapping<GroupLimitsSpec> Strangers() =>
        Group($"{SourceLimit} {SoftByDefault}")
            .Key("newcomers", Rate(), "Rate limit shared by all unknown senders that the filter has not seen before.", (group, rate) =>
                group with
                {
                    Newcomers = rate,
                }
            );

    private static Mapping<GroupLimitsSpec> Group(string sourceDescription) =>
        new Mapping<GroupLimitsSpec>()
            .Key("source", Rate(), sourceDescription, (group, rate) => group with { Source = rate })
            .Key(
                "total",
                Rate(),
                "Rate limit that all senders of this class share on the ports of one role, called the pool. It has the same form as "
                    + "source. Each staked or known sender also has a reserved rate in addition to the pool.",
                (group, rate) => group with { Total = rate }
            );

    private static SimpleType<RateSpec> Rate()
    {
        var bucket = new Mapping<RateSpec>()
            .Required("packetsPerSecond", Integer(1, HighestRate), "Sustained rate, in packets per second.", (rate, count) =>
                rate with
                {
                    PacketsPerSecond = count,
                }
            )
            .Key(
                "burst",
                Integer(1, HighestBurst),
                "Number of packets that may arrive at once. The default is one second's worth, but at most 1,000,000.",
                (rate, count) => rate with { Burst = count }
            );
        var none = new TextFormat("a rate limit", "a mapping such as {packetsPerSecond: 5000}, or none", "^none$", "none")
        {
            Hint = text =>
                LenientValueParser.FindNumber(text) is > 0 and var rate ? $"write {{packetsPerSecond: {rate}}}"
                : text.ToLowerInvariant() is "none" or "off" or "false" or "unlimited" or "0" or "-1"
                    ? "to remove the rate limit, write none"
                : null,
        };
        return new SimpleType<RateSpec>(
            new EitherShape(new TextShape(none, AnyScalar: true), bucket.Shape),
            value => value.Node is YamlMappingNode ? bucket.Read(value) : new RateSpec(),
            _ => null
        );
    }
}
