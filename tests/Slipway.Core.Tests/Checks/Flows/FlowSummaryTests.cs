using Slipway.Core.Flows;

namespace Slipway.Core.Tests.Checks.Flows;

public sealed class FlowSummaryTests
{
    private static readonly Dictionary<string, string> s_nodes = new() { ["10.9.0.11"] = "cp1", ["10.9.0.22"] = "w2" };

    [Fact]
    public void What_audit_mode_let_pass_is_told_by_pod_port_and_reason()
    {
        var log = FlowReader.Read(RecordedFiles.Read("cilium", "2-audit/flows-audit.jsonl"));
        var summary = FlowSummary.Create(log.Flows, s_nodes);

        Assert.Equal(0, log.DamagedLines);
        Assert.Empty(summary.Dropped);
        Assert.Contains(summary.WouldDrop, row =>
            row is { From: "jupiter/jup-1", To: "w1", Port: "8003/UDP", Reason: "no policy allows it", Count: 2 }
        );
        Assert.Contains(summary.WouldDrop, row => row is { From: "w2", To: "w1", Port: "8899/TCP" });
        Assert.Contains(summary.WouldDrop, row => row is { From: "outside", Port: "8001/TCP", Reason: "a deny rule matches" });
    }

    [Fact]
    public void A_refused_packet_counts_once_and_routers_make_no_noise()
    {
        var log = FlowReader.Read(RecordedFiles.Read("cilium", "3-enforced/flows-dropped.jsonl"));
        var summary = FlowSummary.Create(log.Flows, s_nodes);

        Assert.Empty(summary.WouldDrop);
        Assert.Equal(log.Flows.Count(flow => flow.Protocol == "ICMPv6"), summary.Noise);
        Assert.DoesNotContain(summary.Dropped, row => row.Port.StartsWith("ICMPv6", StringComparison.Ordinal));
        // Reported twice, by the policy's verdict and as a drop.
        Assert.Equal(1, summary.Dropped.Single(row => row is { From: "jupiter/jup-1", To: "w1", Port: "10250/TCP" }).Count);
        Assert.Contains(summary.Dropped, row => row.Reason == "no policy allows the name api.mainnet-beta.solana.com");
        Assert.Contains(summary.Dropped, row => row is { To: "cp1", Port: "6443/TCP" });
    }

    [Fact]
    public void Packets_of_our_own_probes_are_counted_apart()
    {
        Flow refused = new()
        {
            Verdict = FlowVerdict.Dropped,
            Source = new FlowPeer { Namespace = "jupiter", Pod = "jup-1" },
        };
        var probe = refused with
        {
            Source = new FlowPeer { Namespace = "jupiter", Pod = "slipway-probe-0a1b2c3d-jupiter" },
        };

        var summary = FlowSummary.Create([refused, probe, probe], s_nodes);

        Assert.Equal("jupiter/jup-1", Assert.Single(summary.Dropped).From);
        Assert.Equal(2, summary.Probes);
    }

    [Fact]
    public void Every_recorded_flow_is_read()
    {
        foreach (var file in RecordedFiles.Find("cilium", "flows-*.jsonl"))
        {
            var lines = File.ReadAllLines(file).Count(line => line.Length > 0);
            var log = FlowReader.Read(File.ReadAllText(file));

            Assert.Equal((lines, 0), (log.Flows.Count, log.DamagedLines));
            Assert.All(log.Flows, flow =>
            {
                Assert.NotEqual(default, flow.Time);
                Assert.NotEqual(FlowVerdict.Other, flow.Verdict);
                Assert.NotEqual("", flow.Node);
                Assert.NotEqual("", flow.Protocol);
            });
        }
    }

    [Theory]
    [InlineData("""{"flow":{"verdict":"DROPPED","drop_reason_desc":"UNSUPPORTED_L2_PROTOCOL","event_type":{"type":1}}}""", 1)]
    [InlineData("""{"flow":{"verdict":"DROPPED","drop_reason_desc":"UNSUPPORTED_L3_PROTOCOL","event_type":{"type":1}}}""", 1)]
    [InlineData("""{"flow":{"verdict":"DROPPED","drop_reason_desc":"POLICY_DENIED","event_type":{"type":1}}}""", 0)]
    public void Frames_that_switches_send_are_noise(string line, int noise) =>
        Assert.Equal(noise, FlowSummary.Create(FlowReader.Read(line).Flows, s_nodes).Noise);

    [Theory]
    [InlineData("{\"lost_events\":{\"num_events_lost\":\"13\"}}", 0, 13, 0)]
    [InlineData("{\"lost_events\":{\"num_events_lost\":-5}}", 0, 0, 0)]
    [InlineData("{\"node_status\":{\"state_change\":\"NODE_CONNECTED\"}}", 0, 0, 0)]
    [InlineData("{\"verdict\":\"DROPPED\",\"l4\":{\"TCP\":{\"destination_port\":99999999999999999999}}}", 1, 0, 0)]
    [InlineData("{\"flow\":{\"verdict\":7,\"source\":[],\"IP\":\"x\",\"l4\":{},\"event_type\":{\"type\":{}}}}", 1, 0, 0)]
    [InlineData("{\"flow\":{\"node_name\":\"\\ud800\"}}", 0, 0, 1)]
    [InlineData("{\"flow\":{}", 0, 0, 1)]
    [InlineData("[1]\nnull\n\n7", 0, 0, 3)]
    public void Whatever_a_cluster_answers_is_no_crash(string text, int flows, long lost, int damaged)
    {
        var log = FlowReader.Read(text);

        Assert.Equal((flows, lost, damaged), (log.Flows.Count, log.Lost, log.DamagedLines));
        Assert.NotNull(FlowSummary.Create(log.Flows, s_nodes));
    }
}
