using Slipway.MachineConfig.Schema;

namespace Slipway.MachineConfig.Validation;

/// <summary>
/// Reproduces the warnings of 'talosctl validate', which come from the Validate methods under pkg/machinery/config/types. RuntimeValidate
/// warnings need the machine, which returns them when the config is applied.
/// </summary>
internal static class TalosWarnings
{
    private static readonly Dictionary<string, Action<ConfigValue>> s_kinds = new(StringComparer.Ordinal)
    {
        ["BGPInstanceConfig"] = Bgp,
        ["BondConfig"] = Bond,
        ["ContainerConfig"] = Container,
        ["ImageVerificationConfig"] = ImageVerification,
        ["KubeAdmissionControlConfig"] = Admission,
        ["KubeAuthorizerConfig"] = Authorizer,
        ["KubeProxyConfig"] = KubeProxy,
        ["ResolverConfig"] = Resolver,
        ["UnattendedInstallConfig"] = Install,
    };

    public static void Check(ValidationContext context)
    {
        foreach (var document in context.Documents)
        {
            if (document.IsLegacy)
            {
                Legacy(ConfigValue.ForDocument(context, document));
            }
            else if (s_kinds.TryGetValue(document.Kind, out var rule) && FieldCatalog.Talos.Kinds[document.Kind].Since <= context.Talos)
            {
                rule(ConfigValue.ForDocument(context, document));
            }
        }
    }

    private static void Legacy(ConfigValue config)
    {
        var machine = config["machine"];
        var cni = config["cluster"]["network"]["cni"];
        if (machine.IsSet && machine["type"].Text is "" or "join")
        {
            machine["type"].Advice("Talos treats this machine as a worker", "write type: worker");
        }

        if (machine["install"]["extensions"].Items is [var extension, ..])
        {
            extension.Advice("machine.install.extensions is deprecated", "put the extensions into the installer image");
        }

        foreach (var link in machine["network"]["interfaces"].Items.Where(link => !link["ignore"].IsTrue && !link["cidr"].IsEmpty))
        {
            link["cidr"].Advice("cidr is deprecated", "list the address under 'addresses'");
        }

        foreach (var plugin in config["cluster"]["apiServer"]["admissionControl"].Items)
        {
            Admission(plugin);
        }

        if (cni["name"].Text == "custom" && cni["urls"].HasNothing)
        {
            cni["name"].Advice("the CNI 'custom' has no urls, so Talos installs none", "list its manifests in urls, or write name: none");
        }

        if (!config.Talos.IsAtLeast(1, 14))
        {
            return;
        }

        foreach (var file in machine["files"].Items)
        {
            file.Advice("machine.files is deprecated", "use a document such as EtcFileConfig or CRICustomizationConfig");
        }

        if (!machine["baseRuntimeSpecOverrides"].HasNothing)
        {
            machine["baseRuntimeSpecOverrides"].Advice("baseRuntimeSpecOverrides is deprecated", "use a CRIBaseRuntimeSpecConfig");
        }
    }

    private static void Bgp(ConfigValue instance)
    {
        if (instance["neighbors"].HasNothing)
        {
            instance["neighbors"].Advice("the BGP instance has no neighbors", "list its peers under 'neighbors'");
        }
    }

    private static void Bond(ConfigValue bond)
    {
        string[] timers = ["miimon", "updelay", "downdelay"];
        if (bond["bondMode"].Is("802.3ad") && timers.Where(name => !bond[name].IsSet).ToList() is [_, ..] missing)
        {
            bond.Advice(
                $"the 802.3ad bond {bond["name"].Text} has no {string.Join(", ", missing)}",
                "Talos' example has miimon: 100, updelay: 200 and downdelay: 200"
            );
        }
    }

    private static void Container(ConfigValue container)
    {
        if (container["image"] is { IsEmpty: false } image && !image.Text.Contains('@', StringComparison.Ordinal))
        {
            image.Advice("the image has no digest, so a restart may run another one", "add @sha256:DIGEST");
        }
    }

    private static void ImageVerification(ConfigValue verification)
    {
        foreach (var pattern in verification["rules"].Items.Select(rule => rule["image"]))
        {
            // Look for a tag only after the first slash, because an earlier colon introduces the registry's port.
            var parts = pattern.Text.Split('/', 2);
            if (
                pattern.Text.Contains('@', StringComparison.Ordinal)
                || (parts is [_, var name] && name.Contains(':', StringComparison.Ordinal))
            )
            {
                pattern.Advice("a pattern is matched against registry and repository, never a tag or digest", "remove the tag or digest");
            }

            if (parts is [not ("" or "*")])
            {
                pattern.Advice(
                    "the pattern has no '/', but images are matched by their full names",
                    "begin with the registry, such as docker.io/"
                );
            }
        }
    }

    private static void Authorizer(ConfigValue authorizer)
    {
        if (authorizer["type"].Text != "Webhook" && !authorizer["webhook"].HasNothing)
        {
            authorizer["webhook"].Advice("only an authorizer of type Webhook can have a webhook", "remove it, or write type: Webhook");
        }
    }

    private static void KubeProxy(ConfigValue proxy)
    {
        if (proxy["enabled"].IsFalse)
        {
            return;
        }

        if (proxy["mode"].Text is "iptables" or "ipvs")
        {
            proxy["mode"].Advice($"Talos does not recommend the mode {proxy["mode"].Text}", "use nftables");
        }

        if (!proxy["extraArgs"].HasNothing)
        {
            proxy["extraArgs"].Advice("kube-proxy may ignore extraArgs", "write the settings under 'config'");
        }
    }

    private static void Resolver(ConfigValue resolver)
    {
        if (
            resolver["nameservers"].Items is [var first, ..] all
            && all.All(server => server["protocol"].Is("DoT") || server["protocol"].Is("DoH"))
        )
        {
            first.Advice(
                "all name servers use encrypted DNS, which needs a correct clock: the boot may stall on the names of NTP servers",
                "add a plain name server, or name the NTP servers by their addresses"
            );
        }
    }

    private static void Install(ConfigValue install)
    {
        if (install["installer"]["image"].IsEmpty)
        {
            install["installer"]
                ["image"]
                .Advice(
                    "without an image, Talos can be installed only if it was booted from an image factory's image",
                    "set installer.image"
                );
        }
    }

    /// <summary>
    /// Warns about duplicate PodSecurity exemptions, which Talos accepts but kube-apiserver rejects (Kubernetes: pod-security-admission,
    /// admission/api/validation).
    /// </summary>
    private static void Admission(ConfigValue plugin)
    {
        var exemptions = plugin["configuration"]["exemptions"];
        var lists = plugin["name"].Text == "PodSecurity" ? ["namespaces", "runtimeClasses", "usernames"] : (string[])[];
        foreach (var same in lists.SelectMany(list => exemptions[list].Items.GroupBy(item => item.Text)).Where(same => same.Count() > 1))
        {
            same.Last()
                .Warning(
                    "this name appears twice in the exemptions, so kube-apiserver does not start",
                    hint: "a patch appends to a list: include only the entries that the config does not have yet"
                );
        }
    }
}
