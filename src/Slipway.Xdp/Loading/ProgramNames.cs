using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Loading;

/// <summary>Names of the programs in the object (bpf/README.md), and of the maps that belong to one of them only.</summary>
internal static class ProgramNames
{
    /// <summary>The prefix of all our program names; no other known program uses it.</summary>
    public const string Prefix = "slw_";

    public const string Beat = "slw_beat";

    public static IReadOnlyList<ProgramVariant> XdpVariants { get; } =
    [ProgramVariant.Frags, ProgramVariant.Plain, ProgramVariant.FragsUntyped, ProgramVariant.PlainUntyped];

    public static string ForVariant(ProgramVariant variant) => variant == ProgramVariant.Tcx ? "slw_tcx" : "slw_xdp_" + Suffix(variant);

    /// <summary>Returns the name of the prog_array that holds the program to run after the filter, which is the XDP slot owner's.</summary>
    public static string NextMap(ProgramVariant variant) => "slw_next_" + Suffix(variant);

    /// <summary>The cpumap that takes quarantined packets.</summary>
    public static string QuarantineMap(ProgramVariant variant) => "slw_quar_" + Suffix(variant);

    public static BpfAttachType AttachType(ProgramVariant variant) =>
        variant switch
        {
            ProgramVariant.Tcx => BpfAttachType.TcxIngress,
            ProgramVariant.Frags or ProgramVariant.Plain => BpfAttachType.Xdp,
            _ => BpfAttachType.None,
        };

    private static string Suffix(ProgramVariant variant) =>
        variant switch
        {
            ProgramVariant.Frags => "frags",
            ProgramVariant.Plain => "plain",
            ProgramVariant.FragsUntyped => "frags0",
            ProgramVariant.PlainUntyped => "plain0",
            _ => throw new ArgumentOutOfRangeException(nameof(variant), variant, "only XDP variants have maps of their own"),
        };
}
