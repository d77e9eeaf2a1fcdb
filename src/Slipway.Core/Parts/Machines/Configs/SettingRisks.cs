using System.Globalization;
using System.Text.RegularExpressions;
using Slipway.Core.Filter;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Configs;

/// <summary>The risks of each setting in which two machine configs differ, by its path and its values.</summary>
internal static partial class SettingRisks
{
    private const string Filter = $"ExtensionServiceConfig/{FilterExtension.Name}";

    /// <summary>Linux allows more by itself. A validator does not start with fewer (talos-patches/60-solana-sysctls.yaml).</summary>
    private const decimal OpenFiles = 1_024_000;

    /// <param name="talos">The version that gets the config; null when unknown.</param>
    public static IReadOnlyList<PlannedChange> Assess(IReadOnlyList<ChangedNode> differences, ReleaseVersion? talos)
    {
        var rebooting = differences.Select(one => one.Change).Where(change => ApplyCost.NeedsReboot(change, talos)).ToHashSet();
        return
        [
            .. from difference in differences
            from setting in difference.ListSettings()
            let change = new PlannedChange(Name(difference.Change.Document, setting.Path), setting.Before, setting.After, difference.Change)
            select change with
            {
                Risks =
                    (rebooting.Contains(change.Shown) ? Risks.Reboot : Risks.None)
                    | (Runtime().IsMatch(change.Path) ? Risks.Restart : Risks.None)
                    | FindHarm(change, isGated: rebooting.Count > 0),
            },
        ];
    }

    private static string Name(string document, string path) =>
        document == ConfigDocument.LegacyKind ? path : $"{document.Split('/')[0]}.{path}".TrimEnd('.');

    /// <param name="isGated">True when the setting arrives with a reboot, for which the validator is stopped in good time.</param>
    private static Risks FindHarm(PlannedChange change, bool isGated) =>
        NetworkChanges.Touches(change.Shown) ? Risks.Network
        : change.Shown.IsMoved ? Risks.None
        : (Takes(change) ? Risks.Validator : Risks.None)
            | (
                Data().IsMatch(change.Path) ? Risks.Data
                : Network().IsMatch(change.Path) ? Risks.Network
                : IsKnown(change, isGated) ? Risks.None
                : Risks.Unknown
            );

    private static bool IsKnown(PlannedChange change, bool isGated) =>
        change.Shown.Document == Filter
        || Harmless().IsMatch(change.Path)
        || Limit().IsMatch(change.Path)
        || Tuning().IsMatch(change.Path)
        || Runtime().IsMatch(change.Path)
        || (isGated && HarmlessAtBoot().IsMatch(change.Path));

    private static bool Takes(PlannedChange change) =>
        change switch
        {
            { After: null } => true,
            { Before: null } => change.Path.Split('.') is [.., "fs", "nr_open" or "file-max"]
                && ReadNumbers(change.After).Any(n => n < OpenFiles),
            { Shown.Document: Filter } => change.Path.EndsWith(".mode", StringComparison.Ordinal) || IsLowered(change),
            _ => Limit().IsMatch(change.Path) && IsLowered(change),
        };

    private static bool IsLowered(PlannedChange change) =>
        ReadNumbers(change.Before).Zip(ReadNumbers(change.After)).Any(pair => pair.Second < pair.First);

    /// <summary>A sysctl may have several, as tcp_rmem does. Other text counts as 0.</summary>
    private static IEnumerable<decimal> ReadNumbers(Sensitive? value) =>
        (value?.Reveal() ?? "")
            .Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
            .Select(word => decimal.TryParse(word, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : 0);

    [GeneratedRegex(
        """
            ^( \w*Volume\w*Config | (RAIDArray|PCIDriverRebind|Hostname|DiscoveryIdentity)Config
             | Kube(\w+CA|EtcdEncryption|ServiceAccount)Config
             | machine\.(type|token|ca|acceptedCAs|disks|systemDiskEncryption|network\.hostname|install\.(disk|diskSelector|wipe))
             | cluster\.(id|secret|token|ca|acceptedCAs|aggregatorCA|serviceAccount|\w+EncryptionSecret|etcd\.ca)
            )($|[.\[])
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Data();

    /// <summary>Beyond <see cref="NetworkChanges"/>. Policies find a validator's node by its label.</summary>
    [GeneratedRegex(
        $$"""
            ^( Kube(Prism|Network)Config | machine\.features\.kubePrism | (machine\.kubelet|KubeNodeConfig)\.nodeIP
             | cluster\.(network|controlPlane)
             | (machine\.sysctls|SysctlConfig\.params)\.net[./]ipv[46][./](conf|ip_forward)
             | (machine\.nodeLabels|KubeNodeConfig\.labels)\.{{ValidatorNodes.LabelKey}}
            )($|[./\[])
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Network();

    /// <summary>Images follow an upgrade, which has risks of its own.</summary>
    [GeneratedRegex(
        """
            ^( machine\.(nodeLabels|nodeAnnotations|time|logging|certSANs|install\.(image|extraKernelArgs)|kubelet\.image)
             | cluster\.(apiServer\.certSANs|(apiServer|controllerManager|scheduler|proxy)\.image)
             | KubeNodeConfig\.(labels|annotations) | KubeAPIServerConfig\.certExtraSANs | TimeSyncConfig | KmsgLogConfig | EventSinkConfig
             | Kube(let|APIServer|ControllerManager|Scheduler|Proxy)Config\.image | UnattendedInstallConfig\.installer\.image
            )($|[.\[])
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Harmless();

    /// <summary>Harmless to raise.</summary>
    [GeneratedRegex(
        """
            ^(machine\.sysctls|SysctlConfig\.params)\.
            ( net\.core\.([rw]mem_(max|default)|optmem_max|somaxconn|netdev_(max_backlog|budget|budget_usecs))
            | net\.ipv4\.(tcp_([rw]mem|max_syn_backlog)|udp_[rw]mem_min)
            | vm\.max_map_count | fs\.(inotify\.\w+|nr_open|file-max|aio-max-nr) | kernel\.pid_max
            )$
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Limit();

    /// <summary>Harmless with any value.</summary>
    [GeneratedRegex(
        """
            ^(machine\.sysctls|SysctlConfig\.params)\.
            ( net\.core\.(busy_(poll|read)|bpf_jit_harden) | net\.ipv4\.tcp_(congestion_control|fastopen|fin_timeout|keepalive_\w+)
            | vm\.(swappiness|stat_interval|vfs_cache_pressure|dirty_\w+|dirtytime_expire_seconds)
            | kernel\.(nmi_watchdog|timer_migration|hung_task_timeout_secs)
            )$
            | ^(machine\.sysfs|SysfsConfig\.params)\.
            ( devices[./]system[./]cpu[./].+[./](scaling_governor|energy_performance_preference)
            | devices[./]virtual[./]workqueue[./]cpumask
            | class[./]net[./].+[./]([rx]ps_cpus|napi_defer_hard_irqs|gro_flush_timeout)
            )$
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Tuning();

    /// <summary>From Talos 1.14 on, these restart containerd.</summary>
    [GeneratedRegex(@"^(machine\.(registries|baseRuntimeSpecOverrides)|(CRI|Registry)\w+Config)($|\.)")]
    private static partial Regex Runtime();

    [GeneratedRegex(
        """
            ^( machine\.(env|kernel|seccompProfiles|features\.diskQuotaSupport|kubelet\.(extraConfig|extraArgs))
             | EnvironmentConfig | KernelModuleConfig | KubeletConfig\.(config|extraArgs)
            )($|[.\[])
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex HarmlessAtBoot();
}
