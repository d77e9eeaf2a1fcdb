using System.Runtime.InteropServices;

namespace Slipway.Xdp.Layout;

/// <summary>struct slw_config of bpf/solana_xdp.h, field by field; a test compares the two.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct ConfigLayout
{
    /// <summary>SLW_LAYOUT: the magic number and version of the structs in that header.</summary>
    public const ulong Expected = 0x534c5758_0000000a;

    public ulong Layout;
    public ulong Mode;
    public ulong Active;
    public ulong Peers;
    public fixed ulong Salt[2];
    public ulong SourceMask;
    public ulong Heartbeat;
    public ulong HeartbeatTicks;
    public ulong Sample;
    public ulong Last;
    public ulong PeersGeneration;
    public ulong Zero;
    public ulong CreditShift;
    public ulong Spared;
    public ulong Reserved;
    public PolicyLayout Bank0;
    public PolicyLayout Bank1;
}
