using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Validators.Rpc;

/// <summary>The answers of a real Agave 4.2.1: what Slipway makes of them, and that the simulated validator gives their like.</summary>
public sealed class RecordedRpcTests : IDisposable
{
    private const string Identity = "FUG5h6hK4Z43xyvsrku4bs3cZB3nvKCaG3eZc49zjGvo";

    private readonly JsonNode _recorded = JsonNode.Parse(RecordedFiles.Read("agave/rpc.json"))!;

    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 1);

    /// <summary>The recorded case for each method; for getLeaderSchedule, by the slot that is asked for.</summary>
    private readonly Dictionary<string, string> _cases = new()
    {
        ["getIdentity"] = "identity",
        ["getHealth"] = "health-ok",
        ["getEpochInfo"] = "epoch-info",
        ["getMaxShredInsertSlot"] = "max-shred-insert-slot",
        ["getVoteAccounts"] = "vote-accounts",
        ["0"] = "leader-schedule",
        ["1024"] = "leader-schedule-next-epoch",
    };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task A_validator_that_votes_has_caught_up_and_tells_its_next_leader_slot()
    {
        var rpc = Play(slotMilliseconds: 250);

        var status = await rpc.AskStatusAsync(Cancel);
        var report = ValidatorSurvey.Report("w1", status, await rpc.FindOutlookAsync(Identity, true, Cancel));

        var next = Answer("leader-schedule")["result"]![Identity]!.AsArray().Select(slot => (long)slot!).First(slot => slot >= report.Slot);
        Assert.Equal(
            (ValidatorState.CaughtUp, Identity, true, 467 - 456, false),
            (report.State, report.Identity, report.Healthy, report.SlotsBehind, report.Delinquent)
        );
        Assert.Equal(next, report.NextLeaderSlot);
        Assert.Equal((next - report.Slot!.Value) * 0.25, report.SecondsToLeaderSlot!.Value, tolerance: 1);
    }

    [Theory]
    [InlineData("health-behind", 139L)]
    [InlineData("health-starting", null)]
    public async Task One_that_is_not_healthy_is_behind_and_nothing_is_said_of_its_votes(string health, long? slots)
    {
        _cases["getHealth"] = health;

        var status = await Play(250).AskStatusAsync(Cancel);

        Assert.Equal(
            (ValidatorState.Behind, false, slots, null),
            (status.State, status.IsHealthy, status.SlotsBehind, status.IsDelinquent)
        );
    }

    [Theory]
    [InlineData(int.MaxValue, 467, "is stalled at slot 456")]
    [InlineData(250, 0, "is starting: it has received no shreds yet")]
    public async Task One_that_is_cut_off_or_has_just_started_has_not_caught_up(int milliseconds, long received, string reason)
    {
        var status = await Play(milliseconds, received: _ => received).AskStatusAsync(Cancel);

        Assert.Equal((ValidatorState.Behind, reason, null, null), (status.State, status.Reason, status.SlotsBehind, status.IsDelinquent));
    }

    /// <summary>Its votes are current, as they are under Alpenglow, and getHealth says "ok".</summary>
    [Theory]
    [InlineData(16, ValidatorState.CaughtUp)]
    [InlineData(17, ValidatorState.Behind)]
    [InlineData(113, ValidatorState.Behind)]
    [InlineData(500, ValidatorState.Behind)]
    public async Task One_with_a_current_vote_has_caught_up_only_when_it_has_replayed_what_it_received(long behind, ValidatorState state)
    {
        var rpc = Play(250, received: slot => slot + behind);

        var status = await rpc.AskStatusAsync(Cancel);

        Assert.Equal((state, behind, false), (status.State, status.SlotsBehind, status.IsDelinquent));
    }

    /// <summary>For ten seconds it gets only repaired shreds, and replays each at once.</summary>
    [Fact]
    public async Task One_without_any_witness_is_watched_until_the_newest_shreds_arrive()
    {
        var status = await Play(250, received: slot => slot < 456 + 40 ? slot : slot + 100).AskStatusAsync(Cancel);

        Assert.Equal("is 100 slots behind", status.Reason);
    }

    [Fact]
    public async Task A_shred_that_came_far_too_early_leaves_the_lag_unknown()
    {
        var status = await Play(250, received: _ => 200_000).AskStatusAsync(Cancel);

        Assert.Equal((ValidatorStatus.Healthy.Reason, null), (status.Reason, status.SlotsBehind));
    }

    [Fact]
    public void Skipped_slots_are_leader_slots_without_a_block()
    {
        var answer = Answer("block-production").ToJsonString();

        Assert.Equal(new BlockProduction(68, 1), ValidatorAnswers.Production(answer, "9mANjDHg6V3sQ1zxhp1JTeRseKnnHF1tBJM4TdBsqkB4"));
        Assert.Equal(new BlockProduction(0, 0), ValidatorAnswers.Production(answer, "B64XAu5zX6mTtUYC3rWtGXipeydXhaoiNqmKjDLvbLhR"));
        Assert.Null(ValidatorAnswers.Production(Answer("health-behind").ToJsonString(), Identity));
    }

    /// <summary>At the true 250 ms, it is leader in about 2 minutes.</summary>
    [Theory]
    [InlineData(0, 9)]
    [InlineData(11, 20)]
    [InlineData(1, 19)]
    public async Task A_stall_while_the_slot_time_is_measured_does_not_move_the_leader_slots_away(int from, int to)
    {
        _cases["0"] = "leader-schedule-never-leader";
        var rpc = Play(250, seconds => seconds - Math.Clamp(seconds - from, 0, to - from));

        var obstacle = await rpc.FindObstacleAsync(new() { MinIdleTime = TimeSpan.FromMinutes(4) }, Cancel);

        Assert.StartsWith("it is leader in", obstacle?.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_delinquent_validator_is_found_with_its_lag()
    {
        var answer = Answer("vote-accounts-one-delinquent");
        var delinquent = (string)answer["result"]!["delinquent"]![0]!["nodePubkey"]!;

        Assert.Equal(new VoteRecord(128, true), ValidatorAnswers.Votes(answer.ToJsonString(), delinquent));
        Assert.Equal(new VoteRecord(0, false), ValidatorAnswers.Votes(answer.ToJsonString(), Identity));
    }

    /// <summary>568 slots are left of the epoch, of which some pass while the slot time is measured.</summary>
    [Theory]
    [InlineData(400, "leader-schedule-unknown-epoch", null)]
    [InlineData(250, "leader-schedule-unknown-epoch", "the epoch ends in 2 min, and the next leader schedule is not known")]
    [InlineData(250, "leader-schedule-next-epoch", "it is leader in 2.1 min")]
    [InlineData(250, "leader-schedule-never-leader", null)]
    [InlineData(int.MaxValue, "leader-schedule-next-epoch", "its slot stays at 456, so the time until it is leader is unknown")]
    public async Task Three_idle_minutes_are_counted_in_measured_slots_and_into_the_next_epoch(
        int milliseconds,
        string next,
        string? reason
    )
    {
        (_cases["0"], _cases["1024"]) = ("leader-schedule-never-leader", next);

        var obstacle = await Play(milliseconds).FindObstacleAsync(new() { MinIdleTime = TimeSpan.FromMinutes(3) }, Cancel);

        Assert.Equal(reason, obstacle?.Reason);
    }

    [Theory]
    [InlineData("identity", null)]
    [InlineData("health-ok", null)]
    [InlineData("health-behind", null)]
    [InlineData("epoch-info", null)]
    [InlineData("max-shred-insert-slot", null)]
    [InlineData("vote-accounts-one-delinquent", null)]
    [InlineData("block-production", null)]
    [InlineData("leader-schedule", 7)]
    [InlineData("leader-schedule-never-leader", 8)]
    [InlineData("leader-schedule-unknown-epoch", 9)]
    public async Task The_simulated_validator_answers_with_the_same_fields(string name, int? epoch)
    {
        var boots = 0;
        var validators = new SimulatedValidators(_world.Time, (fault, _) => fault == Misconfiguration.ValidatorLeads, _ => boots);
        var request = _recorded[name]!["request"]!;
        var parameters = epoch is null ? request["params"]!.ToJsonString() : $"[{epoch * 432_000}]";
        var command = RpcQuestion.Command(8899, 10, new RpcQuestion((string)request["method"]!, parameters));
        validators.Run("w1", command);
        boots = name == "health-behind" ? 1 : 0;
        validators.Run("w1", command);
        await Task.Delay(TimeSpan.FromMinutes(1), _world.Time, Cancel);

        var answer = JsonNode.Parse(ValidatorAnswers.Body(validators.Run("w1", command)!.Output)!);

        Assert.Equal(Shape(Answer(name)), Shape(answer));

        // A long key is an identity.
        static string Shape(JsonNode? node) =>
            node switch
            {
                JsonObject map => "{"
                    + string.Join(
                        ',',
                        map.Select(field => $"{(field.Key.Length > 40 ? "KEY" : field.Key)}:{Shape(field.Value)}").Distinct()
                    )
                    + "}",
                JsonArray list => $"[{string.Join('|', list.Select(Shape).Distinct())}]",
                _ => $"{node?.GetValueKind() ?? JsonValueKind.Null}",
            };
    }

    private JsonNode Answer(string name) => _recorded[name]!["answer"]!.DeepClone();

    /// <summary>Plays the recordings, with a slot that moves on from the recorded one.</summary>
    /// <param name="running">For how many of so many seconds the validator has run, and not stalled.</param>
    /// <param name="received">The newest slot of which it has a shred, by its own slot.</param>
    private ValidatorRpc Play(int slotMilliseconds, Func<double, double>? running = null, Func<long, long>? received = null)
    {
        var started = _world.Time.GetTimestamp();
        _world.OnExec = (_, words) =>
        {
            var request = JsonNode.Parse(words[^2])!;
            var method = (string)request["method"]!;
            if (method == "getAccountInfo")
            {
                return new(0, "HTTP/1.0 200 OK\r\n\r\n" + """{"error":{"code":-32601}}""");
            }

            var answer = Answer(_cases[method == "getLeaderSchedule" ? $"{request["params"]![0]}" : method]);
            var seconds = _world.Time.GetElapsedTime(started).TotalSeconds;
            var slot =
                (long)Answer("epoch-info")["result"]!["slotIndex"]!
                + (long)((running?.Invoke(seconds) ?? seconds) * 1000 / slotMilliseconds);
            if (method == "getEpochInfo")
            {
                (answer["result"]!["slotIndex"], answer["result"]!["absoluteSlot"]) = (slot, slot);
            }
            else if (method == "getMaxShredInsertSlot")
            {
                answer["result"] = received?.Invoke(slot) ?? (long)answer["result"]! + slot - 456;
            }

            return new(0, $"HTTP/1.0 200 OK\r\n\r\n{answer.ToJsonString()}");
        };
        var agent = new AgentQueries(_world, new ClusterPod("kube-system", "cilium-w1", "w1", "", true), null);
        return new ValidatorRpc(new ClientShell(_world, null, _ => Task.FromResult(agent)), _world.Desired.Spec.Policies, _world.Time);
    }
}
