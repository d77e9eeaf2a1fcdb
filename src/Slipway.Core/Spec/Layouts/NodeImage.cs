using System.ComponentModel;
using System.Text.RegularExpressions;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Filter;
using Slipway.Core.Layouts;

namespace Slipway.Core.Installers;

/// <summary>The installer image that a node should be installed from.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record NodeImage
{
    /// <summary>The reference that goes into <c>install.image</c>, and into an upgrade unless there is an <see cref="Archive"/>.</summary>
    public required string Reference { get; init; }

    /// <summary>
    /// The path of the archive that the node receives and upgrades to after it is installed from <see cref="Reference"/>; null if the node
    /// pulls its image from a registry.
    /// </summary>
    public string? Archive { get; init; }

    /// <summary>The image's display name: the archive's file name, or else the reference.</summary>
    public string Name => Archive is null ? Reference : Path.GetFileName(Archive);

    /// <summary>Advice on how to rebuild the image so that a node recognizes it as new.</summary>
    public string Anew => Archive is null && !IsBuiltHere ? "rebuild it under another repository name" : "rebuild it";

    /// <summary>True for the unmodified installer that Siderolabs publishes for each Talos release up to 1.13.</summary>
    public bool IsStock { get; init; }

    /// <summary>
    /// True for a custom image: <see cref="Reference"/> is neither Siderolabs' stock installer nor from an image factory.
    /// </summary>
    public bool IsOwn => IsOwnReference(Reference);

    /// <summary>True for an installer that Slipway builds and names.</summary>
    public bool IsBuiltHere => InstallerTag.Find(Name) is not null;

    /// <summary>
    /// True if the node needs the XDP filter and the spec names no installer for it. 'up' then builds the <see cref="Archive"/> when a node
    /// has to receive it. Digests differ between builds, so the image is identified by its <see cref="Name"/>, which is derived from its
    /// inputs.
    /// </summary>
    internal bool IsBuiltByUp { get; init; }

    /// <summary>True if 'up' can provide this image without an operator's build.</summary>
    internal bool CanUpBuild => IsBuiltByUp && AcceptsArchive(Talos);

    public required ReleaseVersion Talos { get; init; }

    public bool SecureBoot { get; init; }

    internal string Platform { get; init; } = TalosPlatforms.Metal;

    /// <summary>True if <see cref="Reference"/> is signed for Secure Boot. For a custom image, this relies on the spec.</summary>
    internal bool HasSignedReference => IsOwn ? SecureBoot : NamesSecureBoot(Reference);

    /// <summary>
    /// The schematic that must be registered with the image factory for <see cref="Reference"/>, even if an archive replaces it later.
    /// </summary>
    public Schematic? ReferenceSchematic { get; init; }

    /// <summary>
    /// For a node with an archive: its initial installer without any kernel arguments, as Slipway releases up to state format 7 chose it.
    /// </summary>
    internal string? ReferenceWithoutArguments { get; init; }

    /// <summary>
    /// For a node with an archive: its initial installer with the arguments of <see cref="FirstBootArguments.ListPublicAsSpelled"/>, as an
    /// earlier Slipway release chose it.
    /// </summary>
    internal string? ReferenceWithArgumentsAsSpelled { get; init; }

    /// <summary>
    /// For a node with an archive: its initial installer with all kernel arguments that are not secret. The spec's checksum uses this
    /// reference, so that it covers those arguments.
    /// </summary>
    internal string? ReferenceWithAllArguments { get; init; }

    /// <summary>Other initial installers that previous Slipway releases wrote into the machine config for the same spec.</summary>
    internal IEnumerable<string> PreviousReferences =>
        new[] { ReferenceWithoutArguments, ReferenceWithArgumentsAsSpelled }.OfType<string>().Except([Reference]);

    /// <summary>Extensions of the cluster, the profile and the node, as <c>vendor/name</c>; sorted.</summary>
    public IReadOnlyList<string> ListedExtensions { get; init; } = [];

    /// <summary>The image's schematic; null for a custom image and for the stock installer of Talos up to 1.13.</summary>
    public Schematic? Schematic { get; init; }

    /// <summary>
    /// The schematic id that an installed node reports. It is also known for a custom image from an image factory. Null for any other
    /// image.
    /// </summary>
    public string? SchematicId { get; init; }

    /// <summary>The extensions that the spec lists for this image, by the names that nodes report.</summary>
    public IReadOnlyList<string> Extensions { get; init; } = [];

    /// <summary>The required version of the filter's extension; null if any version is accepted or the image has no filter.</summary>
    public ReleaseVersion? FilterVersion { get; init; }

    /// <summary>The kernel arguments that the node should boot with, from all sources.</summary>
    public IReadOnlyList<string> KernelArguments { get; init; } = [];

    public static NodeImage Select(ClusterSpec spec, NodeSpec node)
    {
        var layout = NodeLayout.Create(node);
        var talos = spec.TalosOf(node);
        var extensions = spec.Extensions.Union(node.Layout?.Extensions ?? []).Union(node.Extensions).Order(StringComparer.Ordinal).ToList();
        var image = new NodeImage
        {
            Reference = "",
            Talos = talos,
            SecureBoot = node.SecureBoot ?? spec.SecureBoot,
            Platform = node.Platform,
            ListedExtensions = extensions,
            Extensions = [.. extensions.Select(extension => extension[(extension.IndexOf('/', StringComparison.Ordinal) + 1)..])],
            KernelArguments = layout.KernelArguments,
        };
        var (own, archive) = OwnOf(spec, node);
        if (archive is not null)
        {
            image = own is null ? WithFirstInstaller(spec, node, image) : image with { Reference = own };
            image = image with { Archive = archive };
        }
        else if (own is not null)
        {
            image = image with { Reference = own, SchematicId = IdIn(own) };
        }
        else if (AgentConfigJson.IsWanted(spec, node) && !extensions.Exists(FilterExtension.Is))
        {
            // Build an installer with the filter, unless the spec lists the filter as an extension from the operator's own image factory.
            var tag = InstallerTag.For(image, spec.Xdp.Version ?? ReleaseVersion.Parse(FilterExtension.Version));
            image = WithFirstInstaller(spec, node, image);
            image = image with { Archive = Path.Combine(spec.InstallerFolder, tag.FileName), IsBuiltByUp = true };
        }
        else
        {
            return FromFactory(spec, image, new() { KernelArguments = layout.KernelArguments, Extensions = extensions });
        }

        return image.IsBuiltHere || BringsFilter(spec, image.Reference, archive) ? WithFilter(image, spec) : image;
    }

    /// <summary>True if this Talos version can receive an installer archive through its API.</summary>
    internal static bool AcceptsArchive(ReleaseVersion talos) => talos.IsAtLeast(1, 13);

    /// <summary>
    /// Lists the extensions that an upgrade may remove from the node. This includes the filter, unless the node is for a validator.
    /// </summary>
    internal static IEnumerable<string> Droppable(ClusterSpec spec, NodeSpec node) =>
        ValidatorNodes.Contains(node) ? spec.DropExtensions : spec.DropExtensions.Append(FilterExtension.Name);

    internal static bool IsOfficial(string extension) =>
        extension.StartsWith("siderolabs/", StringComparison.Ordinal) && !FilterExtension.Is(extension);

    /// <summary>
    /// Returns the installer image and archive that the spec names. The node overrides its profile, which overrides the cluster. If both
    /// are set, the node is installed from the image and then upgraded to the archive.
    /// </summary>
    private static (string? Image, string? Archive) OwnOf(ClusterSpec spec, NodeSpec node)
    {
        (string? Image, string? Archive)[] words =
        [
            (node.InstallerImage, node.InstallerArchive),
            (node.Layout?.InstallerImage, node.Layout?.InstallerArchive),
            (spec.InstallerImage, spec.InstallerArchive),
        ];
        return (
            words.FirstOrDefault(word => word.Image is not null).Image,
            words.FirstOrDefault(word => (word.Image ?? word.Archive) is not null).Archive
        );
    }

    /// <summary>
    /// Chooses the system that a blank machine runs until it receives its archive. That system must boot and reach the network, which may
    /// depend on firmware and on kernel arguments. Arguments that only tune the machine can wait, so they need no image factory.
    /// </summary>
    private static NodeImage WithFirstInstaller(ClusterSpec spec, NodeSpec node, NodeImage image)
    {
        var schematic = new Schematic { Extensions = [.. image.ListedExtensions.Where(IsOfficial)] };
        var arguments = FirstBootArguments.ListPublic(node);
        var first = Choose(arguments.Where(argument => !FirstBootArguments.CanWaitForArchive(argument, spec, node)));
        return image with
        {
            Reference = first.Reference,
            ReferenceSchematic = first.Schematic,
            ReferenceWithoutArguments = arguments.Count == 0 ? null : Choose([]).Reference,
            ReferenceWithArgumentsAsSpelled = arguments.Count == 0 ? null : Choose(FirstBootArguments.ListPublicAsSpelled(node)).Reference,
            ReferenceWithAllArguments = arguments.Count == 0 ? null : Choose(arguments).Reference,
        };

        NodeImage Choose(IEnumerable<string> chosen) => FromFactory(spec, image, schematic with { KernelArguments = [.. chosen] });
    }

    /// <summary>Uses the stock installer if nothing is added to it. Talos 1.14 and later have no stock installer.</summary>
    private static NodeImage FromFactory(ClusterSpec spec, NodeImage image, Schematic schematic)
    {
        var isUnmodified = schematic.IsEmpty && image is { SecureBoot: false, Platform: TalosPlatforms.Metal };
        if (isUnmodified && !image.Talos.IsAtLeast(1, 14))
        {
            return image with { Reference = TalosRelease.DefaultInstaller(image.Talos), IsStock = true };
        }

        var variant = image.SecureBoot ? "-secureboot" : "";
        return image with
        {
            Reference = $"{spec.ImageFactory}/{image.Platform}-installer{variant}/{schematic.Id}:{image.Talos}",
            Schematic = schematic,
            ReferenceSchematic = schematic,
            SchematicId = schematic.Id,
        };
    }

    /// <summary>
    /// True if a validator node uses this custom installer. The installer then contains the filter on every node that uses it.
    /// </summary>
    private static bool BringsFilter(ClusterSpec spec, string image, string? archive)
    {
        if (spec.Xdp.Mode == FilterMode.Off)
        {
            return false;
        }

        var installers = spec.Nodes.Where(ValidatorNodes.Contains).Select(node => OwnOf(spec, node));
        return installers.Any(other => other.Archive == archive && (archive is not null || other.Image == image));
    }

    private static NodeImage WithFilter(NodeImage image, ClusterSpec spec) =>
        image with
        {
            Extensions = [.. image.Extensions.Append(FilterExtension.Name).Distinct()],
            FilterVersion = spec.Xdp.Version ?? InstallerTag.Find(image.Name)?.Filter,
        };

    /// <summary>The schematic's id in an image factory's reference, or null.</summary>
    public static string? IdIn(string reference) =>
        FactoryPattern().Match(reference) is { Success: true } match ? match.Groups["id"].Value : null;

    /// <summary>The platform in an image factory's reference, or null.</summary>
    internal static string? PlatformIn(string reference) =>
        FactoryPattern().Match(reference).Groups["platform"] is { Success: true } named ? named.Value : null;

    /// <summary>True for an image factory's reference to an installer that is signed for Secure Boot.</summary>
    internal static bool NamesSecureBoot(string reference) => reference.Contains("installer-secureboot/", StringComparison.Ordinal);

    /// <summary>True for an installer whose name shows that it is not signed for Secure Boot.</summary>
    internal static bool IsUnsigned(string reference) => !IsOwnReference(reference) && !NamesSecureBoot(reference);

    /// <summary>True for the stock installer and for an installer of the public image factory. Neither can contain the filter.</summary>
    internal static bool IsPublic(string reference) =>
        Images.Repository(reference) == Images.PlainInstaller
        || reference.StartsWith($"{ClusterSpec.PublicFactory}/", StringComparison.Ordinal);

    private static bool IsOwnReference(string reference) =>
        IdIn(reference) is null && Images.Repository(reference) != Images.PlainInstaller;

    [GeneratedRegex("/(?:(?<platform>[a-z0-9-]+)-)?installer(?:-secureboot)?/(?<id>[0-9a-f]{64})[:@]", RegexOptions.CultureInvariant)]
    private static partial Regex FactoryPattern();
}
