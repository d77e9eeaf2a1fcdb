using System.Text;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Files;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Resources;

/// <content>Config, status, kernel, services.</content>
internal static partial class ResourceRendering
{
    private static IEnumerable<ResourceBody> MachineConfigs(RehearsedNode node)
    {
        if (node.Active is { } active)
        {
            yield return ConfigBody("v1alpha1", active);
        }

        if (node.Persistent is { } persistent)
        {
            yield return ConfigBody("persistent", persistent);
        }
    }

    /// <summary>
    /// Renders a config: yaml_spec is the config text as a YAML string, and proto_spec has the text as bytes in field 1
    /// (machine_config.go).
    /// </summary>
    private static ResourceBody ConfigBody(string id, NodeConfig config) =>
        new(id, Quote(config.Text) + "\n", ProtoFields.Text(1, config.Text));

    private static IEnumerable<ResourceBody> MachineTypes(RehearsedNode node) =>
        [new("machine-type", node.Active?.MachineType is { } type ? type + "\n" : "unknown\n")];

    private static IEnumerable<ResourceBody> MachineStatuses(RehearsedNode node)
    {
        var unmet = node.Unmet();
        var text = new StringBuilder($"stage: {StageName(node.Stage)}\nstatus:\n    ready: {Bool(unmet.Count == 0)}\n");
        text.Append(unmet.Count == 0 ? "    unmetConditions: []\n" : "    unmetConditions:\n");
        foreach (var (name, reason) in unmet)
        {
            text.Append(System.Globalization.CultureInfo.InvariantCulture, $"        - name: {name}\n          reason: {Quote(reason)}\n");
        }

        return [new("machine", text.ToString())];
    }

    private static string StageName(MachineStage stage) =>
        stage == MachineStage.ShuttingDown ? "shutting down" : stage.ToString().ToLowerInvariant();

    private static IEnumerable<ResourceBody> Diagnostics(RehearsedNode node) =>
        node.InstallError is { } error ? [new("install", $"message: {Quote(error)}\ndetails: []\n")] : [];

    /// <summary>Renders Talos' default kernel parameters merged with the config's. The id is the path with dots as separators.</summary>
    private static IEnumerable<ResourceBody> KernelParams(RehearsedNode node) =>
        NodeFiles
            .KernelParams(node)
            .Select(param => new ResourceBody(
                param.Id,
                $"current: {Quote(param.Value)}\ndefault: {Quote(param.Default)}\nunsupported: false\n"
            ));

    private static IEnumerable<ResourceBody> KernelCmdlines(RehearsedNode node) =>
        [new("cmdline", $"cmdline: {Quote(NodeFiles.Cmdline(node))}\n")];

    /// <summary>
    /// Renders the extensions, numbered by image layer. The last is the pseudo-extension that the Image Factory adds to its images.
    /// </summary>
    private static IEnumerable<ResourceBody> Extensions(RehearsedNode node)
    {
        var talos = node.Traits.Version.ToString()[1..];
        var all = node.ExtensionNames.Select(name =>
            Extension(name, name == FilterExtension.Name ? FilterFiles.FindVersion(node) : talos, "rehearsal")
        );
        if (node.BootedSchematic is { } booted)
        {
            all = all.Append($"{Extension("schematic", booted.Id, "Image Factory")}    extraInfo: {Quote(booted.Schematic.ToYaml())}\n");
        }

        return all.Select((metadata, layer) => new ResourceBody($"{layer}", $"image: {layer}.sqsh\n{metadata}"));
    }

    private static string Extension(string name, string version, string author) =>
        $"""
            metadata:
                name: {name}
                version: {version}
                author: {author}
                description: {name}
                compatibility:
                    talos:
                        version: '>= v1.10.0'

            """;

    private static IEnumerable<ResourceBody> KernelModules(RehearsedNode node) =>
        (node.Active?.KernelModules ?? [])
            .Concat(node.Info.Hardware.Links.Select(link => link.Driver))
            .Append("nvme")
            .Distinct()
            .Select(name => new ResourceBody(name, "size: 262144\nreferenceCount: 1\ndependencies: []\nstate: Live\naddress: \"0x0\"\n"));

    private static IEnumerable<ResourceBody> SecurityStates(RehearsedNode node) =>
        [
            new(
                "securitystate",
                $"secureBoot: {Bool(HasSecureBoot(node))}\n"
                    + "ukiSigningKeyFingerprint: \"\"\npcrSigningKeyFingerprint: \"\"\nselinuxState: enabled, "
                    + $"permissive\nbootedWithUKI: {Bool(node.BootedEntry is not null)}\nmoduleSignatureEnforced: true\n"
            ),
        ];

    /// <summary>
    /// Whether the firmware enforces Secure Boot. This is also assumed for a UEFI machine that booted a Secure Boot image.
    /// </summary>
    private static bool HasSecureBoot(RehearsedNode node) =>
        node.Info.Hardware.SecureBoot || (!node.Info.Hardware.Bios && NodeImage.NamesSecureBoot(node.Booted.Image ?? ""));

    /// <summary>Renders the booted entry, which exists only if systemd-boot started the node (booted_entry.go).</summary>
    private static IEnumerable<ResourceBody> BootedEntries(RehearsedNode node) =>
        node.BootedEntry is { } entry ? [new("bootedentry", $"bootedEntry: {entry}\n")] : [];

    private static IEnumerable<ResourceBody> BootIds(RehearsedNode node) => [new("boot-id", $"bootID: {node.BootId}\n")];

    private static IEnumerable<ResourceBody> UnattendedInstalls(RehearsedNode node) =>
        node.Install == InstallPhase.None
            ? []
            :
            [
                new(
                    "unattended-install",
                    $"image: {node.Active?.InstallImage}\nphase: {PhaseName(node.Install)}\nerror: {Quote(node.InstallError ?? "")}\n"
                ),
            ];

    private static string PhaseName(InstallPhase phase) =>
        phase == InstallPhase.WaitingForReboot ? "waiting-for-reboot" : phase.ToString().ToLowerInvariant();

    private static IEnumerable<ResourceBody> MetaKeys(RehearsedNode node) =>
        node.Disk.Meta.Select(pair => new ResourceBody($"0x{pair.Key:x2}", $"value: {Quote(pair.Value)}\n"));

    /// <summary>
    /// Renders the CPU statistics, which are updated every 30 seconds. Their timestamp is the only way to read the node's clock without a
    /// time server.
    /// </summary>
    private static IEnumerable<ResourceBody> CpuStatistics(RehearsedNode node)
    {
        var looks = (int)((node.Simulation.Clock.GetUtcNow() - node.BootedAt).TotalSeconds / 30);
        return
        [
            new(
                "latest",
                $"cpu:\n{string.Concat(Enumerable.Repeat("    - user: 0\n", node.Info.Hardware.Threads))}"
                    + $"cpuTotal:\n    user: {looks}\n    system: {looks}\n",
                Updated: node.BootedAt.AddSeconds(looks * 30) + node.ClockError
            ),
        ];
    }

    private static IEnumerable<ResourceBody> Versions(RehearsedNode node) =>
        [new("version", $"name: Talos\nversion: {node.Traits.Version}\n")];

    /// <summary>
    /// Renders the running services. Talos has no resource for a service that is not running (Talos: controllers/v1alpha1/service.go).
    /// </summary>
    private static IEnumerable<ResourceBody> Services(RehearsedNode node) =>
        node
            .Services.Where(service => service.State == "Running")
            .Select(service => new ResourceBody(
                service.Id,
                $"running: true\nhealthy: {Bool(service.Healthy == true)}\nunknown: {Bool(service.Healthy is null)}\n"
            ));

    private static IEnumerable<ResourceBody> TimeStatuses(RehearsedNode node) =>
        [new("node", $"synced: {Bool(node.TimeSynced)}\nepoch: 0\nsyncDisabled: false\n")];
}
