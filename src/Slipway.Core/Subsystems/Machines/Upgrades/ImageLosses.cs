using Slipway.Core.Configs.Rendering;
using Slipway.Core.Doctor;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Refusals;
using Slipway.Core.Rollouts;
using Slipway.Core.Spec.Rules;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Upgrades;

/// <summary>
/// Prevents an upgrade from silently removing Secure Boot, extensions or kernel arguments, by comparing the booted system with the next
/// image. For a custom installer, only the content that the spec lists is known.
/// </summary>
internal static class ImageLosses
{
    private const string Platform = "talos.platform";

    private const string UsesImage = "machine.install.grubUseUKICmdline";

    /// <summary>Default arguments of current or earlier Talos releases (pkg/machinery/kernel, DefaultArgs; platform/metal).</summary>
    private static readonly string[] s_defaults =
    [
        $"{Platform}=metal",
        "console=tty0",
        "console=ttyAMA0",
        "init_on_alloc=1",
        "slab_nomerge",
        "pti=on",
        "consoleblank=0",
        "nvme_core.io_timeout=4294967295",
        "printk.devkmsg=on",
        "ima_template=ima-ng",
        "ima_appraise=fix",
        "ima_hash=sha512",
        "selinux=1",
        "module.sig_enforce=1",
        "proc_mem.force_override=never",
        "lockdown=confidentiality",
    ];

    /// <summary>The kernel arguments that a boot loader or a boot medium adds. An installed machine does not need them.</summary>
    private static readonly string[] s_ofLoader = ["BOOT_IMAGE", "BOOTIF", "initrd", "talos.config", "talos.halt_if_installed"];

    /// <summary>The kernel arguments that the installer copies into GRUB's next entry (Talos: internal/pkg/install/install.go).</summary>
    private static readonly string[] s_preserved =
    [
        "siderolink.api",
        "talos.events.sink",
        "talos.logging.kernel",
        "em.events_url",
        "talos.auditd.disabled",
        "talos.dashboard.disabled",
        "net.ifnames",
    ];

    /// <summary>Arguments that may appear several times, with independent values.</summary>
    private static readonly string[] s_repeatable = ["console", "vlan", "bond", "ip"];

    /// <summary>Returns one refusal that lists everything the upgrade would remove; null if nothing is lost.</summary>
    public static ChangeRefusal? Find(ClusterSpec spec, NodeSpec node, NodeObservation seen, BootObservation boot)
    {
        var image = NodeImage.Select(spec, node);
        var grub = FindGrubEntry(seen, boot);
        var grubHint = grub.IgnoresImage ? $"GRUB ignores an image's arguments: first apply a patch with {UsesImage}: true; then " : "";
        var platformHint =
            boot.Platform is { } platform && platform != image.Platform ? $"set 'platform: {platform}' in the node's talos; " : "";
        var extensions = FindExtensions(spec, node, image, boot);
        var filterHint =
            spec.Xdp.Mode == FilterMode.Off && extensions.Contains(FilterExtension.Name)
                ? $"to keep {FilterExtension.Name}, set xdp.mode to observe. Otherwise, "
                : "";
        (string Kind, List<string> Items, string Hint)[] all =
        [
            (
                "",
                boot.SecureBoot && !HasSecureBoot(image) ? ["Secure Boot"] : [],
                "with an unsigned installer the machine would boot neither the new system nor the previous one: set talos.secureBoot and "
                    + "use a signed installer, or first turn Secure Boot off in the machine's firmware"
            ),
            (
                "extension",
                extensions,
                filterHint
                    + "add extensions to talos.extensions (and to your own installer); list those that may be removed in "
                    + "talos.dropExtensions"
            ),
            (
                "kernel argument",
                FindArguments(spec, node, image, grub, boot),
                grubHint
                    + platformHint
                    + "add kernel arguments to kernelArgs of the profile or of the node's talos (and to your own installer); list those "
                    + "that may be removed in talos.dropKernelArgs, by their names without '=' and a value"
            ),
        ];
        var lost = Array.FindAll(all, loss => loss.Items.Count > 0);
        return lost.Length == 0
            ? null
            : new ChangeRefusal(
                [node.Name],
                $"the upgrade to {image.Name} would remove {string.Join(" and ", lost.Select(loss => Describe(loss.Kind, loss.Items)))}",
                $"an image with {string.Join(", ", lost.SelectMany(loss => loss.Items))}",
                image.Name,
                NextStep.Do(ImageFixes.SetInstaller(node.Name), string.Join("; ", lost.Select(loss => loss.Hint)))
            );

        static string Describe(string kind, List<string> items)
        {
            var names = string.Join(", ", items);
            var plural = items.Count == 1 ? "" : "s";
            return kind.Length == 0 ? names : $"the {kind}{plural} {names}";
        }
    }

    /// <summary>Lists the custom kernel arguments in the running system's image or boot entry.</summary>
    public static IEnumerable<string> FindAddedArguments(BootObservation boot)
    {
        var words = boot.Cmdline?.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) ?? [];
        // Only the default arguments of the metal platform are known. On any other platform, count only the platform argument as custom.
        var added = boot.Platform is null or TalosPlatforms.Metal
            ? words.Except(s_defaults).Except(boot.FirmwareArguments).Where(word => !s_ofLoader.Contains(NameOf(word)))
            : [$"{Platform}={boot.Platform}"];
        return (boot.Schematic?.KernelArguments ?? []).Union(added);
    }

    /// <summary>
    /// True if the image supports Secure Boot. For a factory installer the image name decides, regardless of the spec, unless an archive
    /// replaces that installer.
    /// </summary>
    private static bool HasSecureBoot(NodeImage image) => image.Archive is null ? image.HasSignedReference : image.SecureBoot;

    private static List<string> FindExtensions(ClusterSpec spec, NodeSpec node, NodeImage image, BootObservation boot) =>
        KeepsSchematic(image, boot)
            ? []
            :
            [
                .. boot
                    .Extensions.Select(extension => extension.Name)
                    .Except(image.Extensions)
                    .Except(NodeImage.Droppable(spec, node))
                    .Order(StringComparer.Ordinal),
            ];

    /// <summary>
    /// Lists the kernel arguments that would be lost. They are compared by name, so a new value is not a loss, unless the argument may
    /// repeat.
    /// </summary>
    private static List<string> FindArguments(ClusterSpec spec, NodeSpec node, NodeImage image, GrubEntry grub, BootObservation boot)
    {
        List<string> kept =
        [
            .. grub.IgnoresImage ? [] : image.KernelArguments,
            .. spec.DropKernelArgs,
            .. KeepsSchematic(image, boot) && !grub.IgnoresImage ? ArgumentsOfSchematic(boot) : [],
            .. grub.Kept,
        ];
        var names = kept.Select(NameOf).ToHashSet(StringComparer.Ordinal);
        var platform = $"{Platform}={(image is { Archive: null, IsOwn: false } ? NodeImage.PlatformIn(image.Reference) : image.Platform)}";
        return
        [
            .. FindAddedArguments(boot)
                .Where(word => word != platform && !IsKept(word) && !FollowsLayout(node, NameOf(word)))
                .Select(KernelArgumentText.Mask),
        ];

        bool IsKept(string word) =>
            s_repeatable.Contains(NameOf(word)) ? kept.Contains(word) || kept.Contains(NameOf(word)) : names.Contains(NameOf(word));
    }

    private static bool KeepsSchematic(NodeImage image, BootObservation boot) => boot.SchematicId is { } id && id == image.SchematicId;

    /// <summary>
    /// Returns the schematic's kernel arguments, or the booted custom arguments if the node does not report its schematic's content.
    /// </summary>
    private static IEnumerable<string> ArgumentsOfSchematic(BootObservation boot) =>
        boot.Schematic?.KernelArguments ?? FindAddedArguments(boot).Where(word => NameOf(word) != Platform);

    /// <summary>
    /// Predicts GRUB's next boot entry. The installer writes the entry's kernel arguments itself, unless the config selects the image's
    /// arguments. It keeps a serial console, and up to Talos 1.12 it adds the config's arguments (Talos:
    /// cmd/installer/pkg/install/install.go, internal/app/lifecycle/container.go).
    /// </summary>
    private static GrubEntry FindGrubEntry(NodeObservation seen, BootObservation boot)
    {
        // Talos reports only that it booted a UKI, never that it did not.
        if (boot.Uki == true || seen is not { Talos: { } talos, Config: { } text } || UsesImageArguments(text.Reveal(), talos))
        {
            return new([], IgnoresImage: false);
        }

        var ignoresImage = talos.IsAtLeast(1, 13);
        return new(
            [Platform, "console=ttyS0", .. s_preserved, .. ignoresImage ? [] : NodeIntentReader.Read(text.Reveal()).KernelArguments],
            ignoresImage
        );
    }

    private static bool UsesImageArguments(string config, ReleaseVersion talos)
    {
        var documents = MachineConfigText.ReadShared(config);
        return documents.Any(document => document.Kind == "UnattendedInstallConfig")
            || Scalars.IsTrue(new BaseConfig(talos, documents).Find(ConfigDocument.LegacyKind, UsesImage));
    }

    /// <summary>
    /// True if the kernel argument may be removed without approval. It must be an argument that node profiles generate. On a validator
    /// node, it must also belong to the profile's cpus section, and that section must be set.
    /// </summary>
    private static bool FollowsLayout(NodeSpec node, string name) =>
        ProfileRules.FindSection(name) is { } section
        && (!ValidatorNodes.Contains(node) || (section == "cpus" && node.Layout?.Cpus is not null));

    private static string NameOf(string argument) => argument.Split('=')[0];

    /// <param name="Kept">Arguments that the installer writes into the entry itself.</param>
    /// <param name="IgnoresImage">
    /// True if the entry gets its arguments from neither the image nor the config, as happens from Talos 1.13 on.
    /// </param>
    private sealed record GrubEntry(IReadOnlyList<string> Kept, bool IgnoresImage);
}
