using Slipway.Core.Doctor;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Rules;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Drafting;

/// <summary>
/// The 'talos' key of a drafted node: the installer settings that the hardware needs or that are copied from the booted image.
/// </summary>
internal sealed record DraftImage
{
    private const string StubFilter = $"example/{FilterExtension.Name}";

    /// <summary>Kernel arguments that only give a blank machine its network or its config. The spec replaces them.</summary>
    private static readonly string[] s_onlyForBooting = ["ip", "bond", "vlan", "talos.config", "talos.halt_if_installed", "siderolink.api"];

    /// <summary>The parts of the booted image that a spec cannot request from an image factory.</summary>
    public IReadOnlyList<string> Lost { get; private init; } = [];

    private ReleaseVersion? Version { get; init; }

    private string Platform { get; init; } = TalosPlatforms.Metal;

    private List<string> Extensions { get; init; } = [];

    private List<string> KernelArguments { get; init; } = [];

    private bool SecureBoot { get; init; }

    public static DraftImage Read(DraftNode node)
    {
        var boot = node.Detail.BootedImage ?? new BootObservation();
        var firmware = node.Observation.Links.SelectMany(link => NicDriver.Find(link.Driver)?.Extensions ?? []).ToList();
        // Skip the XDP filter extension, which Slipway adds itself. A machine reports extension names without a vendor; for an image
        // factory's image, the vendor is siderolabs, because a factory serves only official extensions.
        var names = boot.Extensions.Select(extension => extension.Name).Where(name => name != FilterExtension.Name).ToList();
        var official = boot.Schematic?.Extensions ?? (boot.SchematicId is null ? [] : names.ConvertAll(name => $"siderolabs/{name}"));
        var foreign = boot.SchematicId is null ? names.FindAll(name => !firmware.Contains($"siderolabs/{name}")) : [];

        // Keep the kernel arguments that are attributed to the firmware, because they may really come from the boot loader. Repeating a
        // real firmware argument is harmless.
        var added = ImageLosses.FindAddedArguments(boot with { FirmwareArguments = [] }).ToList();
        // The spec uses the current NIC names, so keep net.ifnames even if it came from the boot loader.
        var naming = added.Where(word => word.StartsWith("net.ifnames=", StringComparison.Ordinal));
        var hasUnreadSchematic = boot is { SchematicId: not null, Schematic: null } && boot.SchematicId != Schematic.Empty.Id;
        var ofImage = hasUnreadSchematic ? added : boot.Schematic?.KernelArguments ?? [];
        var arguments = ofImage.Union(naming).Where(IsForInstalledSystem).ToLookup(CanBeWritten);
        var platform = boot.Platform ?? TalosPlatforms.Metal;
        var isKnown = TalosPlatforms.All.Contains(platform);

        List<string> lost =
        [
            .. foreign.Select(name => $"the extension {name}"),
            .. arguments[false].Select(word => $"the kernel argument {word.Split('=')[0]}"),
        ];
        if (hasUnreadSchematic)
        {
            lost.Add($"any other settings of schematic {boot.SchematicId}");
        }

        if (!isKnown)
        {
            lost.Add($"the platform {platform}");
        }

        string[] stubs = node.HasStubFilter ? [StubFilter] : [];
        return new()
        {
            Version = node.Talos,
            Platform = isKnown ? platform : TalosPlatforms.Metal,
            Extensions = [.. firmware.Union(official).Where(LayoutFormats.Extension.IsValid), .. stubs],
            KernelArguments = [.. arguments[true]],
            SecureBoot = node.Observation.SecureBoot == true,
            Lost = [.. lost],
        };
    }

    /// <summary>
    /// Keeps only the settings that a node of the existing spec also has. The spec may name a fixed installer image, which additional
    /// settings would not match.
    /// </summary>
    public DraftImage LimitTo(IReadOnlyCollection<NodeSpec> others) =>
        new()
        {
            Platform = others.Any(other => other.Platform == Platform) ? Platform : TalosPlatforms.Metal,
            Extensions = [.. Extensions.Intersect(others.SelectMany(other => other.Extensions))],
            KernelArguments = [.. KernelArguments.Intersect(others.SelectMany(other => other.KernelArgs))],
            SecureBoot = SecureBoot && others.Any(other => other.SecureBoot == true),
        };

    /// <summary>Lists the parts of this image that <paramref name="other"/> lacks.</summary>
    public List<string> ListBeyond(DraftImage other) =>
        [
            .. Platform == other.Platform ? [] : new[] { $"the platform {Platform}" },
            .. Extensions.Except(other.Extensions),
            .. KernelArguments.Except(other.KernelArguments),
        ];

    public void Write(CommentedYamlBuilder lines)
    {
        if (ListKeys().ToList() is [_, ..] keys)
        {
            lines.Append(4, "talos:");
            keys.ForEach(key => lines.Append(6, key));
        }
    }

    /// <summary>
    /// True if the installed node should keep this kernel argument. Profile arguments are dropped: a wiped node still runs the image of its
    /// previous profile, and the new profile generates its own.
    /// </summary>
    private static bool IsForInstalledSystem(string word) =>
        !s_onlyForBooting.Any(name =>
            word.StartsWith($"{name}=", StringComparison.Ordinal) || word.StartsWith($"{name}.", StringComparison.Ordinal)
        )
        && !word.StartsWith("talos.platform=", StringComparison.Ordinal)
        && !ProfileRules.IsMandatory(word)
        && ProfileRules.FindSection(word) is null;

    /// <summary>True if the kernel argument is valid and cannot contain a secret. The spec is committed to git.</summary>
    public static bool CanBeWritten(string word) => LayoutFormats.KernelArgument.IsValid(word) && KernelArgumentText.Mask(word) == word;

    private IEnumerable<string> ListKeys()
    {
        if (Version is not null)
        {
            yield return $"version: {Version} # the machine booted an older Talos minor version than the cluster's";
        }

        if (Platform != TalosPlatforms.Metal)
        {
            yield return $"platform: {Platform} # as in the booted image";
        }

        if (Extensions.Count > 0)
        {
            var origin = Extensions.Contains(StubFilter)
                ? "the XDP filter is a stub for simulated machines"
                : "from the booted image, plus any firmware that the NICs need";
            yield return $"extensions: [{string.Join(", ", Extensions)}] # {origin}";
        }

        if (KernelArguments.Count > 0)
        {
            yield return $"kernelArgs: [{string.Join(", ", KernelArguments.Select(YamlOutput.Quote))}] # as in the booted image";
        }

        if (SecureBoot)
        {
            yield return "secureBoot: true # the machine booted with Secure Boot, so it needs a signed installer";
        }
    }
}
