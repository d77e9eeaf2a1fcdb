using System.Text.Json.Nodes;
using Slipway.Cli.Serving;
using Slipway.Core;
using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Operations.Validators.Maintenance;

/// <summary>Two validators in pods, and a third node that is only prepared for one.</summary>
public sealed class ValidatorRestartTests : IAsyncLifetime
{
    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 3);

    private readonly Dictionary<string, DateTimeOffset> _restarted = [];

    private readonly HashSet<string> _crashed = [];

    private DateTimeOffset _started;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private RunContext ReadOnly => _world.Context(new ReadOnlyJournal(_world.Folder.Path));

    public async ValueTask InitializeAsync()
    {
        await _world.UpAsync(Cancel);
        var spec = _world.Desired.Spec;
        spec = spec with { Nodes = [.. spec.Nodes.Select(node => node.Name == "cp1" ? node : node with { Profile = "agave" })] };
        _world.Desired = _world.Desired with { Spec = spec };
        _started = _world.Time.GetUtcNow();
        var validators = new SimulatedValidators(
            _world.Time,
            (fault, node) => fault == Misconfiguration.ValidatorLeads && node != "w3" && !_crashed.Contains(node),
            node => _restarted.ContainsKey(node) ? 1 : 0
        );
        _world.OnExec = validators.Run;
        foreach (var node in spec.Workers.Take(2))
        {
            await _world.ApplyAsync(ValidatorManifest.Create(spec, node, new() { Image = "agave" })[^1], Cancel);
            await _world.ApplyAsync(new Manifest(Keys(node.Name), new() { ["data"] = new JsonObject { ["identity.json"] = "" } }), Cancel);
            await StartPodAsync(node.Name);
            // This notes its first boot. A request would leave a timer, and the clock could jump to it before the test begins.
            Assert.True(validators.HasRpc(node.Name));
        }

        _world.OnDeleted = id =>
        {
            _restarted[id.Name[..^2]] = _world.Time.GetUtcNow();
            _crashed.Remove(id.Name[..^2]);
            _ = StartPodAsync(id.Name[..^2]);
        };
    }

    public ValueTask DisposeAsync()
    {
        _world.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(PhaseIds.Registration, "w1", true)]
    [InlineData(PhaseIds.Registration, "w3", false)]
    [InlineData(PhaseIds.ValidatorRestart, "w1", true)]
    [InlineData(PhaseIds.Validators, "w3", true)]
    [InlineData(PhaseIds.Identities, "w3", true)]
    public async Task The_daemon_leaves_what_starts_a_validator_to_an_operator(string phase, string node, bool isHeld)
    {
        var run = ReadOnly;
        await UpPhases.Gatherer(run).ObserveAllAsync(Cancel);
        var rules = new RepairRules(run.Wanted, run.Facts.Snapshot(), new DaemonRecord());

        var obstacle = rules.FindObstacle(PlannedAction.Execute(node, "start") with { Phase = phase });

        Assert.Equal(isHeld, obstacle?.Contains("validator", StringComparison.Ordinal) == true);
    }

    [Fact]
    public async Task Each_stops_after_its_leader_slots_and_after_the_previous_one_has_caught_up()
    {
        await RestartAsync("w1", "w2");

        // The leader slots end after 30 minutes, and catching up takes at least 570 seconds.
        Assert.Equal((30 * 60) + 10, (int)(_restarted["w1"] - _started).TotalSeconds);
        Assert.Equal(570 + 16, (int)(_restarted["w2"] - _restarted["w1"]).TotalSeconds);
        Assert.Equal(570 + 17, (int)(_world.Time.GetUtcNow() - _restarted["w2"]).TotalSeconds);
        Assert.Empty(_world.Work.Log);
    }

    [Fact]
    public async Task One_that_is_down_goes_first_and_waits_for_no_leader_slot()
    {
        _crashed.Add("w2");

        await RestartAsync("w1", "w2");

        Assert.Equal(0, (int)(_restarted["w2"] - _started).TotalSeconds);
        Assert.Equal((30 * 60) + 2, (int)(_restarted["w1"] - _started).TotalSeconds);
    }

    [Fact]
    public async Task A_node_that_is_cordoned_during_the_wait_keeps_its_validator()
    {
        var usual = _world.OnExec!;
        _world.OnExec = (node, words) =>
        {
            _world.Work.Cordons["w1"] = CordonOutcome.Foreign;
            return usual(node, words);
        };

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RestartAsync("w1"));

        Assert.Equal((FailureReason.Unsafe, "w1 is cordoned"), (error.Reason, error.Found));
        Assert.Empty(_restarted);
    }

    [Fact]
    public async Task One_that_does_not_tolerate_a_taint_of_its_node_keeps_running()
    {
        _world.Taints = [new("soft", "", "PreferNoSchedule"), new("dedicated", "other", "NoSchedule")];

        var proposal = await ValidatorRestart.Create([.. _world.Desired.Spec.Workers], mustHave: false)(ReadOnly, Cancel);

        Assert.Equal("its manifest does not tolerate the taint dedicated=other:NoSchedule of w1", proposal.Refusal?.Found);
    }

    [Fact]
    public async Task One_whose_Secret_is_gone_keeps_running()
    {
        _world.OnDeleted = null;
        await _world.DeleteAsync(Keys("w1"), Cancel);

        var proposal = await ValidatorRestart.Create([.. _world.Desired.Spec.Workers], mustHave: false)(ReadOnly, Cancel);

        Assert.Equal("Secret/validators/w1-keys is missing", proposal.Refusal?.Found);
    }

    [Fact]
    public async Task One_whose_image_cannot_be_pulled_keeps_running()
    {
        _world.Nodes["w1"].LacksImages = true;

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RestartAsync("w1"));

        Assert.StartsWith("w1 cannot pull agave", error.Found, StringComparison.Ordinal);
        Assert.Empty(_restarted);
    }

    [Fact]
    public async Task One_that_is_down_is_not_held_back_by_a_doubt_about_its_next_pod()
    {
        _world.Nodes["w1"].LacksImages = true;
        _crashed.Add("w1");
        (await StartPodAsync("w1"))["status"] = new JsonObject { ["phase"] = "Pending" };

        await RestartAsync("w1");

        Assert.Equal(["w1"], _restarted.Keys);
    }

    [Fact]
    public async Task One_that_comes_back_without_its_identity_holds_up_the_next_until_that_votes_somewhere()
    {
        var (usual, votesOnSpare) = (_world.OnExec!, false);
        _world.OnExec = (node, words) =>
            !_restarted.ContainsKey(node) ? usual(node, words)
            : Asks(words, "getIdentity") ? Answer("""{"identity":"11111111111111111111111111111111"}""")
            : Asks(words, "getVoteAccounts") && !votesOnSpare ? Answer("""{"current":[],"delinquent":[]}""")
            : usual(node, words);
        var window = new RestartWindowOptions { Skip = true, Timeout = TimeSpan.FromMinutes(20) };
        _world.Options = _world.Options with { Drain = new() { RestartWindow = window } };

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RestartAsync("w1", "w2"));

        Assert.EndsWith("votes nowhere", error.Found, StringComparison.Ordinal);
        Assert.Equal(["w1"], _restarted.Keys);
        Assert.EndsWith("slipway validator restart w2", _world.Reporter.Events.OfType<Notice>().Last().Message, StringComparison.Ordinal);

        votesOnSpare = true;
        await RestartAsync("w2");
        Assert.Equal(["w1", "w2"], _restarted.Keys);

        static bool Asks(IReadOnlyList<string> words, string method) => words.Any(word => word.Contains(method, StringComparison.Ordinal));

        static CommandAnswer Answer(string result) => new(0, $"HTTP/1.0 200 OK\r\n\r\n{{\"result\":{result}}}");
    }

    [Fact]
    public async Task A_ready_pod_on_other_ports_than_the_spec_names_is_not_taken_for_stopped()
    {
        _crashed.Add("w1");
        (await StartPodAsync("w1"))["status"] = JsonNode.Parse("""{"containerStatuses":[{"ready":true}]}""");

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RestartAsync("w1"));

        Assert.Equal(FailureReason.Unsafe, error.Reason);
        Assert.Empty(_restarted);
    }

    [Fact]
    public async Task A_node_without_a_validator_is_named() =>
        Assert.Equal(
            "cannot find the validator of w3",
            (await Assert.ThrowsAsync<SlipwayException>(() => RestartAsync("w1", "w3"))).Message
        );

    [Fact]
    public async Task Metrics_tell_a_stopped_validator_from_none_and_keep_no_old_value()
    {
        _crashed.Add("w2");
        var metrics = new DriftMetrics();

        var reports = await ValidatorSurvey.AskAsync(ReadOnly, _world.Desired.Spec.Nodes, Cancel);
        metrics.Validators.Set(reports, DateTimeOffset.FromUnixTimeSeconds(1000));

        Assert.NotNull(reports[0].SecondsToLeaderSlot);
        Assert.Equal([ValidatorState.CaughtUp, ValidatorState.Stopped, ValidatorState.Absent], reports.Select(report => report.State));
        Assert.Equal(
            [
                "caught_up{node=\"w1\"} 1",
                "conflict{node=\"w1\"} 0",
                "delinquent{node=\"w1\"} 0",
                "healthy{node=\"w1\"} 1",
                "identity_balance_sol{node=\"w1\"} 5",
                $"info{{node=\"w1\",identity=\"{SimulatedValidatorState.Key("w1")}\",pair=\"\",role=\"holder\"}} 1",
                "leader_slots{node=\"w1\"} 1",
                $"next_leader_timestamp_seconds{{node=\"w1\"}} {1000 + reports[0].SecondsToLeaderSlot}",
                "pod_ready{node=\"w1\"} 0",
                "pod_ready{node=\"w2\"} 0",
                "skipped_slots{node=\"w1\"} 0",
                "slots_behind{node=\"w1\"} 0",
                $"slot{{node=\"w1\"}} {reports[0].Slot}",
                "up{node=\"w1\"} 1",
                "up{node=\"w2\"} 0",
                "vote_account_balance_sol{node=\"w1\"} 20",
            ],
            await LinesAsync()
        );
        metrics.Validators.MarkUnknown();
        Assert.Equal(["up{node=\"w1\"} 0", "up{node=\"w2\"} 0"], await LinesAsync());

        async Task<IEnumerable<string>> LinesAsync()
        {
            const string Prefix = "slipway_validator_";
            using var stream = new MemoryStream();
            await metrics.Registry.CollectAndExportAsTextAsync(stream, Cancel);
            var lines = System.Text.Encoding.UTF8.GetString(stream.ToArray()).Split('\n');
            return
            [
                .. lines
                    .Where(line => line.StartsWith(Prefix, StringComparison.Ordinal))
                    .Select(line => line[Prefix.Length..])
                    .Order(StringComparer.Ordinal),
            ];
        }
    }

    private static ManifestId Keys(string node) => new("v1", "Secret", "validators", $"{node}-keys");

    private Task<JsonObject> StartPodAsync(string node) =>
        _world.ApplyAsync(
            new Manifest(
                new("v1", "Pod", "validators", $"{node}-0"),
                new() { ["metadata"] = new JsonObject { ["uid"] = $"{Guid.NewGuid()}" } }
            ),
            Cancel
        );

    private async Task RestartAsync(params string[] names)
    {
        var operation = ValidatorRestart.Create([.. _world.Desired.Spec.Nodes.Where(node => names.Contains(node.Name))], mustHave: true);
        var proposal = await operation(ReadOnly, Cancel);
        using var journal = FileJournal.Start(_world.Folder, _world.Time);
        await new Runner(_world.Context(journal), proposal.Phases).RunAsync(Cancel);
    }
}
