namespace Slipway.Xdp.Limits;

/// <summary>Which packets a rate limit counts.</summary>
public enum LimitScope
{
    /// <summary>The packets of one sender.</summary>
    Source,

    /// <summary>The packets of all senders in a group.</summary>
    Total,

    /// <summary>
    /// The first packets of all unknown senders together. A flood from randomly spoofed addresses consists only of first packets.
    /// </summary>
    Newcomers,
}
