using System.Runtime.InteropServices;

namespace Slipway.Xdp.Layout;

/// <summary>struct slw_policy of bpf/solana_xdp.h, field by field; a test compares the two.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct PolicyLayout
{
    public const int OwnAddresses = 8;
    public const int QuarantineCpus = 8;
    public const int Roles = 12;
    public const int Groups = 4;
    public const int WordsOfGroup = 4;
    public const int WordOfTotal = 1;

    public fixed uint Own4[OwnAddresses];
    public fixed ulong Own6[OwnAddresses * 2];
    public ulong ShredVersion;
    public fixed ulong Identity[4];
    public ulong Marks;
    public ulong QuarantineCpuCount;
    public fixed uint QuarantineCpu[QuarantineCpus];
    public ulong Generation;
    public fixed ulong Reserved[8];

    /// <summary>
    /// The rate limits by role. Each of the three groups has four words: source, total, reserves and minimum reserve. Four more words
    /// follow: newcomers, flat, soft and quiet_ports.
    /// </summary>
    public fixed ulong Limits[Roles * Groups * WordsOfGroup];
}
