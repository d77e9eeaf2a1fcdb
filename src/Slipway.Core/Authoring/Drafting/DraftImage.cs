using Slipway.Core.Doctor;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Rules;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Drafting;

/// <summary>The key 'talos' of a drafted node: what its installer needs for the hardware, and keeps of the image that it booted.</summary>
internal sealed record DraftImage
{
    /// <summary>These arguments bring a blank machine onto the network, or get it a config. The spec takes their place.</summary>
    private static readonly string[] s_onlyForBooting = ["ip", "bond", "vlan", "talos.config", "talos.halt_if_installed", "siderolink.api"];

    /// <summary>The parts of the booted image that a spec cannot ask an image factory for.</summary>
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
        // Slipway adds the filter itself. A machine names no vendors, but an image factory has only official extensions.
        var names = boot.Extensions.Select(extension => extension.Name).Where(name => name != FilterExtension.Name).ToList();
        var official = boot.Schematic?.Extensions ?? (boot.SchematicId is null ? [] : names.ConvertAll(name => $"siderolabs/{name}"));
        var foreign = boot.SchematicId is null ? names.FindAll(name => !firmware.Contains($"siderolabs/{name}")) : [];

        // A boot loader's line can look like the firmware's arguments, and repeating one of those does no harm.
        var added = ImageLosses.FindAddedArguments(boot with { FirmwareArguments = [] }).ToList();
        // The spec names the NICs as they are called now, also when a boot loader's line chose those names.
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

        return new()
        {
            Version = node.Talos,
            Platform = isKnown ? platform : TalosPlatforms.Metal,
            Extensions = [.. firmware.Union(official).Where(LayoutFormats.Extension.IsValid)],
            KernelArguments = [.. arguments[true]],
            SecureBoot = node.Observation.SecureBoot == true,
            Lost = [.. lost],
        };
    }

    /// <summary>
    /// Keeps only what a node of an existing spec has too. That spec may name an installer, which anything more would describe wrongly.
    /// </summary>
    public DraftImage LimitTo(IReadOnlyCollection<NodeSpec> others) =>
        new()
        {
            Platform = others.Any(other => other.Platform == Platform) ? Platform : TalosPlatforms.Metal,
            Extensions = [.. Extensions.Intersect(others.SelectMany(other => other.Extensions))],
            KernelArguments = [.. KernelArguments.Intersect(others.SelectMany(other => other.KernelArgs))],
            SecureBoot = SecureBoot && others.Any(other => other.SecureBoot == true),
        };

    /// <summary>Names the parts of this image that another one lacks.</summary>
    public List<string> ListBeyond(DraftImage other) =>
        [
            .. Platform == other.Platform ? [] : new[] { $"the platform {Platform}" },
            .. Extensions.Except(other.Extensions),
            .. KernelArguments.Except(other.KernelArguments),
        ];

    public void Write(DraftLines lines)
    {
        if (ListKeys().ToList() is [_, ..] keys)
        {
            lines.Append(4, "talos:");
            keys.ForEach(key => lines.Append(6, key));
        }
    }

    /// <summary>A wiped node still runs the image of its former profile, whose arguments follow from the new one.</summary>
    private static bool IsForInstalledSystem(string word) =>
        !s_onlyForBooting.Any(name =>
            word.StartsWith($"{name}=", StringComparison.Ordinal) || word.StartsWith($"{name}.", StringComparison.Ordinal)
        )
        && !word.StartsWith("talos.platform=", StringComparison.Ordinal)
        && !ProfileRules.IsMandatory(word)
        && ProfileRules.FindSection(word) is null;

    /// <summary>The spec goes into git, so it gets no argument that may hold a secret.</summary>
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
            yield return $"extensions: [{string.Join(", ", Extensions)}] # from the booted image, plus any firmware that the NICs need";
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
