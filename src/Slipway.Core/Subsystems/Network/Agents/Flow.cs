using System.ComponentModel;
using Slipway.Core.Probes;

namespace Slipway.Core.Flows;

/// <summary>A packet that Hubble observed, with the fields needed to diagnose a failing connection.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Flow
{
    public DateTimeOffset Time { get; init; }

    /// <summary>The node that observed the packet, without the cluster name prefix.</summary>
    public string Node { get; init; } = "";

    public FlowVerdict Verdict { get; init; }

    /// <summary>Cilium's drop reason, such as <c>POLICY_DENIED</c>; empty if there is none.</summary>
    public string Reason { get; init; } = "";

    public FlowEvent Event { get; init; }

    public bool Ingress { get; init; }

    public bool Reply { get; init; }

    public FlowPeer Source { get; init; } = new();

    public FlowPeer Destination { get; init; } = new();

    /// <summary><c>TCP</c>, <c>UDP</c>, <c>ICMPv4</c> and the like; empty when unknown.</summary>
    public string Protocol { get; init; } = "";

    public int SourcePort { get; init; }

    public int DestinationPort { get; init; }

    /// <summary>The name that a pod looked up; null for other packets.</summary>
    public string? DnsName { get; init; }

    /// <summary>True if a policy rule matched. If the packet was still denied, the rule was a deny rule.</summary>
    public bool Matched { get; init; }

    /// <summary>The policies whose deny rules matched. Cilium 1.17 and later report them.</summary>
    public IReadOnlyList<string> DeniedBy { get; init; } = [];

    public bool IsPolicy =>
        Verdict == FlowVerdict.Audit || Event is FlowEvent.PolicyVerdict or FlowEvent.Name || Reason is "POLICY_DENIED" or "POLICY_DENY";

    /// <summary>True if the packet comes from a probe pod that Slipway created to test the network policies.</summary>
    public bool IsProbe => Source.Pod?.StartsWith(ProbeMarks.Prefix, StringComparison.Ordinal) == true;

    /// <summary>
    /// True for harmless drops: IPv6 router solicitations, which Cilium drops while IPv6 is disabled, and non-IP frames from switches, such
    /// as spanning tree frames.
    /// </summary>
    public bool IsNoise => Reason == "UNSUPPORTED_L2_PROTOCOL" || (Reason == "UNSUPPORTED_L3_PROTOCOL" && (Protocol is "ICMPv6" or ""));
}

/// <summary>One end of a flow.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FlowPeer
{
    public string Address { get; init; } = "";

    public string? Namespace { get; init; }

    public string? Pod { get; init; }

    /// <summary>Cilium's reserved identity, such as <c>world</c>, <c>host</c> or <c>remote-node</c>; null for a pod.</summary>
    public string? Entity { get; init; }

    /// <summary>The DNS names that pods resolved to this address.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum FlowVerdict
{
    /// <summary>A verdict that this version does not know.</summary>
    Other,
    Forwarded,
    Dropped,

    /// <summary>Forwarded only because of audit mode; an enforced policy would have dropped the packet.</summary>
    Audit,
}

/// <summary>
/// The event that made Hubble report a packet. A denied packet is often reported twice: as a policy verdict and as a drop.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum FlowEvent
{
    Other,
    Drop,
    PolicyVerdict,

    /// <summary>An event from the DNS proxy.</summary>
    Name,
}
