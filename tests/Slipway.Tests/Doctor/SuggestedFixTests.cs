using Slipway.Core.Doctor;
using Slipway.MachineConfig;

namespace Slipway.Tests.Doctor;

public sealed class SuggestedFixTests
{
    [Theory]
    [InlineData("{vm.swappiness: '60'}", "run 'slipway up'")]
    [InlineData("{vm.max_map_count: '7'}", "run 'slipway up'")]
    [InlineData("{vm.swappiness: '7'}", "reboot the node")]
    public void A_reboot_is_suggested_only_if_the_machine_config_has_the_expected_sysctl(string configured, string fix)
    {
        var subject = Subjects
            .Worker()
            .Intending("machine: {sysctls: {vm.swappiness: '7'}}")
            .WithFile("/proc/sys/vm/swappiness", FileContent.FromText("60"));
        subject = subject with { Seen = subject.Seen with { Config = new Sensitive($"machine: {{sysctls: {configured}}}") } };

        Assert.Contains(fix, subject.Line("kernel.sysctl", "vm.swappiness").Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_spec_talosctl_is_suggested_to_restart_a_service()
    {
        var subject = Subjects
            .Worker()
            .Intending("machine: {kubelet: {extraConfig: {cpuManagerPolicy: static}}}")
            .WithFile("/var/lib/kubelet/cpu_manager_state", FileContent.FromText("""{"policyName":"none"}"""));
        var node = subject.Node;

        var withSpec = subject.Line("kubelet.cpumanager").Fix;
        var withoutSpec = (subject with { Spec = null }).Line("kubelet.cpumanager").Fix;

        Assert.Contains($"'slipway service {node.Name} --restart kubelet'", withSpec, StringComparison.Ordinal);
        Assert.Contains($"'talosctl -n {node.Address} service kubelet restart'", withoutSpec, StringComparison.Ordinal);
        Assert.DoesNotContain("slipway", withoutSpec, StringComparison.Ordinal);
    }
}
