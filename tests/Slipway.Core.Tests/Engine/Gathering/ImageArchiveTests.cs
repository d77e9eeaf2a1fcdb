using System.Formats.Tar;
using Slipway.Core.Installers.Effects;

namespace Slipway.Core.Tests.Engine.Gathering;

public sealed class ImageArchiveTests : IDisposable
{
    private readonly ScratchFolder _folder = new();

    [Theory]
    [InlineData(0, true)]
    [InlineData(2000, false)]
    [InlineData(9000, false)]
    public void An_archive_that_ends_within_a_layer_is_not_an_image(int missingBytes, bool isImage)
    {
        using var archive = new MemoryStream();
        using (var writer = new TarWriter(archive, leaveOpen: true))
        {
            Write(writer, "manifest.json", """[{"RepoTags": ["installer:v1.13.9"]}]"""u8.ToArray());
            Write(writer, "layer.tar", new byte[10_000]);
        }

        File.WriteAllBytes(_folder["installer.tar"], archive.ToArray()[..^missingBytes]);

        Assert.Equal(isImage, ImageArchive.Names(_folder["installer.tar"]) is not null);
    }

    public void Dispose() => _folder.Dispose();

    private static void Write(TarWriter writer, string name, byte[] content)
    {
        using var data = new MemoryStream(content);
        writer.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, name) { DataStream = data });
    }
}
