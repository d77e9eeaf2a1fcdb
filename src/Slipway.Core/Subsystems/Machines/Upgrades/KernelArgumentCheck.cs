using System.ComponentModel;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Upgrades;

/// <summary>Checks that a node booted with its profile's kernel arguments, and explains any that are missing.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class KernelArgumentCheck
{
    /// <summary>Lists the missing arguments. Empty if the node does not report its command line.</summary>
    public static IReadOnlyList<MissingArgument> Missing(ClusterSpec spec, NodeSpec node, NodeObservation seen)
    {
        if (seen.Boot is not { Cmdline: { } cmdline } boot)
        {
            return [];
        }

        var image = NodeImage.Select(spec, node);
        var words = cmdline.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return
        [
            .. image
                .KernelArguments.Except(words)
                .Select(argument => new MissingArgument(argument, Why(spec, node, image, seen, boot, words, argument))),
        ];
    }

    /// <summary>
    /// Describes the missing arguments, such as <c>w1 lacks 2 kernel arguments: nowatchdog, nohz=on (…)</c>; null if none is missing.
    /// </summary>
    public static string? Describe(ClusterSpec spec, NodeSpec node, NodeObservation seen)
    {
        var missing = Missing(spec, node, seen);
        var reasons = missing
            .GroupBy(argument => argument.Why, StringComparer.Ordinal)
            .Select(same => $"{string.Join(", ", same.Select(argument => KernelArgumentText.Mask(argument.Argument)))} ({same.Key})");
        var subject = missing.Count == 1 ? "the kernel argument" : $"{missing.Count} kernel arguments:";
        return missing.Count == 0 ? null : $"{node.Name} lacks {subject} {string.Join("; ", reasons)}";
    }

    private static string Why(
        ClusterSpec spec,
        NodeSpec node,
        NodeImage image,
        NodeObservation seen,
        BootObservation boot,
        string[] words,
        string argument
    )
    {
        var name = argument.Split('=')[0];
        if (ArgumentPlaces.Find(spec, node) == ArgumentPlace.MachineConfig)
        {
            return boot.Uki == true
                ? "the profile has bootloader: grub, but the node boots a UKI, which ignores arguments in the machine config: "
                    + "set bootloader: uki"
                : "GRUB's configuration is written by the installer: a change becomes active after the next upgrade";
        }

        if (boot.Uki == false && seen.Talos?.IsAtLeast(1, 12) == false)
        {
            return "the node boots with GRUB, which up to Talos 1.11 reads arguments only from the machine config: set "
                + "bootloader: grub in its profile";
        }

        if (image.SchematicId is null)
        {
            return $"the installer {image.Name} was built without: {image.Anew}, with the profile's arguments";
        }

        if (boot.SchematicId != image.SchematicId)
        {
            return $"the node runs {(boot.SchematicId is { } id ? $"schematic {id}" : "an image without a schematic")}, not "
                + $"{image.SchematicId}: 'slipway up' upgrades it";
        }

        return words.FirstOrDefault(word => word.Split('=')[0] == name) is { } other
                ? $"the command line has {KernelArgumentText.Mask(other)} instead, which was set outside the image: remove it from the "
                    + "boot entry"
            : image.Schematic is null ? $"the installer {image.Reference} was built without: {image.Anew}, with the profile's arguments"
            : "the node booted without arguments of its image: reboot it; if that does not help, install the image again: "
                + $"talosctl -n {node.Address} upgrade --image {image.Reference}";
    }
}

/// <param name="Why">The reason as a phrase, with a fix if there is one.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MissingArgument(string Argument, string Why);
