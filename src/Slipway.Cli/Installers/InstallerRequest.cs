using Slipway.Core.Installers;
using Slipway.Core.Spec.Editing;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Cli.Installers;

/// <summary>One installer to build, and the nodes that it is for.</summary>
internal sealed record InstallerRequest
{
    /// <summary>Where 'talosctl gen secureboot' writes the keys by default.</summary>
    public const string DefaultKeysFolder = "_out";

    /// <summary>Files that 'talosctl gen secureboot' writes and the imager reads (Talos: pkg/machinery/constants).</summary>
    public static readonly string[] SecureBootFiles = ["uki-signing-key.pem", "uki-signing-cert.pem", "pcr-signing-key.pem"];

    /// <summary>The image that the spec currently specifies for the first of the nodes.</summary>
    public required NodeImage Image { get; init; }

    public required IReadOnlyList<string> Nodes { get; init; }

    public required InstallerTag Tag { get; init; }

    public required InstallerDelivery Delivery { get; init; }

    public IReadOnlyList<ExtensionSource> Extensions { get; init; } = [];

    /// <summary>True when 'up' sends the file to the nodes.</summary>
    public bool IsSent => Delivery.Kind is DeliveryKind.NewArchive or DeliveryKind.NamedArchive;

    /// <param name="target">The output folder.</param>
    public string FileIn(string target) => Delivery.Kind == DeliveryKind.NamedArchive ? Delivery.Place : Path.Combine(target, Tag.FileName);

    /// <summary>Returns the installer name to write to the spec, or null if the operator has already named one.</summary>
    public InstallerName? NameInSpec(string specFolder, string file, string reference) =>
        Delivery.Kind switch
        {
            DeliveryKind.NewArchive => new(Path.GetRelativePath(specFolder, file), IsArchive: true),
            DeliveryKind.Push => new(reference, IsArchive: false),
            _ => null,
        };

    /// <summary>
    /// The profile for Talos' imager (siderolabs/talos: pkg/imager/profile). Passed on standard input instead of flags, because
    /// --system-extension-image does not accept local extensions.
    /// </summary>
    /// <param name="folder">Gives an extension's OCI layout folder as the imager sees it.</param>
    /// <param name="keys">Folder of the Secure Boot keys as the imager sees it.</param>
    public string ProfileText(Func<ExtensionSource, string> folder, string keys)
    {
        List<string> lines =
        [
            $"baseProfileName: {(Image.SecureBoot ? "secureboot-installer" : "installer")}",
            "arch: amd64",
            $"platform: {Image.Platform}",
            $"version: {Image.Talos}",
        ];
        if (Image.KernelArguments.Count > 0)
        {
            lines.AddRange("customization:", "  extraKernelArgs:");
            lines.AddRange(Image.KernelArguments.Select(argument => $"    - {YamlOutput.Quote(argument)}"));
        }

        // Use the installer-base image, which contains no Talos system. From Talos 1.14 on, the registry has no other installer image.
        lines.AddRange("input:", "  baseInstaller:", $"    imageRef: ghcr.io/siderolabs/installer-base:{Image.Talos}");
        if (Image.SecureBoot)
        {
            var files = Array.ConvertAll(SecureBootFiles, file => YamlOutput.Quote($"{keys}/{file}"));
            lines.AddRange("  secureboot:", "    secureBootSigner:", $"      keyPath: {files[0]}", $"      certPath: {files[1]}");
            lines.AddRange("    pcrSigner:", $"      keyPath: {files[2]}");
        }

        lines.Add("  systemExtensions:");
        lines.AddRange(
            Extensions.Select(extension =>
                extension.IsLocal
                    ? $"    - ociPath: {YamlOutput.Quote(folder(extension))}"
                    : $"    - imageRef: {YamlOutput.Quote(extension.Place)}"
            )
        );
        return string.Join('\n', lines) + "\n";
    }
}
