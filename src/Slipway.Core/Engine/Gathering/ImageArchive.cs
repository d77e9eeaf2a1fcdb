using System.ComponentModel;
using System.Formats.Tar;
using System.Text.Json;
using System.Text.Json.Serialization;
using Slipway.Core.Files;

namespace Slipway.Core.Installers.Effects;

/// <summary>Reads a container image that is stored in a single tar file, as written by the Talos imager.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ImageArchive
{
    /// <summary>The manifest file of an archive in Docker's format.</summary>
    private const string Manifest = "manifest.json";

    /// <summary>Index file of an OCI layout.</summary>
    private const string Index = "index.json";

    private const int MaxManifestBytes = 1 << 20;

    /// <summary>Returns the path of the only image archive in a folder.</summary>
    /// <exception cref="SlipwayException">The folder does not have exactly one tar file, or that file is not an image.</exception>
    public static string In(string folder)
    {
        var tars = Directory.GetFiles(folder, "*.tar");
        if (tars is [var tar] && Names(tar) is not null)
        {
            return tar;
        }

        throw new SlipwayException(FailureReason.Rejected, "the imager succeeded but wrote no installer")
        {
            Expected = "one image as .tar",
            Found = tars.Length == 1 ? $"{Path.GetFileName(tars[0])}, which is not an image" : $"{tars.Length} tar files",
            Hint = "is it Talos' imager?",
        };
    }

    /// <summary>
    /// Reads the image's names from Docker's manifest.json (<c>RepoTags</c>). Empty for an OCI layout and for an
    /// image without a name; null if the file is not an image, or is truncated.
    /// </summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static IReadOnlyList<string>? Names(string path)
    {
        IReadOnlyList<string>? names = null;
        try
        {
            using var file = RegularFile.Open(path);
            using var reader = new TarReader(file);
            while (reader.GetNextEntry() is { } entry)
            {
                if (entry.DataOffset + entry.Length > file.Length)
                {
                    return null;
                }

                var name = entry.Name.TrimStart('.', '/');
                if (name == Manifest && entry is { Length: < MaxManifestBytes, DataStream: { } content })
                {
                    var images = JsonSerializer.Deserialize(content, DockerJson.Default.ListDockerImage) ?? [];
                    if (images.Exists(image => image is null))
                    {
                        return null;
                    }

                    names = [.. images.SelectMany(image => image.RepoTags ?? []).OfType<string>()];
                }
                else if (name is Manifest or Index)
                {
                    names ??= [];
                }
            }
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException or JsonException)
        {
            // The file is not a tar, or its manifest is invalid.
            return null;
        }

        return names;
    }
}

internal sealed record DockerImage(IReadOnlyList<string>? RepoTags);

[JsonSerializable(typeof(List<DockerImage>), GenerationMode = JsonSourceGenerationMode.Metadata)]
internal sealed partial class DockerJson : JsonSerializerContext;
