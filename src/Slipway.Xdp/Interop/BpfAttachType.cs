namespace Slipway.Xdp.Interop;

/// <summary>Attach types that we use; values from linux/bpf.h.</summary>
internal enum BpfAttachType : uint
{
    /// <summary>Left by loaders that do not set an attach type (Firedancer).</summary>
    None = 0,

    Xdp = 37,

    TcxIngress = 46,
}
