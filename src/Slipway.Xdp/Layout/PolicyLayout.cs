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
    /// The rate limits: one struct slw_role_limits per role, whose fields bpf/solana_xdp.h explains. A role has four blocks of four words:
    /// one block for each of the three sender groups, and one for the settings of the whole role.
    /// </summary>
    public fixed ulong Limits[Roles * Groups * WordsOfGroup];
}
