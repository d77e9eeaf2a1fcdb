using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>
/// How much Cilium reports to Hubble. With the host firewall on, it would report every packet that a validator sends: 2,400 ns for each, on
/// the validator's own CPUs, and an agent that is always busy with reading them.
/// </summary>
internal static class EventValues
{
    public const string Traces = "bpf/events/trace/enabled";

    public const string TracesKey = "cilium.values.bpf.events.trace.enabled";

    private const string RateLimit = "bpf/events/default/rateLimit";

    /// <summary>Events a second on one node; measured: the agent is nearly idle in a flood.</summary>
    private const int Limit = 1000;

    /// <summary>Cilium 1.16 can only switch events on and off.</summary>
    public static bool CanLimit(ReleaseVersion cilium) => cilium.IsAtLeast(1, 17);

    public static IEnumerable<ChartValue> For(ClusterSpec spec, ValueReader user)
    {
        if (!user.Flag("hostFirewall/enabled", spec.Policies.Enabled))
        {
            yield break;
        }

        // Traces and verdicts take from one bucket (Cilium: bpf/lib/trace.h and policy_log.h).
        yield return new(
            Traces,
            false,
            "with the host firewall, every packet that a validator sends would be reported, at 4 times its cost, and crowd out "
                + "the verdicts of policies; Hubble still shows new connections that policies evaluate, and drops"
        );
        if (CanLimit(spec.Cilium.Version))
        {
            yield return new(RateLimit, Limit, "events per second on a node; without a rate limit, a small flood keeps the agent busy");
            yield return new("bpf/events/default/burstLimit", Limit, "the agent needs it together with rateLimit");
        }
    }

    /// <summary>True for a release from before Slipway turned traces off beside the limit.</summary>
    public static bool StillTraces(JsonObject running, JsonObject wanted)
    {
        var values = new ValueReader(running);
        return values.Node(RateLimit) is not null && values.Node(Traces) is null && !new ValueReader(wanted).Flag(Traces, true);
    }
}
