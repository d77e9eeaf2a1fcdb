using Slipway.Core.Configs.Rendering;
using Slipway.Core.KubernetesUpgrades;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Flags that Talos reserves for itself. Its validator accepts them in extraArgs, but the node then fails to build the command line, and
/// the component never starts (Talos: MergeDenied in controllers/k8s, the deny list in system/services/etcd.go).
/// </summary>
internal sealed class DeniedFlagsRule : IFinalConfigRule
{
    /// <summary>It has no document of its own, so the kind matches none.</summary>
    private static readonly KubernetesPart s_etcd = new("etcd", "", "cluster.etcd");

    /// <summary>Denied in every version from 1.10 to 1.14.</summary>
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

    /// <summary>Denied in 1.14.0-rc.1 and allowed in 1.13. Only a warning, since the release itself was not checked.</summary>
    private static readonly (KubernetesPart Part, string Flags)[] s_deniedSince114 =
    [
        (KubernetesPart.ApiServer, "tls-min-version"),
        (s_etcd, "feature-gates listen-client-http-urls tls-min-version watch-progress-notify-interval"),
    ];

    public void Check(ValidationContext config, RenderRequest request)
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

    /// <summary>Talos does not read the flags of a component that the node does not run.</summary>
    private static bool Runs(ValidationContext config, KubernetesPart part) =>
        (config.IsControlPlane || part == KubernetesPart.Kubelet)
        && !Scalars.IsTrue(config.Find($"machine.controlPlane.{part.Field.Split('.')[1]}.disabled"))
        && (config.Find(part.Kind, "enabled") is not { } enabled || Scalars.IsTrue(enabled));
}
