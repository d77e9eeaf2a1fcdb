using System.Text.Json.Nodes;
using Slipway.Cli.Output.Views;
using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Checks;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Policies;
using Slipway.Core.Running;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Status;

/// <summary>What status and doctor say about a holder on w1 and its spare on w2.</summary>
public sealed class ValidatorSurveyTests : IAsyncLifetime
{
    private static readonly SimulatedValidatorState s_staked = SimulatedValidatorState.From("staked");

    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 2);

    private readonly Dictionary<string, SimulatedValidatorState> _keys = new() { ["w1"] = s_staked, ["w2"] = Unstaked("w2") };

    private readonly Dictionary<string, Misconfiguration?> _faults = [];

    private readonly HashSet<string> _restarted = [];

    private bool _isHalted;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private RunContext ReadOnly => _world.Context(new ReadOnlyJournal(_world.Folder.Path));

    public async ValueTask InitializeAsync()
    {
        await _world.UpAsync(Cancel);
        _world.OnExec = new SimulatedValidators(
            _world.Time,
            (fault, node) =>
                fault == _faults.GetValueOrDefault(node, Misconfiguration.ValidatorLeads)
                || (_isHalted && fault == Misconfiguration.ChainHalts),
            node => _restarted.Contains(node) ? 1 : 0,
            node => _keys[node]
        ).Run;
        await DeployAsync(s_staked.VoteAccount);
    }

    public ValueTask DisposeAsync()
    {
        _world.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_holder_and_its_spare_are_well(bool namesFile)
    {
        await DeployAsync(namesFile ? "/keys/vote.json" : s_staked.VoteAccount);

        var reports = await AskAsync("w1", "w2");

        Assert.Equal(
            [("holder", false, 20_000_000_000, false), ("spare", null, null, false)],
            reports.Select(report => (report.Role, report.Delinquent, report.VoteAccountLamports, report.IsFailing))
        );
        Assert.False((await AskAsync("w2"))[0].IsFailing);
        Assert.Equal(VotingState.VotingWithSpare, Assert.Single(ValidatorCondition.DecideAll([], reports, [])).State);
    }

    [Theory]
    [InlineData("before", "w1")]
    [InlineData("after", "w2")]
    public async Task The_recorded_switch_under_Alpenglow_moves_the_role(string moment, string holder)
    {
        var recorded = JsonNode.Parse(RecordedFiles.Read("agave/alpenglow-rpc.json"))!;
        await DeployAsync("D7Y26FTz5ody4ab1toXNjT8LoAZ3DpkDMjTZq2EGHy8c");
        var usual = _world.OnExec!;
        _world.OnExec = (node, words) =>
            (string?)JsonNode.Parse(words[^2])!["method"] switch
            {
                "getIdentity" => Play($"identity-{(node == "w1" ? 'h' : 's')}"),
                "getHealth" => Play($"health-{(node == "w1" ? 'h' : 's')}"),
                "getVoteAccounts" => Play("vote-accounts"),
                _ => usual(node, words),
            };

        var reports = await AskAsync("w1", "w2");

        Assert.Equal([holder], reports.Where(report => report.Role == "holder").Select(report => report.Node));
        Assert.Single(reports, report => report.Role == "spare");
        Assert.All(reports, report => Assert.Equal((ValidatorState.CaughtUp, false), (report.State, report.IsFailing)));

        CommandAnswer Play(string name) => new(0, $"HTTP/1.0 200 OK\r\n\r\n{recorded[$"{moment}-{name}"]!["answer"]}");
    }

    [Fact]
    public async Task An_identity_that_runs_twice_is_found_also_when_one_node_is_asked()
    {
        _keys["w2"] = s_staked;

        var report = Assert.Single(await AskAsync("w2"));

        Assert.Equal(("has the same identity as that of w1", true), (report.Conflict, report.IsFailing));
        Assert.Equal(CheckOutcome.Fail, Check(report, "validator.identity").Outcome);
    }

    [Theory]
    [InlineData(Misconfiguration.ValidatorLeads, true)]
    [InlineData(null, true)]
    [InlineData(Misconfiguration.ValidatorSilent, false)]
    public async Task A_pair_has_no_holder_when_the_other_is_seen_to_be_a_spare_or_stopped(Misconfiguration? other, bool isMissing)
    {
        (_keys["w1"], _faults["w1"]) = (Unstaked("w1"), other);

        var report = Assert.Single(await AskAsync("w2"));

        Assert.Equal(
            isMissing ? $"is a spare, and main has no holder: no pod runs with the identity {s_staked.Identity}" : null,
            report.Conflict
        );
        Assert.Equal(isMissing, report.IsFailing);
    }

    [Fact]
    public async Task A_pair_that_is_seen_in_the_middle_of_a_switch_is_asked_again()
    {
        _keys["w1"] = Unstaked("w1");
        using var take = _world.Time.CreateTimer(_ => _keys["w2"] = s_staked, null, TimeSpan.FromSeconds(2), Timeout.InfiniteTimeSpan);

        var reports = await AskAsync("w1", "w2");

        Assert.Equal([("spare", null), ("holder", null)], reports.Select(report => (report.Role, report.Conflict)));
    }

    [Fact]
    public async Task A_client_without_the_methods_for_shreds_and_votes_can_still_catch_up()
    {
        _world.OnExec = new SimulatedValidators(_world.Time, (fault, _) =>
            fault is Misconfiguration.ValidatorLeads or Misconfiguration.FiredancerRpc
        ).Run;

        Assert.Equal(ValidatorState.CaughtUp, (await AskAsync("w1"))[0].State);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(120, false)]
    public async Task A_holder_that_lacks_its_own_block_is_named_with_the_command_that_frees_it(int seconds, bool isHealthy)
    {
        _keys["w1"] = s_staked with { StandsAt = (await AskAsync("w1"))[0].Slot };
        await Task.Delay(TimeSpan.FromSeconds(seconds), _world.Time, Cancel);

        var report = (await AskAsync("w1"))[0];

        Assert.Equal(("stalled", isHealthy, true), (ValidatorsView.Health(report), report.Healthy, report.IsFailing));
        Assert.Contains("to vote on w2, run 'slipway validator switch main --to w2'", ValidatorsView.Notes(report));
    }

    [Theory]
    [InlineData(true, "w2", "to vote on w2, run 'slipway validator switch main --to w2'")]
    [InlineData(false, "w1", "to vote on w2, run 'slipway validator switch main --to w2'")]
    public async Task Votes_that_have_stopped_are_a_failure_with_a_next_step(bool isFrozen, string node, string advice)
    {
        (_keys["w1"], _keys["w2"]) = (s_staked with { LastVote = 5, IsFrozen = isFrozen }, _keys["w2"] with { LastVote = 5 });

        var report = Assert.Single(await AskAsync("w1", "w2"), report => report.IsFailing);

        Assert.Equal((node, advice), (report.Node, report.Advice));
    }

    [Theory]
    [InlineData(0, "starting", null)]
    [InlineData(12, "starting", false)]
    [InlineData(20, "behind", true)]
    [InlineData(600, "caught up", true)]
    public async Task A_restarted_client_is_not_caught_up_while_it_only_looks_so(int seconds, string health, bool? isHealthy)
    {
        await StartPodsAsync();
        await AskAsync("w2");
        _restarted.Add("w2");
        await AskAsync("w2");
        await Task.Delay(TimeSpan.FromSeconds(seconds), _world.Time, Cancel);

        var report = (await AskAsync("w2"))[0];

        Assert.Equal((health, isHealthy), (ValidatorsView.Health(report), report.Healthy));
    }

    [Theory]
    [InlineData("the chain", 90, true, "it hears other nodes")]
    [InlineData("the chain", 90, false, "it hears other nodes")]
    [InlineData("the chain", 5, true, null)]
    [InlineData("w1", 90, true, null)]
    [InlineData("w1", 90, false, null)]
    [InlineData("w1 w2", 90, true, "or both are cut off")]
    public async Task A_chain_that_stands_is_told_from_a_node_that_does(string standing, int seconds, bool hasSpare, string? sign)
    {
        await StartPodsAsync();
        var slot = (await AskAsync("w1"))[0].Slot;
        (_isHalted, _faults["w2"]) = (standing == "the chain", hasSpare ? Misconfiguration.ValidatorLeads : null);
        foreach (var node in standing.Split(' ').Where(_keys.ContainsKey))
        {
            _keys[node] = _keys[node] with { CutOffAt = slot };
        }

        await AskAsync("w1");
        await Task.Delay(TimeSpan.FromSeconds(seconds), _world.Time, Cancel);

        var report = (await AskAsync("w1"))[0];

        Assert.Equal((sign is not null, true), (report.ClusterHalted, report.IsFailing));
        Assert.Contains(sign ?? "is stalled", report.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1000, 1016, false)]
    [InlineData(1030, 1030, true)]
    [InlineData(500, 700, true)]
    public void A_wait_for_a_supermajority_is_no_halt_when_the_other_node_has_gone_on(long before, long now, bool isHalted)
    {
        var signs = new ReplayEvidence(new(1000, 0), new(1000, 0)) { Witness = new(new(before, before), new(now, now)) };

        Assert.Equal(isHalted, ChainHalt.Judge(signs, waitsForSupermajority: true, unstakedPeers: null) is not null);
    }

    [Fact]
    public async Task The_client_is_shown_with_its_connection_to_BAM_which_a_spare_does_not_need()
    {
        Assert.Equal("Agave 4.2.1", ValidatorsView.Client((await AskAsync("w1"))[0]));
        await DeployAsync(s_staked.VoteAccount, "--bam-url=http://bam.example");
        await StartPodsAsync();
        (_keys["w1"], _keys["w2"]) = (s_staked with { HasBamUrl = true }, _keys["w2"] with { HasBamUrl = true });

        var reports = await AskAsync("w1", "w2");

        Assert.Equal(["AgaveBam 4.2.1, BAM connected", "JitoLabs 4.2.1, BAM not connected"], reports.Select(ValidatorsView.Client));
        Assert.Empty(reports.SelectMany(ValidatorsView.Notes));
        Assert.Contains("--bam-url", ValidatorsView.Notes(reports[0] with { BamConnected = false }).Single(), StringComparison.Ordinal);
    }

    /// <summary>The seconds are those of the simulated clock. No client tells the time of its blocks here.</summary>
    [Theory]
    [InlineData("w2", true, 0.5)]
    [InlineData("w1", false, 2)]
    [InlineData("w1", true, 12.5)]
    [InlineData("", false, 12.5)]
    public async Task A_spare_is_watched_only_when_neither_its_probe_nor_the_holder_confirms_it(string ready, bool isFrozen, double seconds)
    {
        await StartPodsAsync(ready);
        _keys["w1"] = s_staked with { IsFrozen = isFrozen };
        var usual = _world.OnExec!;
        _world.OnExec = (node, words) => words[^2].Contains("getAccountInfo", StringComparison.Ordinal) ? new(1, "") : usual(node, words);
        var rpc = await ValidatorRpcFinder.For(ReadOnly).FindAsync(_world.Nodes["w2"].Spec, Cancel);
        var started = _world.Time.Elapsed;

        var status = await rpc.AskStatusAsync(Cancel);

        Assert.Equal(ValidatorState.CaughtUp, status.State);
        Assert.Equal(seconds, (_world.Time.Elapsed - started).TotalSeconds);
    }

    [Fact]
    public async Task A_validator_in_a_pod_is_asked_without_Cilium()
    {
        await StartPodsAsync();
        var set = (await _world.ValidatorsAsync(Cancel))[0];
        var shell = new ClientShell(_world, set, _ => throw new InvalidOperationException("the agent was asked"));

        var status = await new ValidatorRpc(shell, _world.Desired.Spec.Policies, _world.Time).AskStatusAsync(Cancel);

        Assert.Equal(ValidatorState.CaughtUp, status.State);
    }

    [Fact]
    public async Task Doctor_names_a_validator_that_is_down_and_what_its_pod_waits_for()
    {
        _faults["w1"] = null;
        _world.PodsBeside.Add(new("validators", "w1-0", "w1", "", Ready: false) { Problem = "container validator: ContainerCreating" });
        var node = new NodeCheckup
        {
            Node = "w1",
            Address = "",
            Talos = "v1.13.9",
            Checks = [],
        };

        var report = await ValidatorCheckup.AddAsync(ReadOnly, new DoctorReport { Nodes = [node] }, Cancel);

        var line = Assert.Single(report.Nodes[0].Checks, line => line.Outcome == CheckOutcome.Fail);
        Assert.Equal("it does not run; pod validators/w1-0: it waits for the Secret w1-keys, which does not exist", line.Got);
    }

    [Theory]
    [InlineData("""{"phase": "Pending"}""", "kubectl describe pod -n validators w2-0")]
    [InlineData("""{"phase": "Pending", "conditions": [{"reason": "Unschedulable", "message": "Insufficient cpu"}]}""", "make room")]
    [InlineData("""{"phase": "Pending", "initContainerStatuses": [{"state": {"running": {}}}]}""", "slipway validator logs w2")]
    public async Task The_log_of_a_pending_pod_is_suggested_only_if_there_is_one(string status, string advice)
    {
        _faults["w2"] = null;
        var set = (await _world.ValidatorsAsync(Cancel)).Single(set => set.Node == "w2");
        var pod = await _world.ApplyAsync(new(set.PodId, set.Template.Json.AsObject()), Cancel);
        pod["status"] = JsonNode.Parse(status);

        var report = Assert.Single(await AskAsync("w2"));

        Assert.Contains(advice, report.Condition!.Fault!.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_Secret_without_the_identity_is_named_while_no_holder_runs()
    {
        await _world.ApplyAsync(PolicyJson.Object("v1", "Secret", "validators", "w2-keys", "data", new() { ["id.json"] = "W10=" }), Cancel);
        Assert.Null((await AskAsync("w2"))[0].MissingIdentity);

        _keys["w1"] = Unstaked("w1");
        var report = (await AskAsync("w2"))[0];

        Assert.Contains(ValidatorsView.Notes(report), note => note.Contains("identity.json, only id.json", StringComparison.Ordinal));
        Assert.Equal("Secret/validators/w2-keys has no key identity.json, only id.json", Check(report, "validator.identity").Got);
    }

    [Theory]
    [InlineData(150L, CheckOutcome.Pass)]
    [InlineData(149L, CheckOutcome.Warn)]
    [InlineData(49L, CheckOutcome.Fail)]
    [InlineData(null, CheckOutcome.Unknown)]
    public async Task Doctor_judges_free_space_also_while_the_validator_is_down(long? free, CheckOutcome outcome)
    {
        _faults["w1"] = null;
        _world.Nodes["w1"].Space = free is null ? null : new Dictionary<string, (long, long)> { ["ledger"] = (1000, free.Value) };

        Assert.Equal(outcome, Check((await AskAsync("w1"))[0], "validator.disk").Outcome);
    }

    [Theory]
    [InlineData(3_300_000_000L, CheckOutcome.Pass)]
    [InlineData(2_000_000_000L, CheckOutcome.Warn)]
    [InlineData(27_000_000L, CheckOutcome.Fail)]
    [InlineData(null, CheckOutcome.Unknown)]
    public async Task Doctor_judges_whether_the_vote_account_can_pay_its_ticket(long? lamports, CheckOutcome outcome) =>
        Assert.Equal(outcome, Check((await AskAsync("w1"))[0] with { VoteAccountLamports = lamports }, "validator.balance").Outcome);

    private static SimulatedValidatorState Unstaked(string node) => s_staked with { Identity = SimulatedValidatorState.Key(node) };

    private static CheckLine Check(ValidatorReport report, string id) => ValidatorChecks.Evaluate(report).Single(line => line.Check == id);

    private async Task StartPodsAsync(string ready = "")
    {
        foreach (var set in await _world.ValidatorsAsync(Cancel))
        {
            var pod = await _world.ApplyAsync(new(set.PodId, set.Template.Json.AsObject()), Cancel);
            pod["status"] = JsonNode.Parse($$"""{"conditions":[{"type":"Ready","status":"{{set.Id.Name == ready}}"}]}""");
        }
    }

    private async Task DeployAsync(string voteAccount, params string[] arguments)
    {
        foreach (var node in _world.Desired.Spec.Workers)
        {
            var set = ValidatorManifest.Create(
                _world.Desired.Spec,
                node,
                new()
                {
                    Image = "agave",
                    Arguments = ["--vote-account", voteAccount, HolderScripts.Identity, "--ledger=/data/ledger", .. arguments],
                }
            )[^1];
            set.Content["metadata"]!["labels"]![ValidatorManifest.PairLabel] = "main";
            await _world.ApplyAsync(set, Cancel);
        }
    }

    private Task<IReadOnlyList<ValidatorReport>> AskAsync(params string[] names) =>
        ValidatorSurvey.AskAsync(ReadOnly, [.. _world.Desired.Spec.Nodes.Where(node => names.Contains(node.Name))], Cancel);
}
