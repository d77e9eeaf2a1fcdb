using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Observing;
using Slipway.Testing.Clusters;
using static Slipway.Testing.Clusters.ProvenCluster;

namespace Slipway.Core.Tests.Checks.Verify;

public sealed class StaleAnswersTests
{
    private static readonly ClusterAnswers s_well = ProvenCluster.Answers;

    [Theory]
    [InlineData(null, true, false)]
    [InlineData("Connection timed out", true, true)]
    [InlineData("Connection timed out", false, false)]
    public void A_failed_probe_is_waited_for_only_if_its_node_is_ready(string? problem, bool isReady, bool waits)
    {
        var health = Told<IReadOnlyList<HealthProbe>>([.. s_well.Nodes[0].Health.Value!.SkipLast(1), new("w2", problem)]);

        var answers = s_well with { Nodes = [.. s_well.Nodes.Select(node => node with { Health = health })] };

        Assert.Equal(waits, StaleAnswers.Find(answers, Observe(down: isReady ? null : "w2")) is not null);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(60, false)]
    public void The_relay_is_waited_for_only_after_an_agents_start(int minutes, bool waits)
    {
        var status = Told(s_well.Nodes[0].Status.Value! with { Buffer = new(TimeSpan.FromMinutes(minutes), false, 0) });

        var answers = s_well with
        {
            Nodes = [.. s_well.Nodes.Select(node => node with { Status = status })],
            HubbleNodes = Told<IReadOnlyList<HubbleNode>>([.. s_well.HubbleNodes.Value!.SkipLast(1)]),
        };

        Assert.Equal(waits, StaleAnswers.Find(answers, Observe(down: null)) is not null);
    }

    private static ClusterObservation Observe(string? down) =>
        new() { Nodes = [.. s_well.Nodes.Select(node => new KubernetesNode(node.Node, node.Node != down, null, "", []))] };
}
