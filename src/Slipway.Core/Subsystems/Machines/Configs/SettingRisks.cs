using System.Globalization;
using System.Text.RegularExpressions;
using Slipway.Core.Filter;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Configs;

/// <summary>Assesses the risks of each setting that differs between two machine configs, from its path and its values.</summary>
internal static partial class SettingRisks
{
    private const string Filter = $"ExtensionServiceConfig/{FilterExtension.Name}";

    /// <summary>
    /// The sysctls that are safe to raise, each with the value to assume if the config does not set it. That value is the Linux or Talos
    /// default (the lowest one, if it depends on the machine). For the open file limit, it is the value that a validator needs
    /// (60-solana-sysctls.yaml).
    /// </summary>
    private static readonly Dictionary<string, string> s_limits = new(StringComparer.Ordinal)
    {
        ["net.core.rmem_max"] = "212992",
        ["net.core.rmem_default"] = "212992",
        ["net.core.wmem_max"] = "212992",
        ["net.core.wmem_default"] = "212992",
        ["net.core.optmem_max"] = "131072",
        ["net.core.somaxconn"] = "4096",
        ["net.core.netdev_max_backlog"] = "1000",
        ["net.core.netdev_budget"] = "300",
        ["net.core.netdev_budget_usecs"] = "2000",
        ["net.ipv4.tcp_rmem"] = "4096 131072 6291456",
        ["net.ipv4.tcp_wmem"] = "4096 16384 4194304",
        ["net.ipv4.tcp_max_syn_backlog"] = "4096",
        ["net.ipv4.udp_rmem_min"] = "4096",
        ["net.ipv4.udp_wmem_min"] = "4096",
        ["vm.max_map_count"] = "65530",
        ["fs.inotify.max_user_watches"] = "8192",
        ["fs.inotify.max_user_instances"] = "8192",
        ["fs.inotify.max_queued_events"] = "16384",
        ["fs.nr_open"] = "1024000",
        ["fs.file-max"] = "1024000",
        ["fs.aio-max-nr"] = "1048576",
        ["kernel.pid_max"] = "262144",
    };

    /// <param name="talos">The Talos version of the node that gets the config; null if unknown.</param>
    public static IReadOnlyList<PlannedChange> Assess(IReadOnlyList<ChangedNode> differences, ReleaseVersion? talos)
    {
        var rebooting = differences.Select(one => one.Change).Where(change => ApplyCost.NeedsReboot(change, talos)).ToHashSet();
        return
        [
            .. from difference in differences
            from setting in difference.ListSettings()
            let change = new PlannedChange(Name(difference.Change, setting.Path), setting.Before, setting.After, difference.Change)
            select change with
            {
                Risks =
                    (rebooting.Contains(change.Shown) || ApplyCost.IsReadAtBoot(change) ? Risks.Reboot : Risks.None)
                    | (Runtime().IsMatch(change.Path) ? Risks.Restart : Risks.None)
                    | FindHarm(change),
            },
        ];
    }

    private static string Name(ConfigChange change, string path) =>
        change.Document == ConfigDocument.LegacyKind ? path : $"{change.DocumentKind}.{path}".TrimEnd('.');

    private static Risks FindHarm(PlannedChange change)
    {
        if (NetworkChanges.Touches(change.Shown))
        {
            return Risks.Network;
        }

        if (change.Shown.IsMoved)
        {
            return Risks.None;
        }

        var validatorRisk = MayHarmValidator(change) ? Risks.Validator : Risks.None;
        var settingRisk =
            Data().IsMatch(change.Path) ? Risks.Data
            : Network().IsMatch(change.Path) ? Risks.Network
            : IsKnown(change) ? Risks.None
            : Risks.Unknown;
        return validatorRisk | settingRisk;
    }

    private static bool IsKnown(PlannedChange change) =>
        change.Shown.Document == Filter
        || Harmless().IsMatch(change.Path)
        || FindDefault(change) is not null
        || Tuning().IsMatch(change.Path);

    private static bool MayHarmValidator(PlannedChange change) =>
        change switch
        {
            { Shown.Document: Filter, Before: { } before } when OfModeOff().IsMatch(before.Reveal()) => false,
            { After: null } => true,
            { Shown.Document: Filter } => Narrows(change),
            _ => FindDefault(change) is { } usual && IsLowered(change.Before?.Reveal() ?? usual, change.After.Reveal()),
        };

    /// <summary>
    /// True if the XDP filter may drop more packets after the change. A rate limit that replaces a default or "none" may be lower, and
    /// another stake source may list fewer peers.
    /// </summary>
    private static bool Narrows(PlannedChange change) =>
        change.Before is { } before
            ? change.Path.EndsWith(".mode", StringComparison.Ordinal)
                || change.Path.Contains(".stake.", StringComparison.Ordinal)
                || before.Reveal() == "none"
                || IsLowered(before.Reveal(), change.After!.Reveal())
            : change.Path.Contains(".limits", StringComparison.Ordinal);

    /// <summary>Returns the sysctl's default value; null if the setting is not in <see cref="s_limits"/>.</summary>
    private static string? FindDefault(PlannedChange change) =>
        Sysctl().Match(change.Path) is { Success: true } match ? s_limits.GetValueOrDefault(match.Groups["key"].Value) : null;

    private static bool IsLowered(string before, string after) =>
        ReadNumbers(before).Zip(ReadNumbers(after)).Any(pair => pair.Second < pair.First);

    /// <summary>Parses a sysctl's numbers; tcp_rmem has several. Other text counts as 0, and so does an octal number.</summary>
    private static IEnumerable<decimal> ReadNumbers(string value) =>
        value
            .Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
            .Select(word =>
                word is not ['0', not '.', ..] && decimal.TryParse(word, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
                    ? number
                    : 0
            );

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

    /// <summary>
    /// Matches the values that the XDP filter's config has in mode off: the mode itself, and the loopback as the only interface. Changing
    /// them cannot remove any protection.
    /// </summary>
    [GeneratedRegex(@"^(off|lo|\W+name\W+lo\W+slot\W+off\W+)$")]
    private static partial Regex OfModeOff();

    /// <summary>
    /// Matches network settings that <see cref="NetworkChanges"/> omits. The validator label is included, because network policies select a
    /// validator's node by it.
    /// </summary>
    [GeneratedRegex(
        $$"""
            ^( Kube(Prism|Network)Config | machine\.features\.kubePrism | (machine\.kubelet|KubeNodeConfig)\.nodeIP
             | cluster\.(network|controlPlane) | (machine\.env|EnvironmentConfig\.variables)\.(?i:\w+_proxy)
             | (machine\.sysctls|SysctlConfig\.params)\.net[./]ipv[46][./](conf|ip_forward)
             | (machine\.nodeLabels|KubeNodeConfig\.labels)\.{{ValidatorNodes.LabelKey}}
            )($|[./\[])
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Network();

    /// <summary>
    /// Matches harmless settings. Images change with an upgrade, whose risks are assessed separately. Among environment variables, Talos
    /// reads only proxies and log levels.
    /// </summary>
    [GeneratedRegex(
        """
            ^( machine\.(nodeLabels|nodeAnnotations|time\.servers|logging|certSANs|install\.(image|extraKernelArgs)|kubelet\.image)
             | machine\.(env|registries|features\.diskQuotaSupport) | EnvironmentConfig | Registry\w+Config
             | cluster\.(apiServer\.certSANs|(apiServer|controllerManager|scheduler|proxy)\.image)
             | KubeNodeConfig\.(labels|annotations) | KubeAPIServerConfig\.certExtraSANs | TimeSyncConfig\.ntp
             | KmsgLogConfig | EventSinkConfig
             | Kube(let|APIServer|ControllerManager|Scheduler|Proxy)Config\.image | UnattendedInstallConfig\.installer\.image
            )($|[.\[])
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Harmless();

    [GeneratedRegex(@"^(machine\.sysctls|SysctlConfig\.params)\.(?<key>.+)$")]
    private static partial Regex Sysctl();

    /// <summary>Matches the sysctls that are harmless with any value.</summary>
    [GeneratedRegex(
        """
            ^(machine\.sysctls|SysctlConfig\.params)\.
            ( net\.core\.(busy_(poll|read)|bpf_jit_harden) | net\.ipv4\.tcp_(congestion_control|fastopen|fin_timeout|keepalive_\w+)
            | vm\.(swappiness|stat_interval|vfs_cache_pressure|dirty_\w+|dirtytime_expire_seconds)
            | kernel\.(nmi_watchdog|timer_migration|hung_task_timeout_secs)
            )$
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Tuning();

    /// <summary>Matches the settings that restart containerd from Talos 1.14 on.</summary>
    [GeneratedRegex(@"^(machine\.(registries|baseRuntimeSpecOverrides)|(CRI|Registry)\w+Config)($|\.)")]
    private static partial Regex Runtime();
}
