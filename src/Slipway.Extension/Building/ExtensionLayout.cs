using Slipway.Extension.Oci;

namespace Slipway.Extension.Building;

/// <summary>Paths in the image. The static files come from <c>image/</c>, which is embedded in the assembly.</summary>
public static class ExtensionLayout
{
    /// <summary>Name of the extension in Talos; its service has the additional prefix <c>ext-</c>.</summary>
    public const string Name = "slipway-xdp";

    internal const string Manifest = "manifest.yaml";
    internal const string Rootfs = "rootfs";
    internal const string Services = "/usr/local/etc/containers";
    internal const string Containers = "/usr/local/lib/containers";

    private const string Root = $"{Rootfs}{Containers}/{Name}";
    private const string Agent = $"{Root}/usr/bin/xdp-agent";
    private const string XdpObject = $"{Root}/usr/lib/slipway/solana_xdp.bpf.o";
    private const string Notices = $"{Root}/usr/share/doc/{Name}/THIRD-PARTY-NOTICES.txt";

    /// <summary>Mount points for the container runtime. Included in the image, so that the root can be mounted read-only.</summary>
    private static readonly string[] s_mountPoints =
    [
        "dev",
        "etc/ssl/certs",
        "proc",
        "run/slipway",
        "sys",
        "tmp",
        "usr/local/etc/slipway",
        "var/lib/slipway",
    ];

    internal static IEnumerable<TarFile> Files(ExtensionContent content)
    {
        yield return new TarFile(Manifest, Embedded(Manifest));
        foreach (
            var name in typeof(ExtensionLayout)
                .Assembly.GetManifestResourceNames()
                .Where(name => name.StartsWith(Rootfs + "/", StringComparison.Ordinal))
        )
        {
            yield return new TarFile(name, Embedded(name));
        }

        yield return new TarFile(Agent, content.Agent) { IsExecutable = true };
        yield return new TarFile(XdpObject, content.XdpObject);
        if (content.Notices is { } notices)
        {
            yield return new TarFile(Notices, notices);
        }

        foreach (var point in s_mountPoints)
        {
            yield return TarFile.Folder($"{Root}/{point}");
        }
    }

    internal static byte[] Embedded(string name)
    {
        using var resource = typeof(ExtensionLayout).Assembly.GetManifestResourceStream(name)
            ?? throw new InvalidOperationException($"{name} of image/ is not built in");
        using var bytes = new MemoryStream();
        resource.CopyTo(bytes);
        return bytes.ToArray();
    }
}
