using Slipway.MachineConfig.Versions;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates the documents of Kubernetes components, following pkg/machinery/config/types/k8s.</summary>
internal static class KubernetesRules
{
    /// <summary>Prefixes of the kube-apiserver flags that must be configured through other documents.</summary>
    private static readonly (string Flag, string Document)[] s_ownedFlags =
    [
        ("anonymous-auth", "KubeAuthenticationConfig"),
        ("oidc-", "KubeAuthenticationConfig"),
        ("authentication-config", "KubeAuthenticationConfig"),
        ("authorization-config", "KubeAuthorizerConfig"),
        ("authorization-mode", "KubeAuthorizerConfig"),
        ("authorization-webhook-", "KubeAuthorizerConfig"),
    ];

    /// <summary>Fields of the kubelet's own configuration that Talos sets (pkg/machinery/kubelet).</summary>
    private static readonly string[] s_kubeletFields =
    [
        "apiVersion",
        "authentication",
        "authorization",
        "cgroupRoot",
        "kind",
        "kubeletCgroups",
        "port",
        "protectKernelDefaults",
        "resolvConf",
        "rotateCertificates",
        "systemCgroups",
        "staticPodPath",
        "seccompDefault",
    ];

    private static readonly string[] s_proxyModes = ["nftables", "iptables", "ipvs"];

    /// <summary>Validates kube-controller-manager or kube-scheduler. A disabled component has no required fields.</summary>
    public static void Component(ConfigValue component)
    {
        if (!component["enabled"].IsFalse)
        {
            component.Require("image");
            Image(component["image"]);
            Resources(component["resources"]);
        }
    }

    public static void ApiServer(ConfigValue server)
    {
        server.Require("image");
        Image(server["image"]);
        Resources(server["resources"]);
        foreach (var (name, value) in server["extraArgs"].Entries)
        {
            if (s_ownedFlags.FirstOrDefault(owned => name.StartsWith(owned.Flag, StringComparison.Ordinal)).Document is { } document)
            {
                value.Error($"--{name} cannot be set here", hint: $"use {document}");
            }
        }
    }

    public static void Proxy(ConfigValue proxy)
    {
        Component(proxy);
        if (!proxy["enabled"].IsFalse && proxy["mode"] is { IsEmpty: false } mode && !s_proxyModes.Contains(mode.Text))
        {
            mode.Error($"kube-proxy has no mode {mode.Text}", string.Join(", ", s_proxyModes));
        }
    }

    public static void Flannel(ConfigValue flannel)
    {
        flannel.Require("backendType");
        Resources(flannel["resources"]);
    }

    public static void Kubelet(ConfigValue kubelet)
    {
        kubelet.Require("image");
        Image(kubelet["image"]);
        KubeletFields(kubelet["config"]);
    }

    public static void KubeletFields(ConfigValue config)
    {
        foreach (var (_, value) in config.Entries.Where(entry => s_kubeletFields.Contains(entry.Key)))
        {
            value.Error("Talos sets this field of the kubelet's configuration", hint: "remove it");
        }
    }

    /// <summary>
    /// Checks an image's Kubernetes version. From Talos 1.11, a node rejects unsupported versions (pkg/machinery/compatibility), but
    /// 'talosctl validate' does not check this.
    /// </summary>
    public static void Image(ConfigValue image)
    {
        var release = TalosRelease.Supported.FirstOrDefault(release => release.Line == image.Talos.ToString());
        if (image.IsEmpty || release is null || !image.Talos.IsAtLeast(1, 11))
        {
            return;
        }

        if (ReleaseVersion.FromImage(image.Text) is not { } version)
        {
            image.Error($"'{image.Text}' does not name a version of Kubernetes", $"a tag such as :v1.{release.KubernetesLast}.0");
        }
        else if (!release.Supports(version) && image.IsRendered && VersionTable.Known.Kubernetes.IsNewer(version))
        {
            // Only warn, because every command renders the configs and an error would also block read-only and rescue commands. Commands
            // that change the cluster still reject this version.
            image.Warning(release.DescribeMisfit(version), $"Kubernetes {release.KubernetesRange}");
        }
        else if (!release.Supports(version))
        {
            image.Error(release.DescribeMisfit(version), $"Kubernetes {release.KubernetesRange}");
        }
    }

    /// <summary>Validates the resources of a component's pod.</summary>
    public static void Resources(ConfigValue resources)
    {
        foreach (
            var (name, value) in resources["requests"]
                .Entries.Concat(resources["limits"].Entries)
                .Where(entry => entry.Key is not ("cpu" or "memory"))
        )
        {
            value.Error($"{name} cannot be given to this pod", "cpu and memory");
        }
    }

    public static void Cluster(ConfigValue cluster)
    {
        cluster.Require("clusterName", "endpoint");
        if (!cluster["endpoint"].IsEmpty)
        {
            UrlParts.CheckEndpoint(cluster["endpoint"]);
        }
    }

    public static void KubePrism(ConfigValue prism)
    {
        if (prism["port"].Number is < 1 or > ushort.MaxValue)
        {
            prism["port"].Error(prism["port"].IsSet ? "not a valid port" : "port is missing", "a port such as 7445");
        }
    }

    public static void Authorizer(ConfigValue authorizer)
    {
        authorizer.Require("name");
        AuthorizerType(authorizer["type"]);
        if (authorizer["type"].Text == "Webhook")
        {
            authorizer.Require("webhook");
        }
    }

    public static void AuthorizerType(ConfigValue type)
    {
        if (type.Text is not ("Node" or "RBAC" or "Webhook"))
        {
            type.Error(type.IsEmpty ? "type is missing" : $"Kubernetes has no authorizer {type.Text}", "Node, RBAC or Webhook");
        }
    }

    /// <summary>Validates the name of a document whose name is used as a file name.</summary>
    public static void Named(ConfigValue manifest)
    {
        manifest.Require("name");
        manifest["name"].MustBe(KubernetesFormats.Subdomain);
    }

    public static void ExternalManifest(ConfigValue manifest)
    {
        Named(manifest);
        manifest.Require("url");
        UrlParts.CheckScheme(manifest["url"], "http", "https");
    }

    public static void StaticPod(ConfigValue pod)
    {
        Named(pod);
        pod.Require("pod");
    }
}
