using System.ComponentModel;
using System.Net;

namespace Slipway.Core.Evidence;

/// <summary>Commands run in a Cilium agent's container. Anyone can repeat them with kubectl exec.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class AgentQuestions
{
    public const string Container = "cilium-agent";

    /// <summary>Selects the agents' pods.</summary>
    public const string Labels = "k8s-app=cilium";

    public const int AgentMetricsPort = 9962;

    public const int HubbleMetricsPort = 9965;

    /// <summary>Metric: packets that the agent's programs let through.</summary>
    public const string Forwarded = "cilium_forward_count_total";

    /// <summary>Metric: flows that Hubble saw.</summary>
    public const string Flows = "hubble_flows_processed_total";

    /// <summary>Metric: items that the rate limits in the agent's eBPF programs dropped since the node booted, by <c>usage</c>.</summary>
    internal const string RateLimited = "cilium_bpf_ratelimit_dropped_total";

    /// <summary>Metric: events that Hubble lost since the agent started, by <c>source</c>.</summary>
    internal const string LostEvents = "hubble_lost_events_total";

    public static IReadOnlyList<string> Status { get; } = ["cilium-dbg", "status", "-o", "json"];

    /// <summary>Gets only the host endpoint, because the list of all endpoints takes about 50 KB per pod.</summary>
    public static IReadOnlyList<string> Host { get; } = ["cilium-dbg", "endpoint", "get", "-l", "reserved:host", "-o", "json"];

    internal static IReadOnlyList<string> Endpoints { get; } = ["cilium-dbg", "endpoint", "list", "-o", "json"];

    internal static IReadOnlyList<string> Policies { get; } = ["cilium-dbg", "policy", "get", "-o", "json"];

    public static IReadOnlyList<string> Health { get; } = ["cilium-health", "status", "-o", "json"];

    public static IReadOnlyList<string> Iptables { get; } = ["iptables-save"];

    public static IReadOnlyList<string> LegacyIptables { get; } = ["iptables-legacy-save"];

    public static IReadOnlyList<string> Queues { get; } = ["tc", "qdisc", "show"];

    /// <summary>Lists the last 100 flows that policies dropped or audited, oldest first.</summary>
    public static IReadOnlyList<string> Refused { get; } =
    ["hubble", "observe", "--type", "policy-verdict", "--verdict", "DROPPED", "--verdict", "AUDIT", "--last", "100", "-o", "jsonpb"];

    /// <summary>
    /// Builds the command that lists the nodes of Hubble Relay. A plaintext address has no scheme, because the hubble CLI passes every
    /// scheme except tls:// to gRPC, which rejects tcp://.
    /// </summary>
    /// <param name="hasTls">
    /// True if the relay serves TLS. Its certificate has the server name from the chart and is signed by the agent's Hubble CA.
    /// </param>
    internal static IReadOnlyList<string> RelayNodes(IPEndPoint relay, bool hasTls)
    {
        const string Authority = "/var/lib/cilium/tls/hubble/client-ca.crt";
        string[] server = hasTls
            ? [$"tls://{relay}", "--tls-ca-cert-files", Authority, "--tls-server-name", "ui.hubble-relay.cilium.io"]
            : [$"{relay}"];
        return ["hubble", "list", "nodes", "--server", .. server, "-o", "json"];
    }

    /// <summary>Lists the policy verdicts for one source address, so that a flood from other addresses cannot displace them.</summary>
    internal static IReadOnlyList<string> Verdicts(IPAddress source) =>
        ["hubble", "observe", "--type", "policy-verdict", "--from-ip", $"{source}", "--last", "20", "-o", "jsonpb"];
}
