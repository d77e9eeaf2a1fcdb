using System.Text.RegularExpressions;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Layouts;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>Checks the settings of the kubelet, the control plane components and the Node object.</summary>
internal static partial class KubernetesRules
{
    /// <summary>Describes etcd as a component. Its document kind is empty, because etcd is configured only in v1alpha1.</summary>
    private static readonly KubernetesPart s_etcd = new("etcd", "", "cluster.etcd");

    /// <summary>The component flags that every known Talos version denies in extraArgs.</summary>
    private static readonly (KubernetesPart Part, string Flags)[] s_denied =
    [
        (KubernetesPart.Kubelet, "bootstrap-kubeconfig cert-dir config container-runtime container-runtime-endpoint kubeconfig"),
        (
            KubernetesPart.ApiServer,
            "authorization-config client-ca-file encryption-provider-config etcd-cafile etcd-certfile etcd-keyfile etcd-servers "
                + "kubelet-client-certificate kubelet-client-key proxy-client-cert-file proxy-client-key-file requestheader-client-ca-file "
                + "service-account-key-file service-account-signing-key-file tls-cert-file tls-private-key-file"
        ),
        (
            KubernetesPart.ControllerManager,
            "authentication-kubeconfig authorization-kubeconfig cluster-signing-cert-file cluster-signing-key-file kubeconfig "
                + "root-ca-file service-account-private-key-file"
        ),
        (KubernetesPart.Scheduler, "authentication-kubeconfig authorization-kubeconfig config kubeconfig"),
        (
            s_etcd,
            "auto-tls cert-file client-cert-auth data-dir key-file listen-client-urls listen-peer-urls name peer-auto-tls peer-cert-file "
                + "peer-client-cert-auth peer-key-file peer-trusted-ca-file trusted-ca-file"
        ),
    ];

    private static readonly (KubernetesPart Part, string Flags)[] s_deniedBefore114 =
    [
        (s_etcd, "experimental-compact-hash-check-enabled experimental-initial-corrupt-check experimental-watch-progress-notify-interval"),
    ];

    /// <summary>
    /// The flags that Talos 1.14.0-rc.1 denies and 1.13 allows. They cause only a warning, because the final release was not checked.
    /// </summary>
    private static readonly (KubernetesPart Part, string Flags)[] s_deniedSince114 =
    [
        (KubernetesPart.ApiServer, "tls-min-version"),
        (s_etcd, "feature-gates listen-client-http-urls tls-min-version watch-progress-notify-interval"),
    ];

    /// <summary>Warns about component images that do not follow kubernetes.version. Each image gets one warning at most.</summary>
    public static void CheckImageVersions(ValidationContext config, RenderRequest request)
    {
        var reported = CheckKubeletSkew(config, request);
        var wanted = request.Spec.Kubernetes;
        foreach (var part in KubernetesStep.All.SelectMany(step => step.Parts).Where(part => IsImageUsed(config, part)))
        {
            var image = FindImage(config, part);
            if (image.Node is null && (config.IsControlPlane || part == KubernetesPart.Kubelet))
            {
                config.Warning(
                    at: null,
                    $"{part.Field}.image",
                    $"the {part.Name} has no image, so it runs Talos' default version and does not follow kubernetes.version",
                    $"an image with the tag {wanted}",
                    $"set {part.Field}.image in the patch that removes the image, and change it with each Kubernetes upgrade"
                );
            }

            if (image.Version is not { } pinned || ReferenceEquals(image.Node, reported))
            {
                continue;
            }

            // A suffix, as in v1.33.4-fat, selects a variant of the same release.
            if (pinned.Line != wanted.Line || pinned.Patch != wanted.Patch)
            {
                config.Warning(
                    image.Node,
                    image.Path,
                    $"{part.Name} is pinned to {pinned} and does not follow kubernetes.version",
                    $"{wanted}",
                    $"change the image's tag to {wanted}"
                );
            }
        }
    }

    private static bool IsImageUsed(ValidationContext config, KubernetesPart part)
    {
        var isDisabled = Scalars.IsTrue(config.Find($"{part.Field}.disabled")) || config.Find(part.Kind, "enabled").Text() == "false";
        return part == KubernetesPart.Kubelet || (config.IsControlPlane && !isDisabled);
    }

    /// <summary>
    /// Warns if a patch makes the kubelet's minor version newer than the API server's (kubernetes.io/releases/version-skew-policy). This is
    /// not an error: such a cluster may be running and must be importable, and a worker's config does not show the control planes' patches.
    /// </summary>
    /// <returns>The image that was reported, or null.</returns>
    private static YamlNode? CheckKubeletSkew(ValidationContext config, RenderRequest request)
    {
        var kubelet = FindImage(config, KubernetesPart.Kubelet);
        var server = config.IsControlPlane ? FindImage(config, KubernetesPart.ApiServer) : default;
        var limit = server.Version ?? request.Spec.Kubernetes;
        if (kubelet.Version is { } version && !limit.IsAtLeast(version.Major, version.Minor))
        {
            var at = config.Written(kubelet.Node, server.Node);
            config.Warning(
                at,
                ReferenceEquals(at, kubelet.Node) ? kubelet.Path : server.Path,
                $"the kubelet {version} would be newer than the API server {limit}; Kubernetes does not support that",
                $"a kubelet of Kubernetes {limit.Line} or older",
                "set kubernetes.version in the spec and remove the image from the patch"
            );
            return at;
        }

        return null;
    }

    public static (YamlNode? Node, string Path, ReleaseVersion? Version) FindImage(ValidationContext config, KubernetesPart part)
    {
        var (node, path) = config.Setting(part.Kind, "image", $"{part.Field}.image");
        return (node, path, ReleaseVersion.FromImage(node.TextOrNothing()));
    }

    /// <summary>
    /// Reports flags that Talos reserves for itself. Its config validation accepts them in extraArgs, but the node then fails to build the
    /// command line, and the component never starts (Talos: MergeDenied in controllers/k8s, the deny list in system/services/etcd.go).
    /// </summary>
    public static void CheckDeniedFlags(ValidationContext config, RenderRequest request)
    {
        const string hint = "remove the flag; Talos sets it";
        var is114 = config.Talos.IsAtLeast(1, 14);
        foreach (var (name, flag, at, path) in Find(config, is114 ? s_denied : [.. s_denied, .. s_deniedBefore114]))
        {
            config.Error(at, path, $"Talos does not allow --{flag} in extraArgs: {name} would not start", hint: hint);
        }

        foreach (var (name, flag, at, path) in Find(config, is114 ? s_deniedSince114 : []))
        {
            config.Warning(at, path, $"Talos 1.14 reserves --{flag}: {name} may not start", hint: hint);
        }
    }

    private static IEnumerable<(string Name, string Flag, YamlNode At, string Path)> Find(
        ValidationContext config,
        (KubernetesPart Part, string Flags)[] denied
    )
    {
        foreach (var (part, flags) in denied.Where(entry => Runs(config, entry.Part)))
        {
            var (arguments, path) = config.Setting(part.Kind, "extraArgs", $"{part.Field}.extraArgs");
            foreach (var (key, value) in arguments as YamlMappingNode ?? [])
            {
                if (flags.Split(' ').Contains(key.KeyText()))
                {
                    yield return (part.Name, key.KeyText(), value, $"{path}.{key.KeyText()}");
                }
            }
        }
    }

    /// <summary>True if the node runs the component. Talos ignores the flags of any other component.</summary>
    private static bool Runs(ValidationContext config, KubernetesPart part) =>
        (config.IsControlPlane || part == KubernetesPart.Kubelet)
        && !Scalars.IsTrue(config.Find($"machine.controlPlane.{part.Field.Split('.')[1]}.disabled"))
        && (config.Find(part.Kind, "enabled") is not { } enabled || Scalars.IsTrue(enabled));

    /// <summary>
    /// Checks the fully patched kubelet config: the static CPU manager must have reserved CPUs, and no patch may give pods a CPU that the
    /// node's profile reserves for the kernel or the NIC.
    /// </summary>
    public static void CheckKubeletCpus(ValidationContext config, RenderRequest request)
    {
        var policy = FindKubeletSetting(config, "cpuManagerPolicy");
        var reserved = FindKubeletSetting(config, "reservedSystemCPUs");
        if (
            NodeLayout.Create(request.Node).ReservedCpus is { } wanted
            && (!CpuSet.TryParse(reserved.Text() ?? "", out var found) || wanted.Except(found).Count > 0 || policy.Text() != "static")
        )
        {
            config.Error(
                config.Written(reserved, policy),
                "kubelet",
                $"the profile {request.Node.Profile} reserves CPUs {wanted}, but a patch changes kubelet's config to "
                    + $"cpuManagerPolicy {policy.Text() ?? "nothing"} and reservedSystemCPUs {reserved.Text() ?? "nothing"}",
                $"static and {wanted}",
                "remove both from the patch; the profile sets them"
            );
        }
        else if (
            policy.Text() == "static"
            && reserved is null
            && FindKubeletSetting(config, "systemReserved.cpu") is null
            && FindKubeletSetting(config, "kubeReserved.cpu") is null
        )
        {
            config.Warning(
                policy,
                "kubelet",
                "kubelet's static CPU manager is on, but no CPUs are reserved: Talos' defaults leave one CPU for the whole system",
                "reservedSystemCPUs",
                "a profile with cpus sets both"
            );
        }
    }

    /// <summary>
    /// Warns if the kubelet requests a serving certificate but no approver is configured. Kubernetes does not approve such requests, and
    /// the waiting kubelet fails every TLS handshake (siderolabs/talos#8523). This is not an error, because an approver may be deployed in
    /// another way.
    /// </summary>
    public static void CheckKubeletCertificate(ValidationContext config, RenderRequest request)
    {
        const string Flag = "extraArgs.rotate-server-certificates";
        var flag = config.Setting("KubeletConfig", Flag, $"machine.kubelet.{Flag}");
        var (value, path) = flag.Value is not null
            ? flag
            : config.Setting("KubeletConfig", "config.serverTLSBootstrap", "machine.kubelet.extraConfig.serverTLSBootstrap");
        // Accept the same spellings of "true" as Go's strconv.ParseBool.
        var isOn = (value.Text() ?? value.Texts().LastOrDefault())?.ToLowerInvariant() is "true" or "t" or "1";
        if (isOn && !request.ControlPlaneFiles.Any(file => Approver().IsMatch(file.Text)))
        {
            config.Warning(
                value,
                path,
                "no manifest in the patches approves kubelet's serving certificate: until an approver runs, logs and exec fail with "
                    + "'tls: internal error', and Slipway cannot ask validators or Cilium's agents",
                hint: "add an approver such as kubelet-serving-cert-approver to the control planes' manifests, or remove the setting"
            );
        }
    }

    /// <summary>The names of the common approvers, outside comments.</summary>
    [GeneratedRegex(@"^[^#\n]*((cert|csr)-approver|talos-cloud-controller-manager)", RegexOptions.Multiline)]
    private static partial Regex Approver();

    private static YamlNode? FindKubeletSetting(ValidationContext config, string field) =>
        config.Setting("KubeletConfig", $"config.{field}", $"machine.kubelet.extraConfig.{field}").Value;

    /// <summary>
    /// Rejects labels that a worker may not set on itself. Talos sends all labels in one request with the node's credentials, so one
    /// forbidden label blocks all, including the label by which network policies select validators.
    /// </summary>
    public static void CheckLabels(ValidationContext config, RenderRequest request)
    {
        if (request.Node.Role != NodeRole.Worker)
        {
            return;
        }

        foreach (
            var (labels, path) in new[]
            {
                (config.Find("KubeNodeConfig", "labels"), "KubeNodeConfig.labels"),
                (config.Find("machine.nodeLabels"), "machine.nodeLabels"),
            }
        )
        {
            foreach (var key in (labels as YamlMappingNode)?.Children.Keys.Where(key => NodeRestriction.Forbids(key.KeyText())) ?? [])
            {
                config.Error(
                    key,
                    $"{path}.{key.KeyText()}",
                    NodeRestriction.Message(key.KeyText()),
                    NodeRestriction.Expected,
                    NodeRestriction.Hint
                );
            }
        }
    }
}
