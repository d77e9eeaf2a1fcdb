using Microsoft.Extensions.Time.Testing;
using Slipway.Cli.Serving;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Validators;

namespace Slipway.Integration.Tests.Cli.Serving;

public sealed class ValidatorWatcherTests : IWatchedCluster
{
    private readonly DriftMetrics _metrics = new();
    private readonly List<string> _asked = [];
    private readonly ValidatorWatcher _watcher;
    private Action _duringAnswer = () => { };

    public ValidatorWatcherTests() => _watcher = new(this, _metrics.Validators, new FakeTimeProvider());

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Between_checks_only_validators_that_exist_are_asked_and_their_slots_move()
    {
        _watcher.AskSoon();
        await AskAsync();

        Assert.Contains("slipway_validator_slot{node=\"w1\"} 2\n", await AskAsync(), StringComparison.Ordinal);
        Assert.Equal(["all", "w1"], _asked);
        Assert.Equal(["w1", "w2"], _watcher.Reports.Select(report => report.Node));
    }

    [Fact]
    public async Task A_round_that_fails_leaves_no_old_value_and_the_next_one_recovers()
    {
        _watcher.AskSoon();
        await AskAsync();
        _duringAnswer = () => throw new IOException("reset");

        var failed = await AskAsync();
        _duringAnswer = () => { };

        Assert.Contains("slipway_validator_up{node=\"w1\"} 0\n", failed, StringComparison.Ordinal);
        Assert.DoesNotContain("slipway_validator_slot{", failed, StringComparison.Ordinal);
        Assert.Contains("slipway_validator_up{node=\"w1\"} 1\n", await AskAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_answer_that_comes_after_a_failed_check_is_dropped_because_nobody_would_renew_it()
    {
        _watcher.AskSoon();
        await AskAsync();
        _duringAnswer = _watcher.Suspend;

        await AskAsync();

        Assert.Contains("slipway_validator_up{node=\"w1\"} 0\n", await AskAsync(), StringComparison.Ordinal);
        Assert.Equal(2, _asked.Count);
    }

    Task<IReadOnlyList<ValidatorReport>?> IWatchedCluster.AskValidatorsAsync(
        IReadOnlySet<string>? nodes,
        CancellationToken cancellationToken
    )
    {
        _asked.Add(nodes is null ? "all" : string.Join(' ', nodes));
        _duringAnswer();
        ValidatorReport[] reports =
        [
            new()
            {
                Node = "w1",
                State = ValidatorState.CaughtUp,
                Detail = "",
                Slot = _asked.Count,
            },
            new()
            {
                Node = "w2",
                State = ValidatorState.Absent,
                Detail = "",
            },
        ];
        return Task.FromResult<IReadOnlyList<ValidatorReport>?>([.. reports.Where(report => nodes?.Contains(report.Node) != false)]);
    }

    Task<ClusterStatus> IWatchedCluster.CheckAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    RunRecord? IWatchedCluster.ReadLastRun() => throw new NotSupportedException();

    private async Task<string> AskAsync()
    {
        await _watcher.AskAsync(Cancel);
        using var stream = new MemoryStream();
        await _metrics.Registry.CollectAndExportAsTextAsync(stream, Cancel);
        return System.Text.Encoding.UTF8.GetString(stream.ToArray());
    }
}
