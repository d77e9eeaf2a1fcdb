using System.Globalization;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Hardware;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Configs;

internal sealed record ConfigRuleContext(NodeConfig Config, ReleaseVersion Talos, NodeHardware Hardware, bool Installed, bool Saved);

/// <summary>The rules of <see cref="ConfigReader"/>. Each rule returns its errors, and all rules always run.</summary>
internal static class ConfigRules
{
    private static readonly string[] s_rootKeys = ["version", "debug", "persist", "machine", "cluster"];

    private static readonly string[] s_machineKeys =
    [
        "type",
        "token",
        "ca",
        "acceptedCAs",
        "certSANs",
        "controlPlane",
        "kubelet",
        "pods",
        "network",
        "disks",
        "install",
        "files",
        "env",
        "time",
        "sysctls",
        "sysfs",
        "registries",
        "systemDiskEncryption",
        "features",
        "udev",
        "logging",
        "kernel",
        "seccompProfiles",
        "baseRuntimeSpecOverrides",
        "nodeLabels",
        "nodeAnnotations",
        "nodeTaints",
    ];

    private static readonly string[] s_clusterKeys =
    [
        "id",
        "secret",
        "controlPlane",
        "clusterName",
        "network",
        "token",
        "aescbcEncryptionSecret",
        "secretboxEncryptionSecret",
        "ca",
        "acceptedCAs",
        "aggregatorCA",
        "serviceAccount",
        "apiServer",
        "controllerManager",
        "proxy",
        "scheduler",
        "discovery",
        "etcd",
        "coreDNS",
        "externalCloudProvider",
        "extraManifests",
        "extraManifestHeaders",
        "inlineManifests",
        "adminKubeconfig",
        "allowSchedulingOnMasters",
        "allowSchedulingOnControlPlanes",
    ];

    public static IReadOnlyList<Func<ConfigRuleContext, IEnumerable<string>>> All { get; } =
    [
        UnknownKeys,
        MachineIdentity,
        ClusterIdentity,
        ControlPlaneSecrets,
        ControlPlaneOnlyKinds,
        InstallTarget,
        KernelArguments,
        OldAndNewTogether,
        PortRanges,
        OverlappingPorts,
        KubernetesImages,
    ];

    public static IEnumerable<string> Warnings(ConfigRuleContext context)
    {
        if (context.Config.Install is not null && context.Talos.IsAtLeast(1, 14))
        {
            yield return ".machine.install is deprecated, use UnattendedInstallConfig instead";
        }

        if (context.Config.KernelArguments.Count > 0)
        {
            yield return ".machine.install.extraKernelArgs has no effect with systemd-boot";
        }
    }

    private static IEnumerable<string> UnknownKeys(ConfigRuleContext context)
    {
        var main = context.Config.Main;
        return Unknown(main, "", s_rootKeys)
            .Concat(Unknown(main.At("machine"), "machine.", s_machineKeys))
            .Concat(Unknown(main.At("cluster"), "cluster.", s_clusterKeys));
    }

    private static IEnumerable<string> Unknown(YamlNode? node, string prefix, string[] known) =>
        node.Keys().Where(key => !known.Contains(key)).Select(key => $"unknown keys found during decoding: {prefix}{key}");

    private static IEnumerable<string> MachineIdentity(ConfigRuleContext context)
    {
        if (context.Config is not { Main: { } main } config)
        {
            yield break;
        }

        if (config.MachineType is null)
        {
            yield return main.TextAt("machine", "type") is { } type
                ? $"machine type \"{type}\" is not supported"
                : "machine type is required";
        }

        if (config.MachineToken is null)
        {
            yield return "machine.token is required";
        }

        if (config.MachineCa is null)
        {
            yield return "trusted CA certificate is required (machine.ca.crt)";
        }
        else if (config.IsControlPlane && config.MachineCa.Key is null)
        {
            yield return "issuing Talos API CA key is required for control plane nodes (machine.ca.key)";
        }
    }

    private static IEnumerable<string> ClusterIdentity(ConfigRuleContext context)
    {
        if (context.Config is not { Main: not null } config)
        {
            yield break;
        }

        if (config.ClusterToken is null)
        {
            yield return "cluster.token is required";
        }

        if (config.Endpoint is null)
        {
            yield return "cluster controlplane endpoint is required";
        }
        else if (!Uri.TryCreate(config.Endpoint, UriKind.Absolute, out var endpoint) || endpoint.Scheme != Uri.UriSchemeHttps)
        {
            yield return $"invalid controlplane endpoint: '{config.Endpoint}' is not an https URL";
        }
    }

    private static IEnumerable<string> ControlPlaneSecrets(ConfigRuleContext context)
    {
        var config = context.Config;
        if (!config.IsControlPlane)
        {
            yield break;
        }

        // From Talos 1.14, a node starts without an etcd CA and rejects only the Bootstrap call.
        if (config.EtcdCa?.Key is null && !context.Talos.IsAtLeast(1, 14))
        {
            yield return "key/cert pair is required for etcd CA (cluster.etcd.ca)";
        }

        var encrypted = config.Main.TextAt("cluster", "secretboxEncryptionSecret")
            ?? config.Main.TextAt("cluster", "aescbcEncryptionSecret");
        if (config.KubernetesCa is not null && encrypted is null && config.Document("KubeEtcdEncryptionConfig") is null)
        {
            yield return "either secretbox or aescbc encryption secret is required for control plane nodes";
        }
    }

    private static IEnumerable<string> ControlPlaneOnlyKinds(ConfigRuleContext context) =>
        context.Config.MachineType != "worker"
            ? []
            : context
                .Config.Documents.Select(document => document.TextAt("kind")!)
                .Where(DocumentKinds.IsControlPlaneOnly)
                .Select(kind => $"document \"{kind}\" is only allowed on control plane nodes");

    private static IEnumerable<string> InstallTarget(ConfigRuleContext context)
    {
        var config = context.Config;
        if (config.Main is null || context.Installed)
        {
            yield break;
        }

        if (config.Install is null && config.UnattendedInstall is null)
        {
            if (!context.Talos.IsAtLeast(1, 14))
            {
                yield return "install instructions are required in \"metal\" mode";
            }
        }
        else if (InstallTargets.Find(config, context.Hardware) is null)
        {
            yield return "no disk matches the install disk selector of the config";
        }
    }

    private static IEnumerable<string> KernelArguments(ConfigRuleContext context) =>
        context.Config is { KernelArgumentsFromImage: true, KernelArguments.Count: > 0 }
            ? ["install.extraKernelArgs and install.grubUseUKICmdline can't be used together"]
            : [];

    /// <summary>
    /// From Talos 1.11, a node rejects a config with an unsupported Kubernetes version. From 1.14, it also refuses to boot with such a
    /// config (ValidateKubernetesImageTag, controllers/config/acquire.go).
    /// </summary>
    private static IEnumerable<string> KubernetesImages(ConfigRuleContext context)
    {
        var config = context.Config;
        var release = TalosRelease.ForVersion(context.Talos);
        if (release is null || !context.Talos.IsAtLeast(1, context.Saved ? 14 : 11))
        {
            return [];
        }

        (string Component, YamlNode? Old, string Kind)[] components =
        [
            ("kubelet", config.Main.At("machine", "kubelet"), "KubeletConfig"),
            ("kube-apiserver", config.Main.At("cluster", "apiServer"), "KubeAPIServerConfig"),
            ("kube-controller-manager", config.Main.At("cluster", "controllerManager"), "KubeControllerManagerConfig"),
            ("kube-scheduler", config.Main.At("cluster", "scheduler"), "KubeSchedulerConfig"),
        ];
        return components
            .Take(config.IsControlPlane ? components.Length : 1)
            .Select(part => (part.Component, Image: config.Document(part.Kind).TextAt("image") ?? part.Old.TextAt("image")))
            .Where(part => part.Image is { } image && !(ReleaseVersion.FromImage(image) is { } version && release.Supports(version)))
            .Select(part => $"{part.Component} image is not valid: {part.Image} cannot be used with Talos {context.Talos}");
    }

    /// <summary>
    /// Checks that a single port is a number and a range is a string (Talos pkg/machinery/config/types/network/port_range.go).
    /// </summary>
    private static IEnumerable<string> PortRanges(ConfigRuleContext context) =>
        context
            .Config.DocumentsOf("NetworkRuleConfig")
            .SelectMany(rule => rule.ItemsAt("portSelector", "ports"))
            .OfType<YamlScalarNode>()
            .Where(port => !(port.Style is ScalarStyle.Plain && IsPort(port.Value)))
            .Where(port => !(port.Value?.Split('-', 2) is [var low, var high] && IsPort(low) && IsPort(high)))
            .Select(port => $"error decoding NetworkRuleConfig: invalid port range: \"{port.Value}\"");

    private static IEnumerable<string> OverlappingPorts(ConfigRuleContext context) =>
        from rule in context.Config.DocumentsOf("NetworkRuleConfig")
        let ranges = NodeFirewall.ReadPorts(rule).Order().ToList()
        from pair in ranges.Zip(ranges.Skip(1), (lower, upper) => (Lower: lower, Upper: upper))
        where pair.Upper.First <= pair.Lower.Last
        select $"invalid port range: {pair.Upper.First}-{pair.Upper.Last}, overlaps with {pair.Lower.First}-{pair.Lower.Last}";

    private static bool IsPort(string? text) => ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _);

    private static IEnumerable<string> OldAndNewTogether(ConfigRuleContext context)
    {
        var config = context.Config;
        (string Kind, string[] Path)[] pairs =
        [
            ("UnattendedInstallConfig", ["machine", "install"]),
            ("KubeletConfig", ["machine", "kubelet"]),
            ("KubeNetworkConfig", ["cluster", "network"]),
            ("KubeProxyConfig", ["cluster", "proxy"]),
            ("KubeAPIServerConfig", ["cluster", "apiServer"]),
            ("KubeClusterConfig", ["cluster", "clusterName"]),
            ("KubePrismConfig", ["machine", "features", "kubePrism"]),
        ];
        return pairs
            .Where(pair => config.Document(pair.Kind) is not null && config.Main.At(pair.Path) is not null)
            .Select(pair => $"{pair.Kind} conflicts with .{string.Join('.', pair.Path)} in the v1alpha1 config");
    }
}
