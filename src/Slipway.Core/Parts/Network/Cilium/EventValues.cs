using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Cilium;

/// <summary>
/// How much Cilium reports to Hubble. With the host firewall on, it would report every packet that a validator sends: 2,400 ns for each, on
/// the validator's own CPUs, and an agent that is always busy with reading them.
/// </summary>
internal static class EventValues
{
    /// <summary>Events a second on one node; measured: 860 to 1,040 ns for a sent packet, and the agent is nearly idle.</summary>
    private const int Limit = 1000;

    /// <summary>Cilium 1.16 can only switch events on and off.</summary>
    public static bool CanLimit(ReleaseVersion cilium) => cilium.IsAtLeast(1, 17);

    public static IEnumerable<ChartValue> For(ClusterSpec spec, ValueReader user)
    {
        if (!user.Flag("hostFirewall/enabled", spec.Policies.Enabled))
        {
            return [];
        }

        return CanLimit(spec.Cilium.Version)
            ?
            [
                new(
                    "bpf/events/default/rateLimit",
                    Limit,
                    "events a second on a node; without a limit, the host firewall reports every packet that a validator sends"
                ),
                new("bpf/events/default/burstLimit", Limit, "the agent needs it beside rateLimit"),
            ]
            :
            [
                new(
                    "bpf/events/trace/enabled",
                    false,
                    "with the host firewall, every packet that a validator sends would be reported, at 4 times its cost; "
                        + "Hubble still shows new connections and drops. Cilium 1.17 and later can limit events instead"
                ),
            ];
    }
}
