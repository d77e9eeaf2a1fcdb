using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Probes.Reports;

/// <summary>How a path or a DNS server answered a probe.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ProbeOutcome
{
    /// <summary>Connected, resolved, or echoed.</summary>
    [JsonStringEnumMemberName("answered")]
    Answered,

    /// <summary>The other side said no: a reset, "port unreachable", or the DNS code REFUSED.</summary>
    [JsonStringEnumMemberName("refused")]
    Refused,

    /// <summary>Silence: a policy that drops looks like this, and so does a dead host.</summary>
    [JsonStringEnumMemberName("timed-out")]
    TimedOut,

    /// <summary>No route, or the address does not answer on its own network.</summary>
    [JsonStringEnumMemberName("unreachable")]
    Unreachable,

    /// <summary>The packet is larger than the path's MTU and must not be split.</summary>
    [JsonStringEnumMemberName("too-big")]
    TooBig,

    /// <summary>The DNS server knows no such name.</summary>
    [JsonStringEnumMemberName("no-such-name")]
    NoSuchName,
}
