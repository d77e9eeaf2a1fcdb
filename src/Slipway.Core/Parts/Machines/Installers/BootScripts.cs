namespace Slipway.Core.Installers;

/// <summary>
/// Scripts that start Talos in a machine's memory, from an image factory's files (siderolabs/image-factory: docs/api.md). Neither writes to
/// a disk: that is left to 'up', which checks the machine and the disk first.
/// </summary>
/// <param name="Factory">Host of the image factory.</param>
/// <param name="Architecture"><c>amd64</c> or <c>arm64</c>.</param>
internal sealed record BootScripts(string Factory, ReleaseVersion Talos, string Architecture)
{
    /// <summary>What Talos' own images have in every line. Talos does not boot without the first three (pkg/kernel/kspp).</summary>
    private const string Usual = "talos.platform=metal slab_nomerge pti=on init_on_alloc=1 consoleblank=0 printk.devkmsg=on";

    /// <summary>Official extensions, as <c>vendor/name</c>: a NIC may need its firmware before the installation.</summary>
    public IReadOnlyList<string> Extensions { get; init; } = [];

    /// <summary>Those of the network and the node. They may have <see cref="BootNetwork.BootLink"/>, except with Secure Boot.</summary>
    public IReadOnlyList<string> KernelArguments { get; init; } = [];

    public bool SecureBoot { get; init; }

    /// <summary>A signed image takes no arguments from a boot loader, so the factory has to build them in.</summary>
    public Schematic Schematic => new() { Extensions = Extensions, KernelArguments = SecureBoot ? KernelArguments : [] };

    /// <summary>The command that makes the schematic known to the factory; null for the empty one, which every factory knows.</summary>
    public string? Registration =>
        Schematic.IsEmpty
            ? null
            : $"printf '%s\\n' {string.Join(' ', Schematic.ToYaml().TrimEnd().Split('\n').Select(ShellText.Quote))} "
                + $"| curl -fsS --data-binary @- {Root(Factory)}/schematics";

    public string Ipxe
    {
        get
        {
            // The public factory has a second name for the TLS ciphers that iPXE knows.
            var files = Files(Factory == ClusterSpec.PublicFactory ? "pxe.factory.talos.dev" : Factory);
            var line = CommandLine.Replace(BootNetwork.BootLink, "enx${netX/mac:hexraw}", StringComparison.Ordinal);
            // Without imgfree, images that the hoster's script has loaded become part of the initramfs.
            return SecureBoot
                ? $"#!ipxe\nimgfree\nkernel {files}/metal-{Architecture}-secureboot-uki.efi\nboot\n"
                : $"#!ipxe\nimgfree\nkernel {files}/{Kernel} {line}\ninitrd {files}/{Initramfs}\nboot\n";
        }
    }

    /// <summary>For a Linux rescue system, as root. Null with Secure Boot: kexec would pass by the firmware's check of the image.</summary>
    public string? Rescue
    {
        get
        {
            const string FindLink = """
                device=$({ ip -4 route show default; ip -6 route show default; } | sed -n 's/.* dev \([^ ]*\).*/\1/p' | head -n 1)
                mac=$(ip -o link show dev "$device" | sed -n 's/.* link\/ether \([^ ]*\).*/\1/p' | tr -d :)
                [ -n "$mac" ] || { echo "found no NIC with a default route; name it with --interface" >&2; exit 1; }
                """;
            var parts = CommandLine.Split(BootNetwork.BootLink);
            string?[] steps =
            [
                "set -e",
                "cd \"$(mktemp -d)\"",
                parts.Length > 1 ? FindLink : null,
                "command -v kexec || { apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y kexec-tools; } < /dev/null",
                Registration,
                $"curl -fL -o {Kernel} {Files(Factory)}/{Kernel}",
                $"curl -fL -o {Initramfs} {Files(Factory)}/{Initramfs}",
                $"kexec -l {Kernel} --initrd={Initramfs} --command-line={string.Join("\"enx$mac\"", parts.Select(ShellText.Quote))}",
                "sync",
                "kexec -e",
            ];

            // A subshell, so that a failed step stops the rest without ending the session that it was pasted into.
            return SecureBoot ? null : $"(\n{string.Join('\n', steps.OfType<string>())}\n)\n";
        }
    }

    private string Kernel => $"kernel-{Architecture}";

    private string Initramfs => $"initramfs-{Architecture}.xz";

    /// <summary>A kexec needs no <c>initrd=</c>, but <see cref="Observing.MemoryBoot"/> knows a boot medium by it.</summary>
    private string CommandLine =>
        string.Join(
            ' ',
            [$"initrd={Initramfs}", Usual, Architecture == "arm64" ? "console=ttyAMA0 console=tty0" : "console=tty0", .. KernelArguments]
        );

    private string Files(string host) => $"{Root(host)}/image/{Schematic.Id}/{Talos}";

    private static string Root(string host) => $"{(new Uri($"https://{host}").IsLoopback ? "http" : "https")}://{host}";
}
