namespace Slipway.Probe.Wire;

/// <summary>Selects how a server handles a datagram or a TCP connection.</summary>
internal enum MessageKind : byte
{
    /// <summary>Counts it. A connection: reads all of it, then answers how many bytes came.</summary>
    Count,

    /// <summary>Sends it back.</summary>
    Echo,

    /// <summary>Answers how many datagrams came so far.</summary>
    Ask,
}
