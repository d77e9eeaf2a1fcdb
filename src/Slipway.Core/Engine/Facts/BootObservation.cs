using Slipway.Core.Installers;

namespace Slipway.Core.Observing;

/// <summary>The booted image, as an installed node reports it.</summary>
public sealed record BootObservation
{
    /// <summary>The kernel's command line; null if the node does not report it.</summary>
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

    /// <summary>True for a unified kernel image, false for GRUB, null if the node does not report it.</summary>
    public bool? Uki { get; init; }

    /// <summary>The firmware boots only signed images.</summary>
    internal bool SecureBoot { get; init; }

    /// <summary>
    /// The name of the booted systemd-boot entry. From Talos 1.12 on, every upgrade creates an entry with a new name. Null for GRUB, or if
    /// the node does not report it.
    /// </summary>
    public string? Entry { get; init; }

    /// <summary>The entry that systemd-boot and kexec boot next. Null for GRUB, and where the node does not report it.</summary>
    internal string? DefaultEntry { get; init; }

    /// <summary>
    /// True while Talos is being installed to disk or is waiting to reboot into it. The node then still runs its boot medium's image, not
    /// the installed image.
    /// </summary>
    public bool Installing { get; init; }

    /// <summary>Schematic id from the image factory that made the image; null for an image from elsewhere.</summary>
    public string? SchematicId { get; init; }

    /// <summary>The content of the schematic; null if the node does not report it.</summary>
    public Schematic? Schematic { get; init; }

    /// <summary>System extensions, without the pseudo extensions that image builders add.</summary>
    public IReadOnlyList<InstalledExtension> Extensions { get; init; } = [];
}

/// <param name="Name">The name in the extension's manifest, without a vendor prefix.</param>
public sealed record InstalledExtension(string Name, string Version);
