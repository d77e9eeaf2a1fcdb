using System.Net;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Flows;
using Slipway.Testing.Clusters;
using static Slipway.Testing.Clusters.ProvenCluster;

namespace Slipway.Core.Tests.Checks.Verify;

/// <summary>With flows of a real agent.</summary>
public sealed class ConnectionVerdictTests
{
    private static readonly Answer<FlowLog> s_none = Told(new FlowLog([], 0, 0));

    [Theory]
    [InlineData("allowed-verdicts", "10.244.1.163", "10.9.0.21:8899", FlowVerdict.Forwarded)]
    [InlineData("dropped", "10.244.1.187", "10.9.0.21:8899", FlowVerdict.Dropped)]
    [InlineData("dropped", "10.244.1.187", "10.9.0.99:8899", null)]
    [InlineData("dropped", "10.244.1.187", "10.9.0.21:8900", null)]
    [InlineData("dropped", "10.244.1.99", "10.9.0.21:8899", null)]
    // Only let out of its pod, to another node.
    [InlineData("allowed-verdicts", "10.244.1.163", "10.9.0.22:8899", null)]
    public void Only_a_new_verdict_on_that_very_connection_counts(string file, string from, string to, FlowVerdict? expected)
    {
        var (log, source, target) = (Read(file), IPAddress.Parse(from), IPEndPoint.Parse(to));

        Assert.Equal(expected, ConnectionVerdict.Find(s_none, log, source, target).Value?.Verdict);
        Assert.Null(ConnectionVerdict.Find(log, log, source, target).Value);
        Assert.Null(ConnectionVerdict.Find(Answer.NotAsked<FlowLog>(), log, source, target).Value);
    }

    [Theory]
    [InlineData("dropped", EvidenceOutcome.Proven)]
    [InlineData("allowed-verdicts", EvidenceOutcome.Unknown)]
    public void A_node_blocks_when_it_was_seen_to_drop(string file, EvidenceOutcome expected)
    {
        var log = Read(file);

        var lines = CriteriaList.Evaluate(
            ProvenCluster.Answers with
            {
                Nodes = [.. ProvenCluster.Answers.Nodes.Select(node => node with { Refused = log })],
            }
        );

        Assert.Equal(expected, lines.Single(line => line.Id == "policies.blocking").Outcome);
    }

    private static Answer<FlowLog> Read(string file) =>
        Told(FlowReader.Read(RecordedFiles.Read("cilium", $"3-enforced/flows-{file}.jsonl")));
}
