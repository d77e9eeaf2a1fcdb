using System.Security.Cryptography;
using Slipway.Core.Files;
using Slipway.Core.Installers;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;

namespace Slipway.Rehearsal;

/// <summary>
/// Simulates installers, in a registry or in archives, that contain what a spec declares. The spec is reread on every lookup.
/// </summary>
public static class SpecInstallers
{
    /// <param name="path">
    /// A cluster.yaml. Lookups return null while the file is unreadable, and for installers that it does not name.
    /// </param>
    /// <returns>A lookup of extension names by image. An archive is identified by <c>sha256:</c> and the digest of its file.</returns>
    public static Func<string, IReadOnlyList<string>?> In(string path) => image => Find(path, image)?.Extensions;

    /// <summary>Returns a lookup of the kernel arguments in installers that Slipway built. Other installers have none.</summary>
    public static Func<string, IReadOnlyList<string>?> ArgumentsIn(string path) =>
        image => Find(path, image) is { IsBuiltHere: true } known ? ListArguments(known) : null;

    /// <summary>
    /// Like <see cref="ArgumentsIn"/>, but assumes that every installer contains the kernel arguments that the spec requests.
    /// </summary>
    internal static Func<string, IReadOnlyList<string>?> WantedArgumentsIn(string path) =>
        image => Find(path, image) is { } known ? ListArguments(known) : null;

    /// <summary>Returns the packet filter's version from the installer's tag, or else the version that the spec requests.</summary>
    internal static ReleaseVersion? FindFilter(string path, string image) =>
        Find(path, image) is { } known ? InstallerTag.Find(known.Name)?.Filter ?? known.FilterVersion : null;

    internal static IEnumerable<NodeImage> ReadAll(string path) =>
        ReadSpec(path) is { } spec ? spec.Nodes.Select(node => NodeImage.Select(spec, node)) : [];

    /// <summary>Returns null if the file is invalid or cannot be read. File.Exists is true even for a dangling symbolic link.</summary>
    private static ClusterSpec? ReadSpec(string path)
    {
        try
        {
            return File.Exists(path) ? SpecReader.Read(path, RegularFile.ReadText(path)).Spec : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static IReadOnlyList<string> ListArguments(NodeImage image) =>
        image.Platform == TalosPlatforms.Metal ? image.KernelArguments : [$"talos.platform={image.Platform}", .. image.KernelArguments];

    private static NodeImage? Find(string path, string image) =>
        ReadAll(path).FirstOrDefault(known => Is(known, image, Path.GetDirectoryName(path)!));

    private static bool Is(NodeImage known, string image, string folder)
    {
        if (known.Archive is not { } archive)
        {
            return known.Reference.Split("@sha256:")[0] == image.Split("@sha256:")[0];
        }

        var file = UserPaths.Resolve(archive, folder);
        return image.StartsWith("sha256:", StringComparison.Ordinal)
            && File.Exists(file)
            && image == $"sha256:{Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file)))}";
    }
}

/// <summary>
/// Simulates an Image Factory that knows a spec's schematics, as a real one does after the output of 'slipway schematic' is posted to it.
/// The spec is reread on every lookup, so an operator can edit it while the machines run.
/// </summary>
public static class SpecSchematics
{
    /// <param name="path">A cluster.yaml. Lookups return null while the file is unreadable.</param>
    public static Func<string, Schematic?> In(string path) =>
        id => SpecInstallers.ReadAll(path).Select(image => image.ReferenceSchematic).FirstOrDefault(schematic => schematic?.Id == id);

    /// <summary>
    /// Returns a substitute for a schematic that the spec names only by id. It is assumed to contain everything that its nodes need.
    /// </summary>
    internal static Schematic? Assume(string path, string id) =>
        SpecInstallers.ReadAll(path).Where(image => NodeImage.IdIn(image.Reference) == id).ToList() is [_, ..] images
            ? new Schematic
            {
                KernelArguments = [.. images.SelectMany(image => image.KernelArguments).Distinct()],
                Extensions =
                [
                    .. images
                        .SelectMany(image => image.ListedExtensions.Concat(image.Archive is null ? image.Extensions : []))
                        .DistinctBy(name => name.Split('/')[^1]),
                ],
            }
            : null;
}
