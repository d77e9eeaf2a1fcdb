using System.ComponentModel;

namespace Slipway.Core.Upgrades;

/// <summary>
/// Which of the two places counts. systemd-boot never looks into the config; GRUB does unless grubUseUKICmdline is set, which
/// configs generated for Talos 1.12 and later have (Talos: cmd/installer/cmd/installer/install.go).
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ArgumentPlaces
{
    public static ArgumentPlace Find(ClusterSpec spec, NodeSpec node) =>
        node.Layout?.BootLoader == BootLoader.Grub && !spec.TalosOf(node).IsAtLeast(1, 12)
            ? ArgumentPlace.MachineConfig
            : ArgumentPlace.Image;
}

/// <summary>Where kernel arguments have to stand for a node to boot with them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ArgumentPlace
{
    /// <summary>In the installer image: in its unified kernel image, from which GRUB takes them too since Talos 1.12.</summary>
    Image,

    /// <summary>In machine.install.extraKernelArgs, which GRUB's entry is written from when the installer runs.</summary>
    MachineConfig,
}
