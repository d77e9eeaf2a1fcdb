using Slipway.Xdp.Interop;
using Slipway.Xdp.Loading;
using Slipway.Xdp.Network;

namespace Slipway.Xdp.Attaching;

/// <summary>The application whose program occupies an interface's XDP slot. An interface can have only one XDP program.</summary>
/// <param name="Program">The program's name, up to 15 characters; empty when the slot is free.</param>
/// <param name="ProgramId">0 when the slot is free.</param>
/// <param name="ByLink">
/// True if the program is attached by a bpf_link, which other processes cannot displace. Otherwise it was attached by netlink, and any
/// process can replace it.
/// </param>
public sealed record SlotOwner(SlotOwnerKind Kind, string Program, uint ProgramId, XdpAttachMode Mode, bool ByLink)
{
    private static readonly (string Prefix, SlotOwnerKind Kind)[] s_names =
    [
        (ProgramNames.Prefix, SlotOwnerKind.Slipway),
        ("cil_xdp", SlotOwnerKind.Cilium),
        ("agave_xdp", SlotOwnerKind.Agave),
        ("fd_xdp", SlotOwnerKind.Firedancer),
        ("xdp_dispatcher", SlotOwnerKind.Libxdp),
    ];

    /// <summary>
    /// The name of Firedancer's socket map, which identifies its unnamed program (fd_xdp_install in src/waltz/xdp/fd_xdp1.c).
    /// </summary>
    private const string FiredancerSockets = "fd_xdp_xsks";

    public static SlotOwner Nobody { get; } = new(SlotOwnerKind.Nobody, "", 0, XdpAttachMode.None, false);

    /// <summary>Identifies the owner by the program's name.</summary>
    public static SlotOwnerKind KindOf(string program) =>
        s_names.FirstOrDefault(name => program.StartsWith(name.Prefix, StringComparison.Ordinal)) is { Prefix: not null } known
            ? known.Kind
            : SlotOwnerKind.Unknown;

    /// <summary>Identifies the current owner of the interface's XDP slot.</summary>
    public static SlotOwner Find(Nic nic)
    {
        ArgumentNullException.ThrowIfNull(nic);
        if (nic.Program == 0)
        {
            return Nobody;
        }

        using var link = Bpf.OpenXdpLink((uint)nic.Index, nic.Program);
        return Find(nic.Program, nic.XdpMode, link is not null);
    }

    /// <summary>Identifies the application whose program runs after the chained filter in the same link.</summary>
    internal static SlotOwner Behind(Nic nic, uint program) => Find(program, nic.XdpMode, byLink: true);

    private static SlotOwner Find(uint id, XdpAttachMode mode, bool byLink)
    {
        using var program = Bpf.OpenProgram(id);
        if (program is null)
        {
            return Nobody;
        }

        var name = Bpf.ProgramFactsOf(program).Name;
        var kind = KindOf(name);
        if (kind == SlotOwnerKind.Unknown && Bpf.MapNamesOf(program).Contains(FiredancerSockets, StringComparer.Ordinal))
        {
            kind = SlotOwnerKind.Firedancer;
        }

        return new SlotOwner(kind, name, id, mode, byLink);
    }

    /// <summary>Describes the owner, such as "Cilium's cil_xdp_entry (driver mode, by link, program 12)".</summary>
    public override string ToString() =>
        Kind switch
        {
            SlotOwnerKind.Nobody => "nobody",
            SlotOwnerKind.Unknown => $"the program {Details}",
            _ => Program.Length > 0 ? $"{Kind}'s {Details}" : $"{Kind}'s program {Details}",
        };

    private string Details =>
        $"{(Program.Length > 0 ? Program : "without a name")} ({(Mode == XdpAttachMode.Generic ? "generic" : "driver")} mode, by "
        + $"{(ByLink ? "link" : "netlink")}, program {ProgramId})";
}
