using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.IO.Compression;
using System.Text;
using Slipway.Extension.Manifests;
using Slipway.Extension.Oci;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Extension.Building;

/// <summary>
/// Builds the system extension image. Reproducible: equal content gives equal bytes with the same .NET runtime, whose zlib compresses the
/// layer.
/// </summary>
public static class ExtensionBuilder
{
    /// <summary>The default image reference, made of the extension's name and the version in its manifest.</summary>
    public static ImageReference DefaultReference { get; } = new() { Repository = ExtensionLayout.Name, Tag = OwnManifest().Version };

    /// <exception cref="BadInputException">The agent or the BPF object has the wrong format.</exception>
    public static OciImage Build(ExtensionContent content, ImageReference reference)
    {
        var architecture = Examine(content);
        var (layer, diffId) = Layer(ExtensionLayout.Files(content));
        var labels = Labels(OwnManifest());
        var config = OciBlob.Create(
            OciMediaTypes.Config,
            OciJson.Write(
                new OciConfig
                {
                    Architecture = architecture,
                    Os = "linux",
                    Created = "1970-01-01T00:00:00Z",
                    Config = new OciRuntimeConfig { Labels = labels },
                    RootFileSystem = new OciRootfs("layers", [diffId]),
                }
            )
        );
        var manifest = OciBlob.Create(
            OciMediaTypes.Manifest,
            OciJson.Write(
                new OciManifest
                {
                    SchemaVersion = 2,
                    MediaType = OciMediaTypes.Manifest,
                    Config = config.Descriptor,
                    Layers = [layer.Descriptor],
                    Annotations = labels,
                }
            )
        );
        return new OciImage
        {
            Reference = reference,
            Platform = new OciPlatform { Architecture = architecture, Os = "linux" },
            Manifest = manifest,
            Config = config,
            Layers = [layer],
        };
    }

    private static string Examine(ExtensionContent content)
    {
        var findings = new List<Diagnostic>();
        ElfFile.TryRead(content.Agent.Span, out var agent);
        var architecture = agent?.Machine switch
        {
            ElfFile.X64 => "amd64",
            ElfFile.Arm64 => "arm64",
            _ => null,
        };
        if (architecture is null)
        {
            Add(content.AgentFile, "not an executable for x86-64 or arm64", "the published node agent", "build it with image/build.sh");
        }
        else if (agent!.NeedsInterpreter)
        {
            Add(
                content.AgentFile,
                "the executable is dynamically linked, but the extension contains no libc",
                "a static executable",
                "build it with image/build.sh, not with 'dotnet build'"
            );
        }

        if (!ElfFile.TryRead(content.XdpObject.Span, out var program) || program.Machine != ElfFile.Bpf)
        {
            Add(
                content.XdpObjectFile,
                "not a BPF object",
                "solana_xdp.bpf.c compiled by clang -target bpf",
                "build it with image/build.sh"
            );
        }

        return findings.Count > 0 ? throw new BadInputException(findings) : architecture!;

        void Add(string file, string message, string expected, string hint) =>
            findings.Add(Diagnostic.ForFile(file, message, expected, hint));
    }

    private static (OciBlob Layer, string DiffId) Layer(IEnumerable<TarFile> files)
    {
        using var tar = new MemoryStream();
        ReproducibleTar.Write(tar, files);
        var plain = tar.GetBuffer().AsSpan(0, (int)tar.Length);
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.SmallestSize, leaveOpen: true))
        {
            gzip.Write(plain);
        }

        return (OciBlob.Create(OciMediaTypes.LayerGzip, packed.ToArray()), OciDigest.Compute(plain));
    }

    private static SortedDictionary<string, string> Labels(ExtensionManifest manifest) =>
        new(StringComparer.Ordinal)
        {
            ["org.opencontainers.image.title"] = manifest.Name,
            ["org.opencontainers.image.description"] = manifest.Description.Trim(),
            ["org.opencontainers.image.version"] = manifest.Version,
            ["org.opencontainers.image.vendor"] = manifest.Author,
            ["dev.slipway.talos.compatibility"] = manifest.TalosRange,
        };

    private static ExtensionManifest OwnManifest()
    {
        var findings = new List<Diagnostic>();
        var manifest = ExtensionManifestReader.Read(
            ExtensionLayout.Manifest,
            Encoding.UTF8.GetString(ExtensionLayout.Embedded(ExtensionLayout.Manifest)),
            findings
        );
        return manifest is not null && findings.Count == 0 ? manifest : throw new BadInputException(findings);
    }
}

/// <summary>Header of an ELF file (System V ABI, chapter 4). Supports only 64-bit little-endian files.</summary>
/// <param name="Machine">One of <see cref="Bpf"/>, <see cref="X64"/>, <see cref="Arm64"/>, or another number.</param>
/// <param name="NeedsInterpreter">True when the executable needs a dynamic loader.</param>
internal sealed record ElfFile(ushort Machine, bool NeedsInterpreter)
{
    public const ushort X64 = 62;
    public const ushort Arm64 = 183;
    public const ushort Bpf = 247;

    private const uint ProgramHeaderInterpreter = 3;

    public static bool TryRead(ReadOnlySpan<byte> file, [NotNullWhen(true)] out ElfFile? elf)
    {
        elf = null;
        if (file.Length < 64 || !file.StartsWith("\u007fELF"u8) || file[4] != 2 || file[5] != 1)
        {
            return false;
        }

        var table = BinaryPrimitives.ReadUInt64LittleEndian(file[32..]);
        var size = BinaryPrimitives.ReadUInt16LittleEndian(file[54..]);
        var count = BinaryPrimitives.ReadUInt16LittleEndian(file[56..]);
        if (count > 0 && (size < 4 || table > (ulong)file.Length || (ulong)file.Length - table < (ulong)size * count))
        {
            return false;
        }

        var interpreter = false;
        for (var i = 0; i < count; i++)
        {
            interpreter |= BinaryPrimitives.ReadUInt32LittleEndian(file[((int)table + (i * size))..]) == ProgramHeaderInterpreter;
        }

        elf = new ElfFile(BinaryPrimitives.ReadUInt16LittleEndian(file[18..]), interpreter);
        return true;
    }
}
