using Slipway.Core.Doctor;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Filter;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Network.Agents;

/// <summary>The parsers and doctor checks that feed the criteria of 'verify' must not hide a fault.</summary>
public sealed class CriterionInputsTests
{
    private const string Device = "/sys/class/net/eth0/device";

    [Theory]
    [InlineData("kernel.version", null, "/proc/sys/kernel/osrelease", "5.17.0", CheckOutcome.Fail)]
    [InlineData("bpf.jit", "enable", "/proc/sys/net/core/bpf_jit_enable", "0", CheckOutcome.Fail)]
    [InlineData("bpf.mount", "/sys/fs/bpf", "/proc/mounts", "a /sys/fs/bpf bpf\nb /sys/fs/bpf tmpfs", CheckOutcome.Fail)]
    [InlineData("bpf.mount", "/sys/fs/cgroup", "/proc/mounts", "a /sys/fs/bpf bpf", CheckOutcome.Fail)]
    [InlineData("link.sriov", "eth0", $"{Device}/sriov_totalvfs", "0", CheckOutcome.Warn)]
    [InlineData("link.sriov", "eth0", $"{Device}/sriov_totalvfs", "many", CheckOutcome.Unknown)]
    public void A_bad_kernel_file_does_not_pass(string check, string? item, string path, string text, CheckOutcome outcome)
    {
        var subject = CreateWorker(Device, "iommu_group").WithFile(path, FileContent.FromText(text));

        Assert.Equal(outcome, subject.Line(check, item).Outcome);
    }

    [Theory]
    [InlineData("bpf.btf", "/sys/kernel/btf", CheckOutcome.Fail)]
    [InlineData("link.sriov", Device, CheckOutcome.Warn)]
    [InlineData("link.sriov", "/unrelated", CheckOutcome.Unknown)]
    [InlineData("link.queues", "/unrelated", CheckOutcome.Unknown)]
    public void An_empty_or_unlisted_kernel_folder_does_not_pass(string check, string emptyFolder, CheckOutcome outcome)
    {
        var subject = CreateWorker(emptyFolder).WithFile($"{Device}/sriov_totalvfs", FileContent.FromText("8"));

        Assert.Equal(outcome, Assert.Single(subject.Lines(check)).Outcome);
    }

    [Theory]
    [InlineData("ingress", "accept")]
    [InlineData("other", "drop")]
    public void A_firewall_that_does_not_drop_ingress_fails(string chain, string policy)
    {
        var worker = Subjects.Worker().Intending("{apiVersion: v1alpha1, kind: NetworkDefaultActionConfig, ingress: block}");
        var subject = worker with { Detail = worker.Detail with { Chains = new Dictionary<string, string> { [chain] = policy } } };

        Assert.Equal(CheckOutcome.Fail, subject.Line("network.firewall").Outcome);
    }

    [Fact]
    public void Failures_and_disabled_features_are_read_from_an_agents_status()
    {
        var status = CiliumAgentStatus.Read(
            """
            {
              "cilium": {"state": "Warning"},
              "kubernetes": {"state": "Failure"},
              "kube-proxy-replacement": {"features": {"socketLB": {}, "nodePort": {"mode": "DSR"}}},
              "masquerading": {"mode": "BPF"},
              "bandwidth-manager": {"devices": ["eth0"]},
              "controllers": [{"name": "sync", "status": {"consecutive-failure-count": 1}}],
              "stale": {"kvstore": "2026-01-01T00:00:00Z"}
            }
            """
        )!;

        Assert.Equal(["Warning", "Failure", null, null], status.Components.Select(component => component.State));
        Assert.False(status.SocketLoadBalancing);
        Assert.Null(status.NodePortMode);
        Assert.Null(status.Masquerading);
        Assert.Empty(status.BandwidthDevices);
        Assert.Equal(["sync"], status.FailingControllers);
        Assert.Equal(["kvstore"], status.Stale);
    }

    [Theory]
    [InlineData("""{"host": {"primary-address": {"http": {"status": "timeout"}}}}""", "timeout")]
    [InlineData("""{"host": {"secondary-addresses": [{"http": {"status": "timeout"}}]}}""", "timeout")]
    [InlineData("""{"health-endpoint": {"primary-address": {"icmp": {"status": "timeout"}}}}""", "timeout")]
    [InlineData("""{"host": {"primary-address": {"http": {"latency": 1}}, "secondary-addresses": [{}]}}""", "not probed yet")]
    [InlineData("{}", "not probed yet")]
    public void A_node_is_reachable_only_if_all_its_addresses_are(string node, string problem) =>
        Assert.Equal(problem, Assert.Single(HealthProbe.Read($$"""{"nodes": [{{node}}]}""")!).Problem);

    [Theory]
    [InlineData(FilterMode.Enforce, false, "the node's filter is observing: an extension before")]
    [InlineData(FilterMode.Guard, false, "the node's filter is observing: an extension before")]
    [InlineData(FilterMode.Observe, true, "the node's filter is observing: mode observe")]
    public void A_filter_that_would_not_limit_the_load_is_not_load_tested(FilterMode mode, bool isInStakeTable, string obstacle)
    {
        var status = new FilterStatus
        {
            Mode = mode,
            Guard = new(Armed: false, Arms: 0),
            Interfaces = [new("eth0", "own", "driver", null)],
            Stake = new(AgeSeconds: 1, isInStakeTable),
        };

        Assert.StartsWith(obstacle, GuardTrial.FindObstacle(status), StringComparison.Ordinal);
    }

    private static NodeSubject CreateWorker(string folder, params string[] entries)
    {
        var worker = Subjects.Worker();
        return worker with
        {
            Detail = worker.Detail with { Folders = new Dictionary<string, IReadOnlyList<string>> { [folder] = entries } },
        };
    }
}
