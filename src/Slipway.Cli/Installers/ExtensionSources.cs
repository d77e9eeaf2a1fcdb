using Slipway.Cli.Commands;
using Slipway.Cli.Input;
using Slipway.Core.Failures;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.Extension.Checking;
using Slipway.Extension.Oci;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;

namespace Slipway.Cli.Installers;

/// <summary>An extension for the imager.</summary>
/// <param name="Name">The name without its vendor, from the manifest or the last part of the repository name.</param>
/// <param name="Place">An image reference, or the full path of a .tar file or an OCI layout folder.</param>
/// <param name="Version">Null when it was not read.</param>
internal sealed record ExtensionSource(string Name, string Place, bool IsLocal, ReleaseVersion? Version = null);

/// <summary>
/// Finds an image for each extension of an installer: on the command line, next to the slipway executable, or in the image factory.
/// </summary>
internal sealed class ExtensionSources(CommandContext context, ClusterSpec spec, IReadOnlyList<ExtensionSource> given)
{
    public const string FilterFile = $"{FilterExtension.Name}.tar";

    public const string BuildHint = $"a release includes it next to slipway; in Slipway's sources, image/build.sh builds {FilterFile}";

    private readonly Dictionary<ReleaseVersion, IReadOnlyDictionary<string, string>> _official = [];

    public ExtensionSource Filter => given.First(source => source.Name == FilterExtension.Name);

    /// <param name="arguments">Values of --extension.</param>
    /// <param name="home">Folder of the slipway program.</param>
    /// <param name="isPrinted">
    /// True if the commands are only printed. They may run on another machine, so the filter's file need not exist here.
    /// </param>
    /// <exception cref="BadInputException">An extension is missing, invalid, given twice, or not the version in the spec.</exception>
    public static ExtensionSources Read(
        CommandContext context,
        ClusterSpec spec,
        IEnumerable<string> arguments,
        string home,
        bool isPrinted
    )
    {
        var given = arguments.Select(argument => Read(context, argument)).Distinct().ToList();
        if (given.CountBy(source => source.Name).FirstOrDefault(name => name.Value > 1).Key is { } twice)
        {
            throw TextFiles.Bad("--extension", $"two images are given for {twice}", "one image for each extension");
        }

        if (!given.Exists(source => source.Name == FilterExtension.Name))
        {
            given.Insert(0, FindFilter(context, home, isPrinted));
        }

        var sources = new ExtensionSources(context, spec, given);
        sources.CheckFilterVersion();
        foreach (var unlisted in given.Where(source => source.Name != FilterExtension.Name && !sources.IsListed(source)))
        {
            context.Output.Warn($"{unlisted.Name} is not in talos.extensions: list it there, or later installers will lack it");
            foreach (var service in ServiceDocuments.FindWaiting([unlisted.Name], documents: []))
            {
                context.Output.Warn($"{service.Problem}; once it is listed, 'slipway validate' checks that each node has one");
            }
        }

        return sources;
    }

    /// <summary>
    /// Collects an installer's extensions: the XDP filter, those that the spec lists for the image, and those from the command line that no
    /// node lists.
    /// </summary>
    /// <exception cref="SlipwayException">An extension cannot be found.</exception>
    public async Task<IReadOnlyList<ExtensionSource>> CollectAsync(NodeImage image, CancellationToken cancellationToken)
    {
        var chosen = given.Where(source => source == Filter || image.Extensions.Contains(source.Name) || !IsListed(source)).ToList();
        foreach (var local in chosen.Where(source => source.IsLocal && Path.Exists(source.Place)))
        {
            // Validate the extension here, because the imager checks only its Talos version range.
            SpecFolder.ThrowIfErrors(ExtensionChecker.Check(local.Place, local.Place, image.Talos, CheckLimits.Default).Findings);
        }

        var open = image.ListedExtensions.Where(listed => !chosen.Exists(source => source.Name == ShortName(listed))).ToList();
        if (open.Count == 0)
        {
            return chosen;
        }

        var official = await ListOfficialAsync(image.Talos, open, cancellationToken);
        if (open.FindAll(listed => !official.ContainsKey(listed)) is [var first, ..] missing)
        {
            throw TextFiles.Bad(
                context.Settings.File ?? GlobalOptions.DefaultFile,
                $"the installer would lack {string.Join(", ", missing)}: {spec.ImageFactory} has no such extension for Talos {image.Talos}",
                "an official extension, or its image as --extension",
                (DidYouMean.Suggest(first, official.Keys) ?? FindRenamed(first, official.Keys)) is { } similar
                    ? $"did you mean '{similar}'?"
                    : GiveHint(missing)
            );
        }

        return [.. chosen, .. open.Select(listed => new ExtensionSource(ShortName(listed), official[listed], IsLocal: false))];
    }

    /// <summary>Guesses the new name of a renamed extension. Most renames add or remove a suffix, as in i915-ucode to i915.</summary>
    private static string? FindRenamed(string name, IEnumerable<string> known) =>
        known.FirstOrDefault(other =>
            name.StartsWith($"{other}-", StringComparison.Ordinal) || other.StartsWith($"{name}-", StringComparison.Ordinal)
        );

    private static string ShortName(string name) => name[(name.LastIndexOf('/') + 1)..];

    private static string GiveHint(List<string> missing) =>
        $"name the images yourself: {InstallerTag.Command} "
        + string.Join(' ', missing.Select(name => $"--extension REGISTRY/{name}:VERSION"));

    private static ExtensionSource FindFilter(CommandContext context, string home, bool isPrinted)
    {
        string[] places = [context.FullPath(FilterFile), Path.Combine(home, FilterFile)];
        if (Array.Find(places, File.Exists) is { } found)
        {
            var source = Read(context, found);
            return source.Name == FilterExtension.Name
                ? source
                : throw TextFiles.Bad(found, $"it holds the extension {source.Name}", FilterExtension.Name, BuildHint);
        }

        var problem = $"not found in this directory or in {Path.TrimEndingDirectorySeparator(home)}";
        if (!isPrinted)
        {
            throw TextFiles.Bad(
                FilterFile,
                problem,
                "the XDP filter's extension, in one of these directories or as --extension",
                BuildHint
            );
        }

        context.Output.Warn($"{FilterFile}: {problem}; the commands need it: {BuildHint}");
        return new ExtensionSource(FilterExtension.Name, places[0], IsLocal: true);
    }

    /// <param name="argument">A path or an image reference.</param>
    public static ExtensionSource Read(CommandContext context, string argument)
    {
        var path = context.FullPath(argument);
        if (!Path.Exists(path))
        {
            return ReadReference(argument, path);
        }

        var report = ExtensionChecker.Check(argument, path, null, CheckLimits.Default);
        SpecFolder.ThrowIfErrors(report.Findings);
        var manifest = report.Images[0].Extension!;
        return new(manifest.Name, path, IsLocal: true, ReleaseVersion.TryParse(manifest.Version, out var version) ? version : null);
    }

    private static ExtensionSource ReadReference(string argument, string path)
    {
        if (!LayoutWriter.IsTar(argument) && ImageReference.TryParse(argument, out var reference))
        {
            // Reject a bare name, which would resolve to Docker Hub's latest image of that name, from an unknown owner.
            var isBareName = reference is { Registry: null, Tag: null, Digest: null };
            if (!isBareName)
            {
                return new ExtensionSource(ShortName(reference.Repository), argument, IsLocal: false);
            }
        }

        var hint = ShortName(path) == FilterFile ? BuildHint : null;
        throw TextFiles.Bad(argument, "file not found", "an extension image: a file, or REGISTRY/NAME:TAG", hint);
    }

    private bool IsListed(ExtensionSource source) => spec.Nodes.Any(node => NodeImage.Select(spec, node).Extensions.Contains(source.Name));

    private void CheckFilterVersion()
    {
        if (Filter.Version is not { } version)
        {
            return;
        }

        if (spec.Xdp.Version is { } wanted && wanted != version)
        {
            throw TextFiles.Bad(
                Filter.Place,
                $"it holds {FilterExtension.Name} {version}, but xdp.version is {wanted}",
                "the same version in both places",
                $"remove xdp.version from the spec, or give {wanted} as --extension"
            );
        }

        if (FilterExtension.IsOutdated(version.ToString()))
        {
            context.Output.Warn(
                $"{Filter.Place} holds version {version}, but this slipway comes with {FilterExtension.Version}; "
                    + $"replace or remove the file: {BuildHint}"
            );
        }
    }

    private async Task<IReadOnlyDictionary<string, string>> ListOfficialAsync(
        ReleaseVersion talos,
        List<string> needed,
        CancellationToken cancellationToken
    )
    {
        try
        {
            using var factory = new Talos.Api.ImageFactoryClient();
            return _official.GetValueOrDefault(talos)
                ?? (_official[talos] = await factory.ListExtensionsAsync(spec.ImageFactory, talos, cancellationToken));
        }
        catch (SlipwayException error)
        {
            throw new SlipwayException(error.Reason, $"the installer would lack {string.Join(", ", needed)}", error)
            {
                Expected = $"their images for Talos {talos} from the Image Factory {spec.ImageFactory}",
                Found = error.Message,
                Hint = $"{GiveHint(needed)}; the file image-digests in ghcr.io/siderolabs/extensions:{talos} lists the official ones",
            };
        }
    }
}
