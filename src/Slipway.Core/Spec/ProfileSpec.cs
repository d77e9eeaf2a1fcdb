using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>
/// Settings shared by nodes of one kind: client, boot, CPUs, memory and NIC. All other settings derive from them.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProfileSpec
{
    private readonly ValidatorClient? _client;

    public required string Name { get; init; }

    /// <summary>The Solana client. Defaults to the client that the profile is named after.</summary>
    public ValidatorClient Client
    {
        get => _client ?? ValidatorClients.Named(Name);
        init => _client = value;
    }

    /// <summary>
    /// A custom installer image that contains the profile's kernel arguments and extensions; null uses the cluster's or the image
    /// factory's.
    /// </summary>
    public string? InstallerImage { get; init; }

    /// <summary>The path of an installer archive that is sent to the profile's nodes.</summary>
    public string? InstallerArchive { get; init; }

    /// <summary>System extensions besides the cluster's, as <c>vendor/name</c>.</summary>
    public IReadOnlyList<string> Extensions { get; init; } = [];

    public BootLoader BootLoader { get; init; } = BootLoader.Uki;

    public CpuLayoutSpec? Cpus { get; init; }

    public HugePagesSpec HugePages { get; init; } = new();

    public NicLayoutSpec? Nic { get; init; }

    /// <summary>Further kernel arguments, each a word of the command line.</summary>
    public IReadOnlyList<string> KernelArgs { get; init; } = [];

    /// <summary>The value of the sysctl net.core.bpf_jit_harden; null keeps Talos' default of 2.</summary>
    public int? BpfJitHarden { get; init; }

    /// <summary>One of <see cref="XdpSlots"/>; null uses the default for the client.</summary>
    internal string? XdpSlot { get; init; }
}

/// <summary>The ways in which the filter can use a NIC's XDP slot, as named in the agent's configuration.</summary>
internal static class XdpSlots
{
    public const string Own = "own";
    public const string Follow = "follow";
    public const string Tcx = "tcx";

    /// <summary>
    /// Chooses how the filter uses the NIC's XDP slot. A client cannot load its own XDP program while the filter occupies the slot.
    /// Firedancer always loads one, so it defaults to 'follow', which leaves the slot to the client. Agave loads one only for zero copy
    /// (xdp/src/transmitter.rs), which the profile does not show, so it defaults to 'own'.
    /// </summary>
    public static string Choose(NodeSpec node)
    {
        if (node.Interface is null)
        {
            return Own;
        }

        var clientDefault = node.Client == ValidatorClient.Firedancer ? Follow : Own;
        return node.Layout?.XdpSlot ?? clientDefault;
    }

    public static bool IsOccupiedByFilter(ClusterSpec spec, NodeSpec node) => spec.Xdp.Mode != FilterMode.Off && Choose(node) == Own;
}

/// <summary>How a machine boots Talos, which determines where kernel arguments must be stored.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum BootLoader
{
    /// <summary>
    /// systemd-boot on UEFI. The arguments are stored in the unified kernel image, and those in the machine config are ignored.
    /// </summary>
    Uki,

    /// <summary>GRUB, on machines that boot by BIOS or were installed by Talos 1.9 or older.</summary>
    Grub,
}

/// <summary>Numbers of huge pages that are set aside at boot.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HugePagesSpec
{
    /// <summary>Number of pages of 1 GiB.</summary>
    public int Gigantic { get; init; }

    /// <summary>Number of pages of 2 MiB.</summary>
    public int Huge { get; init; }

    internal long TotalMib => (Gigantic * 1024L) + (Huge * 2L);
}

/// <summary>The settings of the node's main NIC. A null value keeps the driver's default.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NicLayoutSpec
{
    /// <summary>The number of combined RX/TX queues ("channels"); 1 for a single-queue NIC.</summary>
    public int? Queues { get; init; }

    /// <summary>Descriptors of each RX ring.</summary>
    public int? RxRing { get; init; }

    /// <summary>Descriptors of each TX ring.</summary>
    public int? TxRing { get; init; }

    /// <summary>Offloads by the kernel's names, such as <c>rx-gro-hw</c>, or by those of ethtool, such as <c>tso</c>.</summary>
    public IReadOnlyDictionary<string, bool> Features { get; init; } = new Dictionary<string, bool>();

    /// <summary>Packets are processed by threads that can be pinned, instead of in interrupt context.</summary>
    public bool NapiThreads { get; init; }
}
