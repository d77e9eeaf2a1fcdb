using Slipway.Extension.Building;
using Slipway.Extension.Manifests;
using Slipway.Extension.Services;
using Slipway.MachineConfig.Versions;

namespace Slipway.Extension.Checking;

/// <summary>Checks the files of an extension against Talos' rules.</summary>
internal sealed class ContentCheck(FileTree tree, CheckLimits limits, FindingList findings)
{
    public CheckedImage Apply(CheckedImage image, ReleaseVersion? talos)
    {
        TopLevel();
        PathRules.Apply(tree, findings);
        var manifest = Manifest();
        var range =
            manifest is { TalosRange.Length: > 0 } && CompatibilityRange.TryParse(manifest.TalosRange, out var parsed, out _)
                ? parsed
                : null;
        if (talos is not null && range?.Holds(talos) == false)
        {
            findings.Error(ExtensionLayout.Manifest, $"the extension does not support Talos {talos}", manifest!.TalosRange);
        }

        if (image.Unpacked > limits.Comfortable)
        {
            findings.Warning("", $"unpacks to {image.Unpacked / (1024 * 1024):N0} MiB, which stay in the node's memory");
        }

        return image with
        {
            Extension = manifest,
            Services = new ServiceCheck(tree, findings).Apply(),
            TalosLines = manifest is null
                ? []
                :
                [
                    .. TalosRelease
                        .Supported.Select(release => release.Line)
                        .Where(line => range?.Holds(ReleaseVersion.Parse(line + ".0")) ?? true),
                ],
        };
    }

    private void TopLevel()
    {
        foreach (var entry in tree.Entries.Where(entry => !entry.Path.Contains('/', StringComparison.Ordinal)))
        {
            if (entry.Path is not (ExtensionLayout.Manifest or ExtensionLayout.Rootfs))
            {
                findings.Error(entry.Path, "Talos accepts only manifest.yaml and rootfs at the top level");
            }
        }

        if (!tree.HasFolder(ExtensionLayout.Rootfs))
        {
            findings.Error(ExtensionLayout.Rootfs, "is missing", "a directory, even if it is empty");
        }
    }

    private ExtensionManifest? Manifest()
    {
        if (tree.Find(ExtensionLayout.Manifest) is not { Kind: TarEntryKind.File } entry)
        {
            findings.Error(ExtensionLayout.Manifest, "is missing or not a file");
            return null;
        }

        return entry.Content is { } content ? findings.Read(entry.Path, content, ExtensionManifestReader.Read) : null;
    }
}

/// <summary>Checks the service definitions of an extension, and that their programs exist.</summary>
internal sealed class ServiceCheck(FileTree tree, FindingList findings)
{
    private const string Folder = ExtensionLayout.Rootfs + ExtensionLayout.Services + "/";
    private const UnixFileMode Executable = UnixFileMode.UserExecute;

    /// <returns>Names of the Talos services.</returns>
    public IReadOnlyList<string> Apply()
    {
        var names = new List<string>();
        foreach (
            var entry in tree
                .Entries.Where(entry => entry.Path.StartsWith(Folder, StringComparison.Ordinal) && entry.Kind != TarEntryKind.Folder)
                .ToList()
        )
        {
            if (
                !entry.Path.EndsWith(".yaml", StringComparison.Ordinal)
                || entry.Path[Folder.Length..].Contains('/', StringComparison.Ordinal)
            )
            {
                findings.Warning(entry.Path, "Talos ignores this file", "a name ending in .yaml, directly in this directory");
            }
            else if (entry.Content is { } content && findings.Read(entry.Path, content, ServiceDefinitionReader.Read) is { } service)
            {
                if (names.Contains(service.Name, StringComparer.Ordinal))
                {
                    findings.Error(entry.Path, $"duplicate service '{service.Name}'; Talos ignores the second one");
                }

                names.Add(service.Name);
                Runs(entry.Path, service);
            }
        }

        return [.. names.Select(name => "ext-" + name)];
    }

    private void Runs(string path, ServiceDefinition service)
    {
        var root = $"{ExtensionLayout.Rootfs}{ExtensionLayout.Containers}/{service.Name}";
        if (!tree.HasFolder(root))
        {
            findings.Error(path, $"the service has no root file system", root);
            return;
        }

        // A name without a slash is searched in the container's PATH.
        if (!service.Entrypoint.Contains('/', StringComparison.Ordinal))
        {
            return;
        }

        if (TarNames.Normalize(service.Entrypoint.TrimStart('/')) is not { } entrypoint)
        {
            findings.Error(path, $"the entrypoint is outside the service's root: {service.Entrypoint}");
        }
        else if (tree.Find($"{root}/{entrypoint}") is not { Kind: TarEntryKind.File or TarEntryKind.SymbolicLink } program)
        {
            findings.Error(path, $"the entrypoint does not exist: {service.Entrypoint}", $"a file {root}/{entrypoint}");
        }
        else if (program.Kind == TarEntryKind.File && (program.Mode & Executable) == 0)
        {
            findings.Error(program.Path, "the service's program is not executable", "mode 0755");
        }
    }
}

/// <summary>Rules for the files of an extension (Talos: <c>pkg/machinery/extensions</c>, AllowedPaths and validateContents).</summary>
internal static class PathRules
{
    private const UnixFileMode SetIds = UnixFileMode.SetUser | UnixFileMode.SetGroup;

    /// <summary>
    /// The paths that an extension may add. Like Talos, the check compares only prefixes, so it accepts <c>/usr/localx</c> although nodes
    /// do not mount that.
    /// </summary>
    private static readonly string[] s_allowed =
    [
        "/etc/cri/conf.d",
        "/usr/lib/firmware",
        "/usr/lib/modules",
        "/usr/lib/ld-linux-x86-64.so.2",
        "/usr/lib/ld-linux-aarch64.so.1",
        "/usr/bin/ldconfig",
        "/etc/ld.so.conf",
        "/etc/ld.so.cache",
        "/usr/bin/nvidia-modprobe",
        "/usr/bin/nvidia-pcc",
        "/usr/bin/nvidia-smi",
        "/usr/bin/nvidia-ctk",
        "/usr/bin/nvidia-cdi-hook",
        "/usr/bin/nvme",
        "/usr/lib/udev/rules.d",
        "/usr/local",
        "/usr/share/glvnd",
        "/usr/share/egl",
        "/etc/vulkan",
    ];

    public static void Apply(FileTree tree, FindingList findings)
    {
        foreach (var entry in tree.Entries.Where(entry => entry.Path.StartsWith(ExtensionLayout.Rootfs + "/", StringComparison.Ordinal)))
        {
            var path = entry.Path[ExtensionLayout.Rootfs.Length..];
            if (entry.Kind == TarEntryKind.Special)
            {
                findings.Error(
                    entry.Path,
                    "is a device, a pipe or of an unknown type; Talos rejects it",
                    "files, directories and symbolic links"
                );
                continue;
            }

            if (entry.Kind != TarEntryKind.Folder && !s_allowed.Any(allowed => path.StartsWith(allowed, StringComparison.Ordinal)))
            {
                var moved =
                    path.StartsWith("/lib/", StringComparison.Ordinal)
                    || path.StartsWith("/bin/", StringComparison.Ordinal)
                    || path.StartsWith("/sbin/", StringComparison.Ordinal);
                findings.Error(
                    entry.Path,
                    "Talos does not allow extensions to add this path",
                    "a path below /usr/local, or one of the few exceptions",
                    moved ? $"since Talos 1.10 it is /usr{path}" : null
                );
            }

            if (entry.Kind == TarEntryKind.SymbolicLink)
            {
                Link(entry, path, tree, findings);
            }
            else if (entry.Mode.HasFlag(UnixFileMode.OtherWrite) && !entry.Mode.HasFlag(UnixFileMode.StickyBit))
            {
                findings.Warning(entry.Path, "is writable by everyone, which Talos rejects");
            }

            if (entry.Kind == TarEntryKind.File && (entry.Mode & SetIds) != 0)
            {
                findings.Warning(entry.Path, "has the setuid bit, and on Talos all files are owned by root");
            }
        }
    }

    private static void Link(TreeEntry entry, string path, FileTree tree, FindingList findings)
    {
        var target = entry.Link.StartsWith('/') ? entry.Link : $"{path[..path.LastIndexOf('/')]}/{entry.Link}";
        var parts = new List<string>();
        foreach (var part in target.Split('/').Where(part => part is not ("" or ".")))
        {
            if (part != "..")
            {
                parts.Add(part);
            }
            else if (parts.Count > 0)
            {
                parts.RemoveAt(parts.Count - 1);
            }
            else
            {
                findings.Error(entry.Path, $"the link points outside the root: {entry.Link}");
                return;
            }
        }

        // Only a warning: the link may point to a file of Talos, or be used inside a container with another root.
        var resolved = ExtensionLayout.Rootfs + "/" + string.Join('/', parts);
        var inContainer = path.StartsWith(ExtensionLayout.Containers + "/", StringComparison.Ordinal) && entry.Link.StartsWith('/');
        if (!inContainer && tree.Find(resolved) is null && !tree.HasFolder(resolved))
        {
            findings.Warning(entry.Path, $"the extension does not contain the target of this link: {entry.Link}");
        }
    }
}
