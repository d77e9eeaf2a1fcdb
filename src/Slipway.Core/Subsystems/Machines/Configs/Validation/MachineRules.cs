using Slipway.Core.Configs.Rendering;
using Slipway.Core.Identity;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>Checks the machine's own settings: its role, name, installation and files.</summary>
internal static class MachineRules
{
    private const string Kind = "UnattendedInstallConfig";
    private const string MadeUp = "a generated name";

    /// <summary>
    /// The expected value in findings about the install disk. It names no node, so that a mistake in a shared patch is reported only once.
    /// </summary>
    private const string DiskOfSpec = "the node's disk in the spec";

    private static readonly string[] s_fileOperations = ["create", "append", "overwrite"];

    /// <summary>
    /// Checks that the machine type matches the node's role. A control plane that a patch turns into a worker never joins etcd, and the run
    /// would wait for it until the timeout.
    /// </summary>
    public static void CheckRole(ValidationContext config, RenderRequest request)
    {
        var expected = NodeIdentityCheck.TalosName(request.Node.Role);
        if (config.MachineType == expected || (request.Node.Role == NodeRole.ControlPlane && config.IsControlPlane))
        {
            return;
        }

        config.Error(
            config.Find("machine.type"),
            "machine.type",
            $"{request.Node.Name} would become "
                + $"{(config.MachineType is { Length: > 0 } type ? $"a {type}" : "a machine without a role")}, but it is a "
                + $"{expected} in the spec",
            expected,
            "remove machine.type from the patch, or change the node's role in the spec"
        );
    }

    /// <summary>
    /// Checks that the install disk and the installer match the spec, which the plan and later upgrades use. A patch that changes them
    /// would wipe a disk without approval, or install an image that the next upgrade replaces.
    /// </summary>
    public static void CheckInstall(ValidationContext config, RenderRequest request)
    {
        var (selector, path) = config.Setting(Kind, "provisioning.diskSelector.match", "machine.install.diskSelector");
        var disk = config.Find("machine.install.disk") is { } there && !there.IsNil() ? there : null;
        if (selector is null && disk is null)
        {
            // A patch of UnattendedInstallConfig removes the disk selector unless the patch repeats it.
            YamlNode?[] places =
            [
                .. config.Documents.Where(document => document.Kind == Kind).SelectMany(document => document.Root.AllNodes),
            ];
            config.Error(
                places.Length == 0 ? null : config.Written(places),
                path,
                "Talos would never be installed: the patch removes the disk",
                DiskOfSpec,
                "set the disk in the spec instead"
            );
            return;
        }

        CheckDisk(config, request.Node, selector, path, disk);
        CheckImage(config, request);
        if (config.Find(Kind, "reboot") is { } reboot && !Scalars.IsTrue(reboot))
        {
            config.Error(
                reboot,
                $"{Kind}.reboot",
                "the machine would not reboot after the installation, and would never join",
                "true",
                "remove reboot from the patch"
            );
        }
    }

    private static void CheckDisk(ValidationContext config, NodeSpec node, YamlNode? selector, string path, YamlNode? disk)
    {
        var isSame = (selector, disk) switch
        {
            (YamlMappingNode map, null) => node.Install.Disk is null && Show(map) == Show(InstallPatch.Selector(node.Install)),
            (not null, null) => selector.Text() == InstallPatch.Expression(node.Install),
            (null, not null) => disk.Text() == node.Install.Disk,
            _ => false,
        };
        if (!isSame)
        {
            // Include the selector's fields, because a patch may have added them to a mapping that Slipway generated.
            YamlNode?[] places = [disk, .. (selector as YamlMappingNode)?.Children.Values ?? [], selector];
            config.Error(
                config.Written(places),
                disk is null ? path : "machine.install.disk",
                $"Talos would be installed on the disk with "
                    + $"{string.Join(", ", new[] { disk.Text(), Show(selector) }.OfType<string>())}, and the spec and the plan name "
                    + "another",
                DiskOfSpec,
                "set the disk in the node's 'install' in the spec (serial, wwid or disk) and remove it from the patch"
            );
        }
    }

    private static void CheckImage(ValidationContext config, RenderRequest request)
    {
        var (image, path) = config.Setting(Kind, "installer.image", "machine.install.image");
        var wanted = NodeImage.Select(request.Spec, request.Node);
        var expected = wanted.Reference;
        if (image.Text() != expected && !wanted.PreviousReferences.Contains(image.Text()))
        {
            config.Error(
                image,
                path,
                $"Talos would be installed by {image.Text() ?? "no image of its own"}, and the spec asks for {expected}, which "
                    + "upgrades go by",
                expected,
                "set 'installer' for the node, its profile or talos in the spec, and remove the image from the patch"
            );
        }
    }

    private static string? Show(YamlNode? selector) =>
        selector is YamlMappingNode map
            ? string.Join(
                ", ",
                map.Children.Where(field => !field.Value.IsNil())
                    .Select(field => $"{field.Key.KeyText()} {field.Value.Text()}")
                    .Order(StringComparer.Ordinal)
            )
            : selector.Text();

    /// <summary>
    /// Checks that the hostname is the node's name in the spec, which etcd and Kubernetes must use too. A run would time out waiting for a
    /// machine that registers under another name, and only a reset can rename it.
    /// </summary>
    public static void CheckHostname(ValidationContext config, RenderRequest request)
    {
        var name = request.Node.Name;
        var (hostname, path) = config.Setting("HostnameConfig", "hostname", "machine.network.hostname");
        // With an explicit hostname, Talos accepts only "auto: off".
        if (
            config.Find("HostnameConfig", "auto") is { } auto
            && !config.IsGenerated(auto)
            && !"off".Equals(auto.Text(), StringComparison.OrdinalIgnoreCase)
        )
        {
            Refuse(auto, "HostnameConfig.auto", MadeUp);
        }
        else if (name != Hostnames.NodeName(hostname.Text() ?? ""))
        {
            // For a domain name, Talos registers only the part before the first dot.
            Refuse(hostname, path, hostname.Text() ?? MadeUp);
        }

        var (flag, flagPath) = config.Setting(
            "KubeletConfig",
            "extraArgs.hostname-override",
            "machine.kubelet.extraArgs.hostname-override"
        );
        if (flag is not null && flag.Text() != name)
        {
            Refuse(flag, flagPath, flag.Text() ?? MadeUp);
        }

        void Refuse(YamlNode? at, string place, string found) =>
            config.Error(
                at,
                place,
                $"the machine would register as {found} instead of its name in the spec",
                "the node's name in the spec",
                "remove it from the patch; to rename the machine, change the node's name in the spec"
            );
    }

    /// <summary>
    /// Checks machine.files. Talos accepts every entry and writes the files at boot. A file that it cannot write aborts the boot and causes
    /// a reboot loop (Talos: internal/app/machined/pkg/runtime/v1alpha1/v1alpha1_sequencer_tasks.go, WriteUserFiles).
    /// </summary>
    public static void CheckFiles(ValidationContext config, RenderRequest request)
    {
        foreach (var file in config.Value("machine.files").Items)
        {
            var operation = file["op"].Text;
            var path = file["path"].Text;
            if (!s_fileOperations.Contains(operation))
            {
                file["op"]
                    .Error(
                        operation.Length == 0
                            ? $"no operation for {path}; the machine would reboot in a loop"
                            : $"unknown operation '{operation}' for {path}; the machine would reboot in a loop",
                        string.Join(", ", s_fileOperations)
                    );
            }
            else if (operation == "create" && !CanCreate(path))
            {
                file["path"]
                    .Error(
                        $"Talos can create files only below /var, not {path}; the machine would reboot in a loop",
                        "a path below /var",
                        "for files below /etc use the document EtcFileConfig (Talos 1.14 and later)"
                    );
            }
        }
    }

    private static bool CanCreate(string path) =>
        path.TrimStart('/').Split('/')[0] == "var"
        || path == "/etc/cri/conf.d/20-customization.part"
        || Path.GetDirectoryName(path) == "/etc/kubernetes/manifests";
}
