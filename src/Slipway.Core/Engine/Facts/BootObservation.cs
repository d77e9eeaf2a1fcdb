using Slipway.Core.Installers;

namespace Slipway.Core.Observing;

/// <summary>The booted image, as an installed node reports it.</summary>
public sealed record BootObservation
{
    /// <summary>The kernel's command line; null when the node does not tell it.</summary>
    public string? Cmdline { get; init; }

    /// <summary>The arguments in <see cref="Cmdline"/> that the firmware appends at every boot. No image contains them.</summary>
    internal IReadOnlyList<string> FirmwareArguments { get; init; } = [];

    /// <summary>The platform, such as <c>metal</c>; null when it is not known.</summary>
    internal string? Platform
    {
        get =>
            field ?? Cmdline?.Split().FirstOrDefault(word => word.StartsWith("talos.platform=", StringComparison.Ordinal))?.Split('=')[1];
        init;
    }

    /// <summary>True for a unified kernel image, false for GRUB, null when the node does not tell.</summary>
    public bool? Uki { get; init; }

    /// <summary>The firmware boots only signed images.</summary>
    internal bool SecureBoot { get; init; }

    /// <summary>
    /// Name of systemd-boot's entry. From Talos 1.12 on every upgrade makes one of another name. Null for GRUB, and where the node does not
    /// tell it.
    /// </summary>
    public string? Entry { get; init; }

    /// <summary>The entry that systemd-boot and kexec boot next. Null for GRUB, and where the node does not report it.</summary>
    internal string? DefaultEntry { get; init; }

    /// <summary>
    /// True while Talos is being written to the disk or waits for the reboot into it: what the node runs then is what it was
    /// started from, not what it is installed with.
    /// </summary>
    public bool Installing { get; init; }

    /// <summary>Schematic id from the image factory that made the image; null for an image from elsewhere.</summary>
    public string? SchematicId { get; init; }

    /// <summary>The content of that schematic; null when the node does not tell it.</summary>
    public Schematic? Schematic { get; init; }

    /// <summary>System extensions, without the pseudo extensions that image builders add.</summary>
    public IReadOnlyList<InstalledExtension> Extensions { get; init; } = [];
}

/// <param name="Name">As in the extension's manifest, without a vendor.</param>
public sealed record InstalledExtension(string Name, string Version);
