using Slipway.Core.Doctor;
using Slipway.Core.Troubles;

namespace Slipway.Core.Tests.Checks.NetworkDiagnosis;

public sealed class AgentLogTests
{
    [Fact]
    public void Every_recorded_failure_is_recognised()
    {
        foreach (var file in RecordedFiles.Find("cilium", "*.log"))
        {
            var lines = Examine(File.ReadAllText(file));

            Assert.True(lines.Count > 0, $"nothing was found in {file}");
            Assert.DoesNotContain(lines, line => line.Check == "cilium.agent.died");
        }
    }

    [Theory]
    [InlineData("xdp-native-slot-taken", "cilium.xdp.slot", CheckOutcome.Fail)]
    [InlineData("xdp-best-effort-slot-taken", "cilium.xdp.slot", CheckOutcome.Warn)]
    [InlineData("xdp-native-mtu-9000", "cilium.xdp.mtu", CheckOutcome.Fail)]
    [InlineData("xdp-native-helper-missing", "cilium.xdp.helper", CheckOutcome.Fail)]
    [InlineData("kubeprism-unreachable", "cilium.api.unreachable", CheckOutcome.Fail)]
    [InlineData("bandwidth-manager-sysctl", "cilium.bandwidth.sysctl", CheckOutcome.Fail)]
    [InlineData("policy-invalid-port-range", "cilium.policy.port", CheckOutcome.Fail)]
    public void A_failure_has_its_own_cause(string recording, string check, CheckOutcome outcome)
    {
        var line = Assert.Single(Examine(RecordedFiles.Read("cilium", $"agent-log/{recording}.log")));

        Assert.Equal((check, outcome), (line.Check, line.Outcome));
        Assert.NotEmpty(line.Fix!);
    }

    // As newer releases word it, and as the container runtime writes it.
    [Theory]
    [InlineData(
        "time=2026-05-26T00:30:29.1Z level=info msg=\"Failed to attach XDP program, ignoring due to best-effort mode\" "
            + "module=agent.datapath.loader error=\"attaching XDP program: create link: operation not supported\" device=end0",
        "cilium.xdp.driver"
    )]
    [InlineData(
        "2026-01-03T23:17:26.850Z stderr F time=2026-01-03T23:17:26.850Z level=error msg=\"Unable to contact k8s api-server\" "
            + "module=k8s-client ipAddr=https://localhost:7445 error=\"dial tcp [::1]:7445: connect: connection refused\"",
        "cilium.api.unreachable"
    )]
    [InlineData(
        "time=2026-01-03T23:17:26Z level=error msg=\"Failed\" error=\"attaching XDP program to interface eth0: MTU 9000 larger than 3502 "
            + "without XDP frag support\"",
        "cilium.xdp.mtu"
    )]
    [InlineData("level=fatal msg=\"something that nobody has seen\"", "cilium.agent.died")]
    [InlineData(
        "level=fatal msg=\"failed to start: Get \\\"https://10.0.0.1:443/api/v1/namespaces/kube-system\\\": "
            + "dial tcp 10.0.0.1:443: i/o timeout\"",
        "cilium.api.unreachable"
    )]
    [InlineData("level=WARN msg=\"BPF bandwidth manager could not read procfs. Disabling the feature.\"", "cilium.bandwidth.sysctl")]
    [InlineData(
        "level=error error=\"route to destination 10.0.0.2 contains gateway 10.0.0.1, must be directly reachable.\"",
        "cilium.route.gateway"
    )]
    [InlineData(
        "level=fatal error=\"unable to determine direct routing device. Use --direct-routing-device to specify it\"",
        "cilium.route.device"
    )]
    [InlineData(
        "level=WARN msg=\"hubble events queue is full: dropping messages; consider increasing the queue size\"",
        "cilium.events.lost"
    )]
    [InlineData(
        "level=fatal error=\"map create: operation not permitted (MEMLOCK may be too low, consider rlimit)\"",
        "cilium.program.memory"
    )]
    public void Newer_words_mean_the_same(string log, string check) => Assert.Equal(check, Assert.Single(Examine(log)).Check);

    [Theory]
    [InlineData(
        "msg=\"Establishing connection to apiserver\" host=\"https://localhost:7445\"\nmsg=\"Connected to apiserver\" subsys=k8s-client"
    )]
    [InlineData(
        "msg=\"Unable to add CiliumNetworkPolicy\" ciliumNetworkPolicyName=a error=\"x\"\n"
            + "msg=\"Imported CiliumNetworkPolicy\" ciliumNetworkPolicyName=a"
    )]
    [InlineData("level=info msg=\"Daemon initialization completed\" bootstrapTime=4.1s\n\n")]
    public void What_ended_well_is_no_trouble(string log) => Assert.Empty(Examine(log));

    [Fact]
    public void Another_policy_that_was_imported_does_not_hide_a_refused_one()
    {
        var line = Assert.Single(
            Examine(
                "msg=\"Unable to add CiliumNetworkPolicy\" ciliumNetworkPolicyName=a error=\"x\"\n"
                    + "msg=\"Imported CiliumNetworkPolicy\" ciliumNetworkPolicyName=b"
            )
        );

        Assert.Equal(("a", "x"), (line.Subject, line.Got));
    }

    [Fact]
    public void A_hostile_log_costs_little_and_is_quoted_short()
    {
        var line = Assert.Single(Examine($"level=fatal error=\"{new string('a', 5_000_000)}\""));

        Assert.True(line.Got!.Length < 400);
    }

    [Fact]
    public void Thousands_of_refused_policies_cost_no_more_than_their_lines()
    {
        const int policies = 5_000;
        var log = string.Concat(
            Enumerable
                .Range(0, policies)
                .Select(i => $"msg=\"Unable to add CiliumNetworkPolicy\" ciliumNetworkPolicyName=p{i} error=\"x\"\n")
        );
        Examine(log);
        var before = GC.GetAllocatedBytesForCurrentThread();

        var lines = Examine(log);

        var bytes = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.Equal(Enumerable.Range(0, policies).Select(i => $"p{i}"), lines.Select(line => line.Subject));
        Assert.True(bytes < 20 * sizeof(char) * log.Length, $"{bytes:N0} bytes for a log of {log.Length:N0} characters");
    }

    private static IReadOnlyList<CheckLine> Examine(string text)
    {
        var log = new AgentLog();
        Array.ForEach(text.Split('\n'), log.Add);
        return log.Failures;
    }
}
