using System.Formats.Tar;
using System.Text;
using Slipway.Core.Installers;
using Slipway.Core.Ports;
using Slipway.Core.Spec;

namespace Slipway.Rehearsal.Commands;

/// <summary>Writes empty installers, so that a rehearsal needs no imager. Simulated machines learn their contents from the spec.</summary>
internal sealed class StubInstallerBuilder : IInstallerBuilder
{
    public void Check(ClusterSpec spec, NodeImage image) { }

    public async Task BuildAsync(ClusterSpec spec, NodeImage image, CancellationToken cancellationToken)
    {
        // The machines identify archives by digest, so each manifest includes the installer's name to make it unique.
        var manifest = $$"""[{"Config": "{{image.Name}}", "RepoTags": ["rehearsal.invalid/installer:{{image.Talos}}"], "Layers": []}]""";
        using var content = new MemoryStream(Encoding.UTF8.GetBytes(manifest));
        Directory.CreateDirectory(spec.InstallerFolder);
        await using var writer = new TarWriter(File.Create(image.Archive!));
        var entry = new UstarTarEntry(TarEntryType.RegularFile, "manifest.json") { DataStream = content };
        await writer.WriteEntryAsync(entry, cancellationToken);
    }
}
