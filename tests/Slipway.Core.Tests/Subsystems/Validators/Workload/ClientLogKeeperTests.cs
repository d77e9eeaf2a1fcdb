using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Validators.Effects;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Validators.Workload;

public sealed class ClientLogKeeperTests
{
    private const string Panic = "thread 'a' panicked at a.rs:1:2:\nno bank\nstack backtrace:\nthread 'b' panicked at b.rs:3:4:\npoisoned";

    private readonly KeepingJournal _journal = new();

    private readonly JsonNode _pod = JsonNode.Parse(
        """
        {"spec": {"containers": [{"name": "validator", "args": ["--login", "hunter1"], "env": [{"name": "A", "value": "hunter2"}]}]},
         "status": {"containerStatuses": [{"name": "validator"}]}}
        """
    )!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private PairMember Member => new("w1", PairBench.Sets[0], _pod);

    [Theory]
    [InlineData(Panic, "loading", "panicked at a.rs:1:2: no bank")]
    [InlineData(null, Panic, "panicked at a.rs:1:2: no bank")]
    [InlineData(Panic, "[ERROR] Failed to start validator: no space\nbye", "Failed to start validator: no space")]
    [InlineData(null, "loading", null)]
    public async Task The_cause_is_the_first_failure_of_the_last_container_that_had_one(string? previous, string current, string? cause)
    {
        using var time = VirtualClock.InMemory();

        Assert.Equal(cause, await Create(time, previous, current).KeepAsync(Member, Cancel));
        Assert.StartsWith(previous ?? current, Assert.Single(_journal.Kept), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Neither_the_cause_nor_the_file_has_a_secret()
    {
        using var time = VirtualClock.InMemory();
        const string Log = "    inner: [\n        \"hunter0\",\nValidator command failed: hunter1 hunter2 https://a.example/hunter3";

        var cause = await Create(time, null, Log).KeepAsync(Member, Cancel);

        Assert.Equal("Validator command failed: *** *** https://a.example/***", cause);
        Assert.DoesNotContain("hunter", Assert.Single(_journal.Kept), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, 1.5, 1)]
    [InlineData(true, 0, 0)]
    public async Task A_kubelet_that_hangs_is_waited_for_briefly_and_one_out_of_reach_is_not_asked(bool isAway, double seconds, int files)
    {
        using var time = VirtualClock.InMemory();

        await Create(time, Panic, Panic, hangs: true).KeepAsync(Member with { Loss = isAway ? "dead" : null }, Cancel);

        Assert.Equal((seconds, files), (time.Elapsed.TotalSeconds, _journal.Kept.Count));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_restart_keeps_a_log_only_after_a_crash(int crashes)
    {
        using var time = VirtualClock.InMemory();
        _pod["status"]!["containerStatuses"]![0]!["restartCount"] = crashes;

        await Create(time, Panic, "loading").KeepIfCrashedAsync("w1", Cancel);

        Assert.Equal(crashes, _journal.Kept.Count);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task A_switch_keeps_the_log_of_the_holder_that_it_ends_and_goes_on_if_it_cannot(bool isDiskFull, int files)
    {
        using var bench = new PairBench { Log = Panic.Split('\n'), Journal = { IsFull = isDiskFull } };
        bench.Clients.Inflict("w1", ClientFaults.Frozen);

        Assert.Null(await bench.SwitchAsync());
        Assert.Equal(("w1", files), (bench.Ended, bench.Journal.Kept.Count));
    }

    private ClientLogKeeper Create(TimeProvider time, string? previous, string current, bool hangs = false)
    {
        var cluster = Stub.Create<PairBench.ILoggingCluster>(
            (method, args) =>
                method.Name switch
                {
                    nameof(IPodLogs.StreamLogAsync) => StreamAsync((LogQuery)args[2]!, (CancellationToken)args[3]!),
                    nameof(ICluster.GetAsync) => Task.FromResult(_pod.AsObject()),
                    nameof(ICluster.ObjectsAsync) => Task.FromResult(PairBench.Sets),
                    _ => Task.FromResult<IReadOnlyList<KubernetesNode>>([new("w1", true, null, "v1.34.1", [])]),
                }
        );
        var log = new RunLog(new RecordingReporter(), time);
        return new(cluster, new(_journal, log, time), log, time);

        async IAsyncEnumerable<string> StreamAsync(LogQuery query, [EnumeratorCancellation] CancellationToken token)
        {
            var text = (query.IsPrevious ? previous : current) ?? throw new SlipwayException(FailureReason.Kubernetes, "no such log");
            foreach (var line in text.Split('\n'))
            {
                yield return $"2027-01-01T00:00:00.000000000Z {line}";
            }

            await Task.Delay(TimeSpan.FromHours(hangs ? 1 : 0), time, token);
        }
    }
}
