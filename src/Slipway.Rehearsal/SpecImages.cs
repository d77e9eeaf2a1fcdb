using System.Security.Cryptography;
using Slipway.Core.Files;
using Slipway.Core.Installers;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;

namespace Slipway.Rehearsal;

/// <summary>Installers that hold what a spec says of them, in a registry or in archives. The spec is read anew at each question.</summary>
public static class SpecInstallers
{
    /// <param name="path">A cluster.yaml; while it cannot be read, and of an installer that it does not name, nothing is known.</param>
    /// <returns>Knows an archive by <c>sha256:</c> and the digest of its file.</returns>
    public static Func<string, IReadOnlyList<string>?> In(string path) => image => Find(path, image)?.Extensions;

    /// <summary>The kernel arguments of those that Slipway built and named; others have none.</summary>
    public static Func<string, IReadOnlyList<string>?> ArgumentsIn(string path) =>
        image => Find(path, image) is { IsBuiltHere: true } known ? ListArguments(known) : null;

    /// <summary>The same, as if every installer had been built for the spec.</summary>
    internal static Func<string, IReadOnlyList<string>?> WantedArgumentsIn(string path) =>
        image => Find(path, image) is { } known ? ListArguments(known) : null;

    /// <summary>The version of the filter in the installer's name, or else the one that the spec asks for.</summary>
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
/// An image factory that knows what a spec asks of it, as a real one does once 'slipway schematic' was posted to it. The file is
/// read anew at each question, so that an operator can change it while the machines stand.
/// </summary>
public static class SpecSchematics
{
    /// <param name="path">A cluster.yaml; while it cannot be read, nothing is known.</param>
    public static Func<string, Schematic?> In(string path) =>
        id => SpecInstallers.ReadAll(path).Select(image => image.ReferenceSchematic).FirstOrDefault(schematic => schematic?.Id == id);

    /// <summary>A schematic that the spec names only by its id cannot be read. It is taken to have all that its nodes need.</summary>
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
