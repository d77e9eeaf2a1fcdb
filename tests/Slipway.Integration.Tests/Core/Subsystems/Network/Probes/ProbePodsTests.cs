using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Probes;
using Slipway.Core.Probes.Effects;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Commands;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Probes;

/// <summary>Runs that try one cluster's network at the same time, from different machines.</summary>
public sealed class ProbePodsTests : IAsyncLifetime
{
    private readonly VirtualClock _time = VirtualClock.Leaping();
    private RehearsedCluster _rehearsed = null!;
    private ICluster _cluster = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _rehearsed = await RehearsedCluster.StartAsync(_time, containers: new PatientContainers());
        _cluster = ClockPausingProxy.Create(PatientConnector.Create().Connect(_rehearsed.Access), _time);
        await _rehearsed.RunAgentAsync("worker-1");
        await _rehearsed.RunAgentAsync("worker-2");
    }

    public async ValueTask DisposeAsync()
    {
        (_cluster as IDisposable)?.Dispose();
        await _rehearsed.DisposeAsync();
        _time.Dispose();
    }

    [Fact]
    public async Task Runs_leave_each_others_pods_alone()
    {
        var first = await PlaceAsync("worker-1");
        var second = await PlaceAsync("worker-2");
        Assert.Equal(["worker-1", "worker-2"], await NodesWithProbesAsync());

        await second.DisposeAsync();
        Assert.Equal(["worker-1"], await NodesWithProbesAsync());

        await first.DisposeAsync();
        Assert.Empty(await NodesWithProbesAsync());
    }

    [Fact]
    public async Task What_a_killed_run_left_is_removed_once_it_has_ended()
    {
        _ = await PlaceAsync("worker-1");
        await Task.Delay(TimeSpan.FromMinutes(11), _time, Token);

        await using var next = await PlaceAsync("worker-2", alone: true);

        Assert.Equal(["worker-2"], await NodesWithProbesAsync());
    }

    [Theory]
    [InlineData(9, "", false)]
    [InlineData(11, "", true)]
    [InlineData(11, "2026-01-02T03:10:00Z", false)]
    public void A_run_removes_what_is_over_and_not_yet_on_its_way_out(int minutes, string deleted, bool expected)
    {
        var metadata = new JsonObject
        {
            ["name"] = "slipway-probe-0a1b2c3d",
            ["labels"] = new JsonObject { [ProbeMarks.Label] = "0a1b2c3d" },
            ["creationTimestamp"] = "2026-01-02T03:00:00Z",
            ["deletionTimestamp"] = deleted.Length > 0 ? deleted : null,
        };

        var now = new DateTimeOffset(2026, 1, 2, 3, minutes, 0, TimeSpan.Zero);
        Assert.Equal(expected, ProbeMarks.IsLeftOver(new JsonObject { ["metadata"] = metadata }, now));
    }

    [Fact]
    public async Task A_measurement_refuses_company_and_does_not_wait_for_its_end()
    {
        await using var first = await PlaceAsync("worker-1");

        var error = await Assert.ThrowsAsync<SlipwayException>(() => PlaceAsync("worker-2", alone: true));

        Assert.Equal(FailureReason.Unsafe, error.Reason);
        Assert.Contains("kubectl delete namespace slipway-probe-", error.Hint);
        Assert.Equal(["worker-1"], await NodesWithProbesAsync());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("default")]
    public async Task A_pod_declares_what_a_ResourceQuota_demands(string? ns)
    {
        var cluster = Admitting(resources => resources is null ? "must specify limits.cpu" : null);

        await using var probes = await ProbePods.PlaceAsync(
            cluster,
            new byte[1],
            [new("client", "worker-1") { Namespace = ns }],
            false,
            _time,
            Token
        );

        var resources = Assert.Single(await _cluster.OwnedAsync("v1", "Pod", Token)).Live["spec"]!["containers"]![0]!["resources"]!;
        Assert.All(["requests", "limits"], key => Assert.Equal(["cpu", "memory"], resources[key]!.AsObject().Select(pair => pair.Key)));
    }

    [Fact]
    public async Task A_LimitRange_that_refuses_our_limits_sets_its_own_and_a_full_quota_is_named()
    {
        var limitRange = Admitting(resources => resources is null ? null : "maximum cpu usage per Container is 200m");
        var quota = Admitting(resources => resources is null ? "must specify limits.cpu" : "exceeded quota");

        await using var probes = await ProbePods.PlaceAsync(limitRange, new byte[1], [new("client", "worker-1")], false, _time, Token);
        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            ProbePods.PlaceAsync(quota, new byte[1], [new("client", "worker-2")], false, _time, Token)
        );

        Assert.Equal(["worker-1"], await NodesWithProbesAsync());
        Assert.Equal("exceeded quota", error.Message);
    }

    [Fact]
    public async Task A_pod_that_does_not_start_gives_its_own_reason()
    {
        _rehearsed.Api.RegisterNode(
            new()
            {
                Name = "worker-3",
                Address = new([10, 0, 0, 9]),
                PodProblem = pod => pod["activeDeadlineSeconds"] is null ? null : ("ImagePullBackOff", "no such image"),
            }
        );
        await _rehearsed.RunAgentAsync("worker-3");

        var error = await Assert.ThrowsAsync<SlipwayException>(() => PlaceAsync("worker-3"));

        Assert.Equal("container probe: ImagePullBackOff: no such image", error.Found);
    }

    [Fact]
    public async Task A_pod_that_started_during_a_slow_answer_of_the_API_is_not_called_late()
    {
        var looks = 0;
        var slow = Stub.Create<ICluster>(
            (method, args) =>
                args is [_, string labels, _] && labels.StartsWith($"{ProbeMarks.Label}=", StringComparison.Ordinal) && looks++ == 0
                    ? AnswerLateAsync()
                    : method.Invoke(_cluster, args)
        );

        await using var probes = await ProbePods.PlaceAsync(slow, new byte[1], [new("client", "worker-1")], false, _time, Token);

        Assert.Equal(2, looks);

        async Task<IReadOnlyList<ClusterPod>> AnswerLateAsync()
        {
            await Task.Delay(TimeSpan.FromSeconds(100), _time, Token);
            return [];
        }
    }

    /// <summary>Refuses pods by their container's resources, which the rehearsed API never does.</summary>
    private ICluster Admitting(Func<JsonNode?, string?> refuse) =>
        Stub.Create<ICluster>(
            (method, args) =>
                args is [Manifest { Id.Kind: "Pod" } pod, _] && refuse(pod.Content["spec"]!["containers"]![0]!["resources"]) is { } refusal
                    ? throw new SlipwayException(FailureReason.PermissionDenied, refusal)
                    : method.Invoke(_cluster, args)
        );

    private Task<ProbePods> PlaceAsync(string node, bool alone = false) =>
        ProbePods.PlaceAsync(_cluster, new byte[1], [new ProbePod("client", node)], alone, _time, Token);

    private async Task<IEnumerable<string>> NodesWithProbesAsync() =>
        (await _cluster.OwnedAsync("v1", "Pod", Token)).Select(pod => (string)pod.Live["spec"]!["nodeName"]!).Order();

    /// <summary>They take every command, and do nothing.</summary>
    private sealed class PatientContainers : IContainers
    {
        public Task<CommandAnswer?> RunAsync(JsonObject pod, ContainerCommand command, CancellationToken cancellationToken) =>
            Task.FromResult<CommandAnswer?>(new CommandAnswer(0, ""));

        public PortAnswer? Read(JsonObject pod, int port, string path) => null;

        public string Log(JsonObject pod, string container) => "";
    }
}
