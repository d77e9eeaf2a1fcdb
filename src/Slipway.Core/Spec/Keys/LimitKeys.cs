using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using YamlDotNet.RepresentationModel;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

/// <summary>The keys below xdp.limits. They are those of the agent's own configuration.</summary>
internal static class LimitKeys
{
    /// <summary>What a bucket of the filter holds. It is refilled 250 times a second.</summary>
    private const int HighestBurst = 1_000_000;

    private const int HighestRate = 250 * HighestBurst;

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
                $"Limits for the ports of one role: {string.Join(", ", Roles)}.",
                (limits, roles) => limits with { Roles = roles }
            );

    private static Mapping<LimitsSpec> Groups() =>
        new Mapping<LimitsSpec>()
            .Key("unknown", Strangers(), "Strangers.", (limits, group) => limits with { Unknown = group })
            .Key("known", Group(), "Nodes in gossip without stake, and xdp.known.", (limits, group) => limits with { Known = group })
            .Key("staked", Group(), "Validators with stake.", (limits, group) => limits with { Staked = group });

    private static Mapping<GroupLimitsSpec> Strangers() =>
        Group().Key("newcomers", Rate(), "For all that were not heard before, together.", (group, rate) => group with { Newcomers = rate });

    private static Mapping<GroupLimitsSpec> Group() =>
        new Mapping<GroupLimitsSpec>()
            .Key(
                "source",
                Rate(),
                "A cap for each sender, which holds also while others send nothing: {packetsPerSecond: 5000, burst: 10000}, or none.",
                (group, rate) => group with { Source = rate }
            )
            .Key("total", Rate(), "The pool of all of them together, in the same form. Peers have reserves beside it.", (group, rate) =>
                group with
                {
                    Total = rate,
                }
            );

    private static SimpleType<RateSpec> Rate()
    {
        var bucket = new Mapping<RateSpec>()
            .Required("packetsPerSecond", Integer(1, HighestRate), "Sustained rate.", (rate, count) =>
                rate with
                {
                    PacketsPerSecond = count,
                }
            )
            .Key("burst", Integer(1, HighestBurst), "Packets that may come at once; by default those of one second.", (rate, count) =>
                rate with
                {
                    Burst = count,
                }
            );
        var none = new TextFormat("a limit", "a mapping such as {packetsPerSecond: 5000}, or none", "^none$", "none")
        {
            Hint = text =>
                Misspellings.FindNumber(text) is > 0 and var rate ? $"write {{packetsPerSecond: {rate}}}"
                : text.ToLowerInvariant() is "none" or "off" or "false" or "unlimited" or "0" or "-1" ? "for no limit, write none"
                : null,
        };
        return new SimpleType<RateSpec>(
            new EitherShape(new TextShape(none, AnyScalar: true), bucket.Shape),
            value => value.Node is YamlMappingNode ? bucket.Read(value) : new RateSpec(),
            _ => null
        );
    }
}
