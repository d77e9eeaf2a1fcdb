using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Slipway.Cli.Output;
using Slipway.Cli.Serving;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Validators;
using Slipway.MachineConfig;

namespace Slipway.Integration.Tests.Cli.Serving;

public sealed class DriftWatcherTests : IWatchedCluster, IDisposable
{
    private static readonly Plan s_none = new([], []);

    private readonly FakeTimeProvider _time = new();
    private readonly RecordedLog _log = new();
    private readonly DriftWatcher _watcher;
    private TaskCompletionSource<ClusterStatus> _answer = new();
    private Func<RunRecord?> _readLastRun = () => null;

    public DriftWatcherTests() =>
        _watcher = new(this, new CheckSchedule(TimeSpan.FromMinutes(1), _time), new DriftMetrics(), new Redactor(), _time, _log);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, "w1", "w2", "etcd")]
    [InlineData(true, "the Kubernetes API")]
    public async Task A_check_that_saw_nothing_has_failed(bool isSilent, params string[] unknown)
    {
        var (problem, metrics) = await CheckAsync(Unknown(unknown), isSilent);

        Assert.Contains($"{unknown[0]}: no answer", problem, StringComparison.Ordinal);
        Assert.Contains("\nslipway_failed_checks_total 1\n", metrics, StringComparison.Ordinal);
        Assert.Contains("\nslipway_last_check_timestamp_seconds 0\n", metrics, StringComparison.Ordinal);
        Assert.Contains($"\nslipway_drift{{kind=\"unknown\"}} {unknown.Length}\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_silent_node_leaves_a_view_of_the_others()
    {
        var (problem, metrics) = await CheckAsync(Unknown("w1"));

        Assert.Null(problem);
        Assert.Contains("\nslipway_failed_checks_total 0\n", metrics, StringComparison.Ordinal);
        Assert.DoesNotContain("\nslipway_last_check_timestamp_seconds 0\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_check_that_hangs_times_out_and_the_next_one_recovers()
    {
        await CheckAsync(s_none);
        _answer = new();

        var check = _watcher.CheckAsync(Cancel);
        _time.Advance(TimeSpan.FromMinutes(5));
        await check.WaitAsync(TimeSpan.FromSeconds(30), Cancel);

        Assert.Equal("the check timed out after 5 min", _watcher.Problem);
        Assert.Null((await CheckAsync(s_none)).Problem);
        Assert.Equal(["LogMatches", "LogCheckFailed", "LogMatches"], _log.Lines);
    }

    [Theory]
    [InlineData(PhaseIds.Workers, "w1", "w1", false, 1)]
    [InlineData(PhaseIds.Workers, "w1", "w2", false, 0)]
    [InlineData(PhaseIds.Cilium, "release/cilium", "release/cilium", false, 1)]
    [InlineData(PhaseIds.Cilium, "release/cilium", "the Kubernetes API", true, 1)]
    [InlineData(PhaseIds.Policies, "CiliumNetworkPolicy/a/b", "policies", false, 1)]
    [InlineData(PhaseIds.Policies, "CiliumNetworkPolicy/a/b", "w1", false, 0)]
    public async Task A_change_is_solved_only_when_its_target_was_seen(string phase, string target, string unknown, bool isSilent, int left)
    {
        await CheckAsync(new Plan([PlannedAction.Create(target, "change it") with { Phase = phase }], []));

        var (_, metrics) = await CheckAsync(Unknown(unknown), isSilent);

        Assert.Contains($"\nslipway_drift{{kind=\"pending\"}} {left}\n", metrics, StringComparison.Ordinal);
        Assert.Equal(left == 0, _log.Lines.Contains($"DriftEnded {target} pending"));
        await CheckAsync(s_none);
        Assert.Single(_log.Lines, $"DriftEnded {target} pending");
    }

    [Fact]
    public async Task A_problem_is_not_solved_by_other_words_or_by_a_check_that_skips_it()
    {
        await CheckAsync(s_none with { Problems = [new(PhaseIds.Verify, "filter active on w1", "w1", "silent for 60 s")] });
        await CheckAsync(s_none with { Problems = [new(PhaseIds.Verify, "filter active on w1", "w1", "silent for 110 s")] });
        await CheckAsync(Unknown("w2"));

        Assert.Equal(["DriftBegan w1 problem", "DriftBegan w2 unknown"], _log.Lines);
    }

    [Fact]
    public async Task Unknown_objects_of_Cilium_hide_their_edits_and_nothing_else()
    {
        var edit = new ConfigChange
        {
            Kind = ChangeKind.Changed,
            Document = "cilium-config",
            Path = "data.debug",
        };
        await CheckAsync(s_none with { Edits = [edit], Problems = [new(PhaseIds.Verify, "filter active on w1", "w1", "silent")] });

        var (_, metrics) = await CheckAsync(s_none with { Unknown = [UnknownParts.ForCiliumObjects("no answer")] });

        Assert.Contains("\nslipway_drift{kind=\"edited\"} 1\n", metrics, StringComparison.Ordinal);
        Assert.Contains("\nslipway_drift{kind=\"problem\"} 0\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_that_grows_is_logged_again_and_not_as_solved()
    {
        await CheckAsync(new Plan([PlannedAction.Create("w1", "change 1 setting")], []));
        await CheckAsync(new Plan([PlannedAction.Create("w1", "change 2 settings")], []));

        Assert.Equal(["DriftBegan w1 pending", "DriftBegan w1 pending"], _log.Lines);
    }

    [Fact]
    public async Task Reasons_do_not_pile_up_while_nothing_is_seen_and_a_match_is_logged_once()
    {
        await CheckAsync(s_none with { Unknown = [new("API", "refused")] }, isSilent: true);
        await CheckAsync(s_none with { Unknown = [new("API", "timed out")] }, isSilent: true);
        await CheckAsync(s_none);
        await CheckAsync(s_none);

        Assert.Equal(["DriftBegan API unknown", "LogCheckFailed", "LogCheckFailed", "DriftEnded API unknown", "LogMatches"], _log.Lines);
    }

    [Fact]
    public async Task An_edit_is_not_solved_by_a_helm_upgrade_that_fails_on_it()
    {
        await CheckAsync(
            s_none with
            {
                Edits =
                [
                    new()
                    {
                        Kind = ChangeKind.Changed,
                        Document = "cilium-config",
                        Path = "data.debug",
                    },
                ],
            }
        );

        var (_, metrics) = await CheckAsync(s_none, isReleaseUnfinished: true);

        Assert.Contains("\nslipway_drift{kind=\"edited\"} 1\n", metrics, StringComparison.Ordinal);
        Assert.Equal(["DriftBegan cilium-config edited"], _log.Lines);
    }

    [Theory]
    [InlineData("policies in force", 0)]
    [InlineData("another", 1)]
    public async Task While_changes_are_pending_a_problem_ends_only_if_it_was_checked(string condition, int problems)
    {
        await CheckAsync(s_none with { Problems = [new(PhaseIds.Verify, "policies in force", "w1", "audit mode")] });

        var (_, metrics) = await CheckAsync(new Plan([PlannedAction.Create("w2", "change")], []), checkedCondition: condition);

        Assert.Contains($"\nslipway_drift{{kind=\"problem\"}} {problems}\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_broken_spec_does_not_end_the_alert_of_a_node()
    {
        await CheckAsync(s_none);
        _answer = new();
        _answer.SetException(new IOException("cluster.yaml is not valid YAML"));

        var (problem, metrics) = await CheckAsync();

        Assert.NotNull(problem);
        Assert.Contains("\nslipway_node_ready{node=\"w1\"} 0\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_journal_that_cannot_be_read_costs_only_its_own_metrics()
    {
        _readLastRun = () => new RunRecord("run", 0, [], true, 0) { Succeeded = true, Times = (_time.GetUtcNow(), _time.GetUtcNow()) };
        Assert.Contains("\nslipway_last_run_success 1\n", (await CheckAsync(s_none)).Metrics, StringComparison.Ordinal);
        _readLastRun = () => throw new UnauthorizedAccessException();

        var (problem, metrics) = await CheckAsync(s_none);

        Assert.Null(problem);
        Assert.DoesNotContain("\nslipway_last_run_success ", metrics, StringComparison.Ordinal);
        Assert.Contains("LogJournalUnread", _log.Lines);
    }

    [Fact]
    public async Task A_difference_keeps_its_start_until_it_is_solved()
    {
        var began = _time.GetUtcNow();
        await CheckAsync(new Plan([PlannedAction.Create("w1", "change 1 setting")], []));
        _time.Advance(TimeSpan.FromHours(1));
        await CheckAsync(new Plan([PlannedAction.Create("w1", "change 2 settings"), PlannedAction.Create("w2", "change")], []));

        Assert.Equal([began, _time.GetUtcNow()], _watcher.Latest!.Drifts.Select(drift => drift.Since));
        Assert.Equal(_time.GetUtcNow(), _watcher.Latest.Time);

        await CheckAsync(s_none);
        await CheckAsync(new Plan([PlannedAction.Create("w1", "change 1 setting")], []));

        Assert.Equal(_time.GetUtcNow(), Assert.Single(_watcher.Latest.Drifts).Since);
    }

    public void Dispose() => _watcher.Dispose();

    Task<ClusterStatus> IWatchedCluster.CheckAsync(CancellationToken cancellationToken) => _answer.Task;

    Task<IReadOnlyList<ValidatorReport>?> IWatchedCluster.AskValidatorsAsync(
        IReadOnlySet<string>? nodes,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<ValidatorReport>?>([]);

    RunRecord? IWatchedCluster.ReadLastRun() => _readLastRun();

    private static Plan Unknown(params string[] parts) =>
        s_none with
        {
            Unknown = [.. parts.Select(part => new UnknownPart(part, "no answer"))],
        };

    private async Task<(string? Problem, string Metrics)> CheckAsync(
        Plan plan,
        bool isSilent = false,
        bool isReleaseUnfinished = false,
        string checkedCondition = ""
    )
    {
        var seen = new ClusterStatus
        {
            Cluster = "prod",
            Nodes = [new("w1", "10.0.0.1", "worker", null, "", null, false), new("w2", "10.0.0.2", "worker", null, "", null, false)],
            Etcd = null,
            ApiReady = !isSilent,
            Release = null,
            IsReleaseUnfinished = isReleaseUnfinished,
            Checked = new HashSet<string> { checkedCondition },
            PoliciesPresent = 0,
            PoliciesWanted = 0,
            Gaps = new ClusterGaps
            {
                Kubernetes = isSilent ? "no answer" : null,
                Objects = [.. plan.Unknown.Where(part => part.Target == UnknownParts.Policies)],
            },
            Bootstrapped = true,
            Pending = plan,
        };
        _answer = new();
        _answer.SetResult(seen);
        return await CheckAsync();
    }

    private async Task<(string? Problem, string Metrics)> CheckAsync()
    {
        await _watcher.CheckAsync(Cancel);
        using var stream = new MemoryStream();
        await _watcher.Metrics.Registry.CollectAndExportAsTextAsync(stream, Cancel);
        return (_watcher.Problem, System.Text.Encoding.UTF8.GetString(stream.ToArray()));
    }

    /// <summary>Keeps the name of each event with its fields Target and Kind.</summary>
    private sealed class RecordedLog : ILogger<DriftWatcher>
    {
        public List<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            var fields = ((IEnumerable<KeyValuePair<string, object?>>)state!).ToDictionary();
            Lines.Add($"{eventId.Name} {fields.GetValueOrDefault("Target")} {fields.GetValueOrDefault("Kind")}".Trim());
        }
    }
}
