namespace Slipway.Core.Installers;

/// <summary>
/// Generates scripts that boot Talos in memory from an image factory's files (siderolabs/image-factory: docs/api.md). The scripts never
/// write to a disk; 'up' does that after checking the machine and the disk.
/// </summary>
/// <param name="Factory">Host of the image factory.</param>
/// <param name="Architecture"><c>amd64</c> or <c>arm64</c>.</param>
internal sealed record BootScripts(string Factory, ReleaseVersion Talos, string Architecture)
{
    /// <summary>The kernel arguments of all official Talos images. Talos does not boot without the first three (pkg/kernel/kspp).</summary>
    private const string Usual = "talos.platform=metal slab_nomerge pti=on init_on_alloc=1 consoleblank=0 printk.devkmsg=on";

    /// <summary>The official extensions to include, as <c>vendor/name</c>. A NIC may need its firmware before the installation.</summary>
    public IReadOnlyList<string> Extensions { get; init; } = [];

    /// <summary>
    /// The kernel arguments for the network and the node. They may contain <see cref="BootNetwork.BootLink"/>, except with Secure Boot.
    /// </summary>
    public IReadOnlyList<string> KernelArguments { get; init; } = [];

    public bool SecureBoot { get; init; }

    /// <summary>
    /// The image's schematic. With Secure Boot it includes the kernel arguments, because a signed image accepts none from a boot loader.
    /// </summary>
    public Schematic Schematic => new() { Extensions = Extensions, KernelArguments = SecureBoot ? KernelArguments : [] };

    /// <summary>
    /// The command that registers the schematic with the factory; null for the empty schematic, which every factory knows.
    /// </summary>
    public string? Registration =>
        Schematic.IsEmpty
            ? null
            : $"printf '%s\\n' {string.Join(' ', Schematic.ToYaml().TrimEnd().Split('\n').Select(ShellText.Quote))} "
                + $"| curl -fsS --data-binary @- {Root(Factory)}/schematics";

    public string Ipxe
    {
        get
        {
            // The public factory has a separate hostname that supports iPXE's TLS ciphers.
            var files = Files(Factory == ClusterSpec.PublicFactory ? "pxe.factory.talos.dev" : Factory);
            var line = CommandLine.Replace(BootNetwork.BootLink, "enx${netX/mac:hexraw}", StringComparison.Ordinal);
            // Without imgfree, images that the hosting provider's script has loaded would become part of the initramfs.
            return SecureBoot
                ? $"#!ipxe\nimgfree\nkernel {files}/metal-{Architecture}-secureboot-uki.efi\nboot\n"
                : $"#!ipxe\nimgfree\nkernel {files}/{Kernel} {line}\ninitrd {files}/{Initramfs}\nboot\n";
        }
    }

    /// <summary>
    /// The script to run as root on a Linux rescue system. Null with Secure Boot, because kexec would bypass the firmware's signature
    /// check.
    /// </summary>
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

    /// <summary>
    /// The kernel command line. kexec does not need <c>initrd=</c>, but <see cref="Observing.MemoryBoot"/> uses it to detect a boot medium.
    /// </summary>
    private string CommandLine =>
        string.Join(
            ' ',
            [$"initrd={Initramfs}", Usual, Architecture == "arm64" ? "console=ttyAMA0 console=tty0" : "console=tty0", .. KernelArguments]
        );

    private string Files(string host) => $"{Root(host)}/image/{Schematic.Id}/{Talos}";

    private static string Root(string host) => $"{(new Uri($"https://{host}").IsLoopback ? "http" : "https")}://{host}";
}
