using Slipway.Core.Configs;
using Slipway.Core.Planning;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs;

public sealed class SettingRisksTests
{
    [Theory]
    [InlineData("", "sysctls: {vm.swappiness: '1'}", "None")]
    [InlineData("sysctls: {vm.swappiness: '60'}", "sysctls: {vm.swappiness: '1'}", "None")]
    [InlineData("sysctls: {vm.swappiness: '1'}", "", "Validator")]
    [InlineData("sysctls: {net.ipv4.tcp_rmem: 1 2 9}", "sysctls: {net.ipv4.tcp_rmem: 1 3 9}", "None")]
    [InlineData("sysctls: {net.ipv4.tcp_rmem: 1 2 10}", "sysctls: {net.ipv4.tcp_rmem: 1 3 9}", "Validator")]
    [InlineData("", "sysctls: {fs.nr_open: '4096'}", "Validator")]
    [InlineData("", "sysctls: {kernel.pid_max: '301'}", "Validator")]
    [InlineData("", "sysctls: {net.core.netdev_budget: '600'}", "None")]
    [InlineData("", "sysctls: {net.ipv4.conf.all.rp_filter: '1'}", "Network")]
    [InlineData("", "network: {nameservers: [192.0.2.53]}", "Network")]
    [InlineData("", "network: {hostname: other}", "Data")]
    [InlineData("", "env: {A: b}", "Reboot")]
    [InlineData("", "registries: {mirrors: {docker.io: {endpoints: [https://mirror.example]}}}", "Restart")]
    [InlineData("", "kubelet: {extraArgs: {v: '2'}}", "Unknown")]
    [InlineData("", "kubelet: {extraArgs: {v: '2'}}, env: {A: b}", "Reboot, Unknown")]
    [InlineData("", "env: {https_proxy: 'http://proxy.example'}", "Reboot, Network")]
    [InlineData("", "time: {servers: [time.example]}", "None")]
    [InlineData("", "time: {disabled: true}", "Unknown")]
    [InlineData("", "sysfs: {devices.system.cpu.cpu2.cpufreq.scaling_governor: powersave}", "Unknown")]
    [InlineData("", "baseRuntimeSpecOverrides: {process: {rlimits: [{type: RLIMIT_NOFILE, soft: 9}]}}", "Reboot, Restart, Unknown")]
    [InlineData("sysctls: {vm.max_map_count: '1000000'}", "sysctls: {vm.max_map_count: '01000000'}", "Validator")]
    [InlineData("", "nodeAnnotations: {note: 'kubePrism … nodeIP *** slipway/role'}", "None")]
    public void Risks_follow_from_paths_and_values(string before, string after, string risks) =>
        Assert.Equal(risks, $"{Plan(Config(before), Config(after)).Risks}");

    [Theory]
    [InlineData("SysctlConfig", "params: {vm.swappiness: '1'}", null)]
    [InlineData("SysctlConfig", "params: {vm.swappiness: '1', vm.nr_hugepages: '9'}", "SysctlConfig.params.vm.nr_hugepages")]
    [InlineData("SysfsConfig", "params: {class.net.eth0.mtu: '576'}", "SysfsConfig.params.class.net.eth0.mtu")]
    [InlineData("OOMConfig", "triggerExpression: 'true'", "OOMConfig.triggerExpression")]
    [InlineData("WatchdogTimerConfig", "device: /dev/watchdog0", "WatchdogTimerConfig.device")]
    public void Each_setting_of_a_document_has_risks_of_its_own(string kind, string content, string? unknown)
    {
        var with = $"{Config("")}---\napiVersion: v1alpha1\nkind: {kind}\n{content}\n";

        Assert.All([Plan(Config(""), with), Plan(with, Config(""))], action =>
        {
            Assert.Single(action.Changes);
            Assert.Equal(unknown, action.Settings.SingleOrDefault(setting => setting.Risks.HasFlag(Risks.Unknown))?.Path);
        });
    }

    [Theory]
    [InlineData("""{"mode": "enforce", "rate": 200}""", "None")]
    [InlineData("""{"mode": "enforce", "rate": 50}""", "Validator")]
    [InlineData("""{"mode": "observe", "rate": 100}""", "Validator")]
    [InlineData("""{"mode": "enforce"}""", "Validator")]
    [InlineData("""{"mode": "enforce", "rate": 100, "limits": {"staked": {"total": {"packetsPerSecond": 100}}}}""", "Validator")]
    [InlineData("""{"stake": {"rpc": "https://b.example"}}""", "Validator", """{"stake": {"rpc": "https://a.example"}}""")]
    [InlineData("""{"mode": "observe"}""", "None", """{"mode": "off", "interfaces": [{"name": "lo", "slot": "off"}]}""")]
    public void The_filter_is_judged_setting_by_setting(string after, string risks, string before = """{"mode": "enforce", "rate": 100}""")
    {
        Assert.Equal(risks, $"{Plan(Filter(before), Filter(after)).Risks}");

        static string Filter(string json) =>
            $"{Config("")}---\napiVersion: v1alpha1\nkind: ExtensionServiceConfig\nname: slipway-xdp\nconfigFiles:\n"
            + $"- mountPath: /usr/local/etc/slipway/xdp.json\n  content: '{json}'\n";
    }

    [Fact]
    public void Values_are_whole_where_the_text_is_cut_or_masked_and_do_not_print()
    {
        var value = string.Concat(Enumerable.Repeat(Guid.NewGuid().ToString("N"), 10));
        var (before, after) = (Config(""), Config($"env: {{TOKEN: {value}}}"));

        var action = Plan(before, after);

        var setting = Assert.Single(action.Settings);
        Assert.Equal(("machine.env.TOKEN", value), (setting.Path, setting.After?.Reveal()));
        Assert.Equal(ConfigDiff.Between(before, after), action.Changes);
        Assert.DoesNotContain(value[..32], $"{setting}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{apiVersion: v1alpha1, kind: VolumeConfig, name: EPHEMERAL, mount: {secure: false}}", true)]
    [InlineData("{apiVersion: v1alpha1, kind: UserVolumeConfig, name: data, encryption: {provider: luks2}}", false)]
    public void A_setting_in_a_new_document_needs_a_reboot_if_its_volume_exists(string document, bool reboots)
    {
        var before = Config("sysctls: {}");

        var action = Plan(before, $"{before}---\n{document}\n");

        Assert.Equal(reboots, action.Settings.Any(setting => setting.Risks.HasFlag(Risks.Reboot)));
    }

    private static string Config(string machine) => $"version: v1alpha1\nmachine: {{type: worker, {machine}}}\n";

    private static PlannedAction Plan(string before, string after) =>
        PlannedAction.Update("w1", "").With(SettingRisks.Assess(ConfigDiff.Compare(before, after), new ReleaseVersion(1, 13, 0)));
}
