namespace Slipway.Core.Flows;

/// <summary>Says why a packet was refused, or would have been.</summary>
internal static class RefusalReason
{
    public static string Explain(Flow flow) =>
        flow switch
        {
            { DnsName: { } name } => $"no policy allows the name {name}",
            { DeniedBy: [var policy, ..] } => $"denied by policy {policy}",
            { Reason: "POLICY_DENY" } or { Verdict: FlowVerdict.Audit, Matched: true } => "a deny rule matches",
            { Reason: "POLICY_DENIED" } or { Verdict: FlowVerdict.Audit } => "no policy allows it",
            { Reason: "CT_MAP_INSERTION_FAILED" } => "the table of connections is full",
            { Reason: "FIB_LOOKUP_FAILED" } => "no route, or larger than the MTU",
            { Reason: "SERVICE_BACKEND_NOT_FOUND" } => "the service has no ready pod",
            { Reason: "STALE_OR_UNROUTABLE_IP" } => "the pod is gone, or its node unreachable",
            { Reason: "INVALID_SOURCE_IP" } => "the pod used an address that is not its own",
            { Reason: "UNSUPPORTED_L3_PROTOCOL" } => "not IPv4, and IPv6 is off",
            { Reason: "" or "DROP_REASON_UNKNOWN" } => "Cilium gives no reason",
            // Cilium's own word can be searched for.
            _ => flow.Reason,
        };
}
