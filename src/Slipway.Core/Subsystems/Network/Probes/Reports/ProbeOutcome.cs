using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Probes.Reports;

/// <summary>The result of a probe.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ProbeOutcome
{
    /// <summary>Connected, resolved, or echoed.</summary>
    [JsonStringEnumMemberName("answered")]
    Answered,

    /// <summary>The peer refused: a TCP reset, an ICMP "port unreachable", or the DNS code REFUSED.</summary>
    [JsonStringEnumMemberName("refused")]
    Refused,

    /// <summary>No response. The cause may be a policy that drops the packets, or a host that is down.</summary>
    [JsonStringEnumMemberName("timed-out")]
    TimedOut,

    /// <summary>There is no route, or the host does not respond on its local network.</summary>
    [JsonStringEnumMemberName("unreachable")]
    Unreachable,

    /// <summary>The packet exceeds the path MTU and must not be fragmented.</summary>
    [JsonStringEnumMemberName("too-big")]
    TooBig,

    /// <summary>The DNS server knows no such name.</summary>
    [JsonStringEnumMemberName("no-such-name")]
    NoSuchName,
}
