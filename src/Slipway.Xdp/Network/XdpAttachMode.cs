namespace Slipway.Xdp.Network;

/// <summary>How a program is attached to the XDP hook of an interface, as rtnetlink says (XDP_ATTACHED_*).</summary>
public enum XdpAttachMode
{
    None = 0,

    /// <summary>In the driver, before a packet buffer is made.</summary>
    Driver = 1,

    /// <summary>In the network stack, for drivers without XDP support. Costs about 60 ns more per packet.</summary>
    Generic = 2,

    /// <summary>In the NIC itself.</summary>
    Hardware = 3,

    /// <summary>Programs are attached in more than one mode.</summary>
    Several = 4,
}
