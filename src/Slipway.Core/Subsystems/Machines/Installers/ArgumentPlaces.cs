using System.ComponentModel;

namespace Slipway.Core.Upgrades;

/// <summary>
/// Determines where a node's kernel arguments must be set. systemd-boot never reads them from the config. GRUB does, unless
/// grubUseUKICmdline is set, as in configs generated for Talos 1.12 and later (Talos: cmd/installer/cmd/installer/install.go).
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ArgumentPlaces
{
    public static ArgumentPlace Find(ClusterSpec spec, NodeSpec node) =>
        node.Layout?.BootLoader == BootLoader.Grub && !spec.TalosOf(node).IsAtLeast(1, 12)
            ? ArgumentPlace.MachineConfig
            : ArgumentPlace.Image;
}

/// <summary>Where kernel arguments must be set for a node to boot with them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ArgumentPlace
{
    /// <summary>In the installer's unified kernel image (UKI), which GRUB also uses since Talos 1.12.</summary>
    Image,

    /// <summary>In machine.install.extraKernelArgs, from which the installer writes GRUB's boot entry.</summary>
    MachineConfig,
}
