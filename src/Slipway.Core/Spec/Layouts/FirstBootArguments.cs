using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Installers;

/// <summary>Selects the kernel arguments that a machine needs before it can receive its installer archive.</summary>
internal static class FirstBootArguments
{
    /// <summary>Arguments that name, address, find or disable NICs, or that choose the source of the network configuration.</summary>
    private static readonly string[] s_networkArguments =
    [
        "ip",
        "bond",
        "vlan",
        "pci",
        "module_blacklist",
        "modprobe.blacklist",
        "talos.platform",
        "talos.network.interface.ignore",
    ];

    /// <summary>Prefixes of the parameters of udev's NIC naming, of the network stack, and of the drivers of server NICs.</summary>
    private static readonly string[] s_networkModules =
    [
        "net",
        "ipv6",
        "bonding",
        "atlantic",
        "be2net",
        "bnx2",
        "bnx2x",
        "bnxt_en",
        "cxgb4",
        "e1000",
        "e1000e",
        "ena",
        "enic",
        "gve",
        "hv_netvsc",
        "i40e",
        "iavf",
        "ice",
        "idpf",
        "igb",
        "igbvf",
        "igc",
        "ionic",
        "ixgbe",
        "ixgbevf",
        "mlx4_core",
        "mlx4_en",
        "mlx5_core",
        "nfp",
        "qed",
        "qede",
        "r8169",
        "sfc",
        "tg3",
        "virtio_net",
        "vmxnet3",
    ];

    /// <summary>Lists the kernelArgs of the node and its profile that an image factory may see.</summary>
    public static IReadOnlyList<string> ListPublic(NodeSpec node) =>
        [.. (node.Layout?.KernelArgs ?? []).Union(node.KernelArgs).Where(argument => IsPublic(argument, node))];

    /// <summary>True if the machine may be unreachable when it boots without this argument.</summary>
    public static bool AffectsNetwork(string argument)
    {
        // The kernel treats dashes and underscores in a name alike.
        var name = argument.Split('=')[0].Replace('-', '_');

        // Some NICs work only without an IOMMU. Its other settings are tuning.
        var disablesIommu = argument.EndsWith("iommu=off", StringComparison.Ordinal);
        return disablesIommu || s_networkArguments.Contains(name) || s_networkModules.Contains(name.Split('.')[0]);
    }

    /// <summary>Possible secrets stay in the locally built archive. So do a node's addresses, if its machine config sets them.</summary>
    private static bool IsPublic(string argument, NodeSpec node) =>
        argument.Split('=')[0] switch
        {
            "ip" => node.Interface is null,
            "bond" or "vlan" or "module_blacklist" or "modprobe.blacklist" or "net.naming_scheme" => true,
            _ => KernelArgumentText.Mask(argument) == argument,
        };
}
