using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Effects;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Checks.Doctor;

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

    [Fact]
    public void Without_a_spec_the_fix_for_a_single_queue_gives_the_key_and_value_for_machine_sysfs()
    {
        const string queues = "/sys/class/net/eth0/queues";
        var detail = NodeDetail.Nothing with { Folders = new Dictionary<string, IReadOnlyList<string>> { [queues] = ["rx-0"] } };
        var subject = Subjects.Worker() with { Spec = null, Detail = detail };

        var fix = subject.Line("link.queues", "eth0").Fix;

        Assert.Contains("add class.net.eth0.queues.rx-0.rps_cpus: \"3\"", fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("node.ready")]
    [InlineData("link.addresses")]
    [InlineData("xdp.extension")]
    public void Without_a_spec_no_fix_names_a_command_that_needs_one(string check)
    {
        const string config = """
            {apiVersion: v1alpha1, kind: LinkConfig, name: eth1, addresses: [{address: 10.7.0.5/24}],
              routes: [{destination: 10.8.0.0/16, gateway: 10.7.0.1}]}
            ---
            {apiVersion: v1alpha1, kind: ExtensionServiceConfig, name: slipway-xdp}
            """;
        var subject = Subjects.Worker(profile: null).Intending(config) with
        {
            Spec = null,
            Detail = new NodeDetail { ApiServerProblem = "kube-apiserver does not run", Routes = [] },
        };

        var failures = subject.Lines(check).Where(line => line.Outcome == CheckOutcome.Fail).ToList();

        Assert.NotEmpty(failures);
        Assert.All(failures, line => Assert.DoesNotContain("'slipway ", line.Fix, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Without_a_spec_the_fix_for_an_unreachable_node_names_no_command_that_needs_one()
    {
        using var fake = new FakeCluster();
        var node = fake.Nodes["w1"];
        node.IsDead = true;

        var checkup = await new NodeExaminer(fake).ExamineAsync(desired: null, node.Spec, TestContext.Current.CancellationToken);

        Assert.DoesNotContain("'slipway ", Assert.Single(checkup.Checks).Fix, StringComparison.Ordinal);
    }
}
