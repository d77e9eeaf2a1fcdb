using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Validation.Kinds;

namespace Slipway.MachineConfig.Validation.V1Alpha1;

/// <summary>Validates the <c>machine</c> section, except its interfaces.</summary>
internal static class MachineRules
{
    private static readonly string[] s_diskTypes = ["ssd", "hdd", "nvme", "sd"];

    public static void Check(ConfigValue machine, ValidationContext context)
    {
        Install(machine);
        Features(machine["features"], context.IsControlPlane);
        KubeSpan(machine["network"]["kubespan"], context);
        Disks(machine["disks"]);
        Logging(machine["logging"]);
        KubernetesRules.Image(machine["kubelet"]["image"]);
        ValueChecks.Subnets(machine["kubelet"]["nodeIP"]["validSubnets"]);
        KubernetesRules.KubeletFields(machine["kubelet"]["extraConfig"]);
        NodeRules.Labels(machine["nodeLabels"]);
        NodeRules.Annotations(machine["nodeAnnotations"]);
        NodeRules.Taints(machine["nodeTaints"]);
        foreach (
            var encryption in new[] { machine["systemDiskEncryption"]["state"], machine["systemDiskEncryption"]["ephemeral"] }.Where(
                encryption => encryption.IsSet
            )
        )
        {
            EncryptionRules.Keys(encryption);
        }

        foreach (
            var (_, registry) in machine["registries"]
                ["config"]
                .Entries.Concat(machine["registries"]["mirrors"].Entries)
                .Where(entry => !entry.Value.IsSet)
        )
        {
            registry.Error("a registry without a value", hint: "remove it, or add its fields");
        }
    }

    private static void Install(ConfigValue machine)
    {
        var install = machine["install"];
        var selector = install["diskSelector"];
        if (!install.IsSet && machine.Talos.IsAtLeast(1, 14))
        {
            return;
        }

        if (install["disk"].IsEmpty && !selector.IsSet)
        {
            install.Error("no install disk is set", "disk or diskSelector");
        }

        if (!selector["name"].IsEmpty)
        {
            selector["name"].Error("a disk cannot be chosen by its name", "disk, or serial, model or another field");
        }

        if (!selector["type"].IsEmpty && !s_diskTypes.Contains(selector["type"].Text))
        {
            selector["type"].Error($"there is no disk type {selector["type"].Text}", string.Join(", ", s_diskTypes));
        }

        if (!install["extraKernelArgs"].HasNothing && install["grubUseUKICmdline"].IsTrue)
        {
            install["extraKernelArgs"]
                .Error(
                    "extraKernelArgs cannot be used together with grubUseUKICmdline: true",
                    hint: "put the arguments into the installer image: an Image Factory schematic, or the imager"
                );
        }

        ValueChecks.Distinct(install["extensions"].Items, extension => extension["image"].Text, "this extension is already listed");
    }

    private static void Features(ConfigValue features, bool isControlPlane)
    {
        var forward = features["hostDNS"]["forwardKubeDNSToHost"];
        if (forward.IsTrue && !features["hostDNS"]["enabled"].IsTrue && forward.Talos.IsAtLeast(1, 13))
        {
            forward.Error("this needs hostDNS.enabled: true");
        }

        var sort = features["nodeAddressSortAlgorithm"];
        if (!sort.IsEmpty && !sort.Is("v1") && !sort.Is("v2"))
        {
            sort.Error($"there is no algorithm {sort.Text}", "v1 or v2");
        }

        var access = features["kubernetesTalosAPIAccess"];
        if (!access["enabled"].IsTrue)
        {
            return;
        }

        NodeRules.Roles(access["allowedRoles"]);
        if (!isControlPlane)
        {
            access.Error("only control planes give pods access to Talos' API", hint: "move it to a config patch for control planes");
        }

        if (!features["rbac"].IsTrue && !features.Talos.IsAtLeast(1, 12))
        {
            features["rbac"].Error("pods get access to Talos' API only with rbac: true");
        }
    }

    private static void KubeSpan(ConfigValue kubeSpan, ValidationContext context)
    {
        if (!kubeSpan["enabled"].IsTrue)
        {
            return;
        }

        if (kubeSpan["mtu"].Number is > 0 and < NetworkRules.MinKubeSpanMtu)
        {
            kubeSpan["mtu"].Error($"{kubeSpan["mtu"].Text} is too small an MTU for KubeSpan", $"at least {NetworkRules.MinKubeSpanMtu}");
        }

        ValueChecks.Subnets(kubeSpan["filters"]["endpoints"]);
        foreach (var network in kubeSpan["filters"]["excludeAdvertisedNetworks"].Items.Where(network => !FieldValue.IsPrefix(network.Text)))
        {
            network.Error($"'{network.Text}' is not a network", "a network such as 10.0.0.0/8");
        }

        // From Talos 1.14, separate documents can also configure discovery, so WholeConfigRules checks both forms.
        if (
            !kubeSpan.Talos.IsAtLeast(1, 14)
            && (
                !context.Value("cluster.discovery.enabled").IsTrue
                || context.Value("cluster.id").IsEmpty
                || context.Value("cluster.secret").IsEmpty
            )
        )
        {
            kubeSpan.Error(
                "KubeSpan needs cluster discovery to find its peers",
                "cluster.discovery.enabled: true, cluster.id and cluster.secret"
            );
        }
    }

    private static void Disks(ConfigValue disks)
    {
        foreach (var disk in disks.ItemsWithoutNull())
        {
            foreach (var partition in disk["partitions"].ItemsWithoutNull().SkipLast(1).Where(partition => partition["size"].IsEmpty))
            {
                partition.Error("a partition without a size takes the rest of the disk", "a size on every partition except the last");
            }
        }
    }

    private static void Logging(ConfigValue logging)
    {
        foreach (var destination in logging["destinations"].Items)
        {
            destination.Require("endpoint");
            UrlParts.CheckScheme(destination["endpoint"], "tcp", "udp");
            if (!destination["endpoint"].IsEmpty && UrlParts.Parse(destination["endpoint"].Text) is { Host.Length: 0, Port.Length: 0 })
            {
                destination["endpoint"].Error("a URL without a host", "a URL such as tcp://10.0.0.5:6514");
            }

            if (destination["format"].Text != "json_lines")
            {
                destination["format"]
                    .Error(
                        destination["format"].IsEmpty ? "format is missing" : $"there is no format {destination["format"].Text}",
                        "json_lines"
                    );
            }
        }
    }
}
