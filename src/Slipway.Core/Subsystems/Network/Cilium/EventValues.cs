using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>
/// The helm values that limit the events that Cilium sends to Hubble. With the host firewall on, Cilium would report every packet that a
/// validator sends. That costs 2,400 ns per packet on the validator's CPUs and keeps the agent constantly busy.
/// </summary>
internal static class EventValues
{
    public const string Traces = "bpf/events/trace/enabled";

    public const string TracesKey = "cilium.values.bpf.events.trace.enabled";

    private const string RateLimit = "bpf/events/default/rateLimit";

    /// <summary>The rate limit in events per second per node. Measured: at this rate, the agent is nearly idle during a flood.</summary>
    private const int Limit = 1000;

    /// <summary>True if this Cilium version can rate-limit events. Cilium 1.16 can only turn them on and off.</summary>
    public static bool CanLimit(ReleaseVersion cilium) => cilium.IsAtLeast(1, 17);

    public static IEnumerable<ChartValue> For(ClusterSpec spec, ValueReader user)
    {
        if (!user.Flag("hostFirewall/enabled", spec.Policies.Enabled))
        {
            yield break;
        }

        // Traces and policy verdicts share one token bucket (Cilium: bpf/lib/trace.h and policy_log.h).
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

    /// <summary>True if the release has the rate limit but still has traces on, as earlier Slipway releases installed it.</summary>
    public static bool StillTraces(JsonObject running, JsonObject wanted)
    {
        var values = new ValueReader(running);
        return values.Node(RateLimit) is not null && values.Node(Traces) is null && !new ValueReader(wanted).Flag(Traces, true);
    }
}
