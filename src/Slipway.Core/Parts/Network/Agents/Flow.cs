using System.ComponentModel;
using Slipway.Core.Probes;

namespace Slipway.Core.Flows;

/// <summary>A packet that Hubble saw, as far as somebody needs it who asks why a connection fails.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Flow
{
    public DateTimeOffset Time { get; init; }

    /// <summary>Name of the node that saw it, without the cluster's name.</summary>
    public string Node { get; init; } = "";

    public FlowVerdict Verdict { get; init; }

    /// <summary>Cilium's word, such as <c>POLICY_DENIED</c>; empty when it gives none.</summary>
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

    /// <summary>A rule of a policy matched. A packet that is refused all the same met a deny rule.</summary>
    public bool Matched { get; init; }

    /// <summary>The policies whose deny rules matched; Cilium names them from 1.17 on.</summary>
    public IReadOnlyList<string> DeniedBy { get; init; } = [];

    public bool IsPolicy =>
        Verdict == FlowVerdict.Audit || Event is FlowEvent.PolicyVerdict or FlowEvent.Name || Reason is "POLICY_DENIED" or "POLICY_DENY";

    /// <summary>Sent by a pod that Slipway placed to try what policies refuse.</summary>
    public bool IsProbe => Source.Pod?.StartsWith(ProbeMarks.Prefix, StringComparison.Ordinal) == true;

    /// <summary>
    /// Packets that nobody misses. IPv6 looks for a router on every link, and Cilium refuses it while its IPv6 is off. Switches send frames
    /// that are no IP at all, such as spanning tree's.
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

    /// <summary>DNS names by which pods know the address.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum FlowVerdict
{
    /// <summary>A verdict that this version does not know.</summary>
    Other,
    Forwarded,
    Dropped,

    /// <summary>Forwarded, because policies only count: it would have been dropped.</summary>
    Audit,
}

/// <summary>
/// The event that made Hubble report a packet. A refused packet is often reported twice: by the policy's verdict and as a drop.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum FlowEvent
{
    Other,
    Drop,
    PolicyVerdict,

    /// <summary>By the DNS proxy.</summary>
    Name,
}
