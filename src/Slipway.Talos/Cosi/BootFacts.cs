using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig.Yaml;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Cosi;

/// <summary>Boot information of an installed node: command line, boot loader, schematic, extensions.</summary>
public sealed class BootFacts(TalosConnection connection)
{
    /// <summary>
    /// The name of the pseudo-extension that an Image Factory adds to its images. Its version field holds the schematic id, and its
    /// extraInfo field holds the schematic.
    /// </summary>
    private const string SchematicName = "schematic";

    /// <summary>
    /// Pseudo-extension that Talos creates when it merges the kernel modules of extensions with its own (Talos: internal/pkg/extensions).
    /// </summary>
    private const string ModulesName = "modules.dep";

    /// <summary>
    /// The first install phase. It is the enum's zero value, so Talos omits it from the resource
    /// (pkg/machinery/resources/runtime/unattended_install_status.go).
    /// </summary>
    private const string FirstPhase = "pending";

    /// <summary>systemd-boot's variable for the default entry (Talos: bootloader/sdboot/efivars.go).</summary>
    private const string DefaultEntryFile = "/sys/firmware/efi/efivars/LoaderEntryDefault-4a67b082-0a4c-41cf-b6c7-440b29bb8c4f";

    private readonly ResourceState _state = new(connection);

    public async Task<BootObservation> ReadAsync(CancellationToken cancellationToken) =>
        await RefreshAsync(await ReadImageAsync(cancellationToken), cancellationToken);

    /// <summary>Reads the facts that can change while the node keeps running.</summary>
    internal async Task<BootObservation> RefreshAsync(BootObservation boot, CancellationToken cancellationToken)
    {
        var install = _state.FindAsync(CosiKinds.UnattendedInstallStatus, cancellationToken);
        var defaultEntry = ReadDefaultEntryAsync(boot, cancellationToken);
        await Task.WhenAll(install, defaultEntry);
        return boot with { Installing = IsInstalling(await install), DefaultEntry = await defaultEntry };
    }

    /// <summary>Reads the facts that only a reboot changes.</summary>
    private async Task<BootObservation> ReadImageAsync(CancellationToken cancellationToken)
    {
        var extensions = _state.ListAsync(CosiKinds.ExtensionStatus, cancellationToken);
        var security = _state.FindAsync(CosiKinds.SecurityState, cancellationToken);
        var cmdline = CmdlineAsync(cancellationToken);
        var entry = _state.FindAsync(CosiKinds.BootedEntry, cancellationToken);
        await Task.WhenAll(extensions, security, cmdline, entry);
        var schematic = (await extensions).FirstOrDefault(found => Name(found) == SchematicName);
        // An unconfigured Talos 1.10 machine does not report its command line, so read the platform from its metadata.
        var metadata = await cmdline is null ? await _state.FindAsync(CosiKinds.PlatformMetadata, cancellationToken) : null;
        var boot = new BootObservation
        {
            Cmdline = await cmdline,
            Platform = metadata?.Text("platform"),
            Uki = (await security)?.Flag("bootedWithUKI"),
            SecureBoot = (await security)?.Flag("secureBoot") == true,
            Entry = (await entry)?.Text("bootedEntry") is { Length: > 0 } name ? name : null,
            SchematicId = schematic?.Text("metadata", "version"),
            Schematic = schematic?.Text("metadata", "extraInfo") is { } text ? SchematicReader.Read(text) : null,
            Extensions =
            [
                .. (await extensions)
                    .Where(found => Name(found) is not (SchematicName or ModulesName))
                    .Select(found => new InstalledExtension(Name(found), found.Text("metadata", "version") ?? "")),
            ],
        };
        return boot with { FirmwareArguments = await ReadFirmwareArgumentsAsync(boot, cancellationToken) };
    }

    /// <summary>
    /// Reads systemd-boot's default entry. An EFI variable has four bytes of attributes followed by a UTF-16 value; entry names are ASCII.
    /// </summary>
    private async Task<string?> ReadDefaultEntryAsync(BootObservation boot, CancellationToken cancellationToken)
    {
        if (boot.Entry is null || connection.IsMaintenance)
        {
            return null;
        }

        var variable = await new FilesApi(connection).TryReadLineAsync(DefaultEntryFile, cancellationToken);
        var name = string.Concat((variable ?? "").Where(letter => !char.IsControl(letter)));
        return name.EndsWith(".efi", StringComparison.OrdinalIgnoreCase) ? Excerpt.Clean(name, 100) : null;
    }

    private static bool IsInstalling(CosiResource? status) =>
        status is not null && status.Text("phase") is null or FirstPhase or "installing" or "waiting-for-reboot";

    private async Task<IReadOnlyList<string>> ReadFirmwareArgumentsAsync(BootObservation boot, CancellationToken cancellationToken)
    {
        var unexplained = ImageLosses.FindAddedArguments(boot).Except(boot.Schematic?.KernelArguments ?? []);
        if (boot.Cmdline is null || !unexplained.Any())
        {
            return [];
        }

        var table = connection.IsMaintenance
            ? null
            : await new FilesApi(connection).TryReadLineAsync(FirmwareArguments.SmbiosTable, cancellationToken);
        return table is null ? FirmwareArguments.InferFromOrder(boot.Cmdline) : FirmwareArguments.Parse(table);
    }

    /// <summary>Reads the kernel command line from its resource, or before Talos 1.11 from a file that requires os:admin.</summary>
    private async Task<string?> CmdlineAsync(CancellationToken cancellationToken) =>
        (await _state.FindAsync(CosiKinds.KernelCmdline, cancellationToken))?.Text("cmdline")?.Trim()
        ?? await new FilesApi(connection).TryReadLineAsync("/proc/cmdline", cancellationToken);

    private static string Name(CosiResource extension) => extension.Text("metadata", "name") ?? extension.Id;
}
