namespace Slipway.Xdp.Interop;

/// <summary>Attach types that we use; values from linux/bpf.h.</summary>
internal enum BpfAttachType : uint
{
    /// <summary>The type of programs whose loader sets none, such as Firedancer's.</summary>
    None = 0,

    Xdp = 37,

    TcxIngress = 46,
}
