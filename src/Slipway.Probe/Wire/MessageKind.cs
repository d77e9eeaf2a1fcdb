namespace Slipway.Probe.Wire;

/// <summary>Selects how a server handles a datagram or a TCP connection.</summary>
internal enum MessageKind : byte
{
    /// <summary>Counts the datagram. For a connection, reads to the end and responds with the byte count.</summary>
    Count,

    /// <summary>Sends the message back.</summary>
    Echo,

    /// <summary>Responds with the number of datagrams received so far.</summary>
    Ask,
}
