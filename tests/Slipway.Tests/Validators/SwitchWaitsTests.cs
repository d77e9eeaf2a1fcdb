using System.Text.Json.Nodes;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators.Effects;
using Slipway.Rehearsal;
using Slipway.Tests.Running;
using Slipway.Tests.Spec;

namespace Slipway.Tests.Validators;

public sealed class SwitchWaitsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "the identity of main votes somewhere else")]
    public async Task The_time_that_an_answer_is_on_its_way_does_not_count_as_watching_the_votes(bool votesElsewhere, string? failure)
    {
        const string Account = "Vote111111111111111111111111111111111111111";
        using var time = VirtualClock.InMemory();
        var looks = 0;
        var cluster = Stub.Create<ICluster>(
            (method, args) =>
                method.Name == nameof(ICluster.ExecAsync)
                    ? AnswerAsync($"{JsonNode.Parse(((IReadOnlyList<string>)args[2]!)[^2])!["method"]}")
                    : Task.FromResult<IReadOnlyList<ClusterPod>>([new("kube-system", "cilium-w2", "w2", "", true)])
        );

        var error = await Record.ExceptionAsync(() =>
            Waits(cluster, time).AwaitSilenceAsync(new("main", "solana", Account, []), "w2", hasHistory: true, Cancel)
        );

        Assert.Equal((3, failure), (looks, error?.Message));

        async Task<CommandResult> AnswerAsync(string method)
        {
            var slot = 1000 + (long)(time.Elapsed / TimeSpan.FromMilliseconds(400));
            var result = method switch
            {
                "getEpochInfo" => $$"""{"slotIndex": {{slot}}, "absoluteSlot": {{slot}}, "slotsInEpoch": 432000}""",
                "getVoteAccounts" => $$"""{"current": [{"votePubkey": "{{Account}}", "lastVote": {{(votesElsewhere ? slot : 990)}} }]}""",
                _ => $"{slot}",
            };
            if (method == "getVoteAccounts" && ++looks == 2)
            {
                await Task.Delay(TimeSpan.FromSeconds(9), time, Cancel);
            }

            return new(0, $"HTTP/1.0 200 OK\r\n\r\n{{\"result\": {result}}}", "");
        }
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "its pod has not ended")]
    public async Task After_an_answer_that_outlasts_the_wait_a_holders_pod_is_looked_for_once_more(bool isGoneThen, string? failure)
    {
        using var time = VirtualClock.InMemory();
        var holder = new PairMember(
            "w1",
            new Manifest(new("apps/v1", "StatefulSet", "solana", "main-w1"), []),
            new JsonObject { ["metadata"] = new JsonObject { ["uid"] = "1" } }
        );
        var looks = 0;
        var cluster = Stub.Create<ICluster>(
            (method, _) =>
                method.Name == nameof(ICluster.GetAsync)
                    ? FindPodSlowlyAsync()
                    : Task.FromResult<IReadOnlyList<KubernetesNode>>([new("w1", true, null, "v1.34.1", [])])
        );
        var waits = Waits(cluster, time);

        var error = await Record.ExceptionAsync(() => waits.AwaitEndAsync(new("main", "solana", null, [holder]), holder, Cancel));

        Assert.Equal((2, failure), (looks, ((SlipwayException?)error)?.Found));

        async Task<JsonObject?> FindPodSlowlyAsync()
        {
            await Task.Delay(TimeSpan.FromMinutes(13), time, Cancel);
            return ++looks == 2 && isGoneThen ? null : holder.Pod;
        }
    }

    private static SwitchWaits Waits(ICluster cluster, TimeProvider time)
    {
        var agents = new AgentPods(cluster, Stub.Create<IFacts>(() => new ClusterObservation()));
        var pairs = new PairAccess(SpecReader.Read("cluster.yaml", GoodSpecs.Minimal).Spec!, cluster, agents, time);
        return new(pairs, cluster, new RunLog(new RecordingReporter(), time), new RunClock(time, new RunOptions()));
    }
}
