using System.Text.Json.Nodes;
using Slipway.Cli.Failures;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Validators;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>Plays one seed with a staked validator and its spare. A switch or an 'up' that ends well must leave a holder.</summary>
internal sealed partial class PairScenario
{
    private const int Moves = 5;

    public static readonly Manifest Secret = new(
        new("v1", "Secret", "validators", "main-keys"),
        new() { ["data"] = new JsonObject { ["identity.json"] = Convert.ToBase64String("[]"u8) } }
    );

    private readonly Random _random;
    private readonly Workstation _workstation;
    private readonly Site _site;
    private readonly ScenarioLog _story;
    private readonly InvariantChecker _checker;
    private readonly PairChecker _invariants;
    private readonly PairPods _pods;

    private EditableSpec _spec = new([]) { Client = 0 };
    private Machine? _targetOfKilledSwitch;

    public PairScenario(int seed, Workstation workstation)
    {
        _site = new(seed);
        (_random, _workstation, _story) = (new Random(seed), workstation, new ScenarioLog(_site.Clock));
        _checker = new InvariantChecker(_site, _story);
        _invariants = new PairChecker(_story);
        _site.Pair = _pods = new PairPods(_site, _story, _invariants);
    }

    public static IReadOnlyList<string> Operations { get; } =
    [
        "pair: switch",
        "pair: switch after a kill",
        "pair: switch --switched-off",
        "pair: switch from a holder that has crashed",
        "pair: switch from a holder that starts",
        "pair: switch from a holder that hangs",
        "pair: switch from a holder that crashes for good",
        "pair: switch from a holder that stands",
        "pair: switch to a spare that is mute",
        "pair: switch to a spare that stalls",
        "pair: switch to a spare that takes late",
        "pair: switch while the API goes away",
        "pair: switch at the leader slots",
        "pair: up with a pod that does not fit",
        "pair: restart without the Secret",
        "pair: the hints lead back to voting",
        "pair: up with a new client",
        "pair: up with a new Talos and a new client",
        "pair: up after a deleted Node",
        "pair: up after a new ledger disk",
        "pair: rollback",
        "pair: etcd restore",
        "pair: up with a repair that changes after its approval",
    ];

    private List<Machine> Workers => _site.Machines[1..];

    private string Images =>
        string.Join(
            ' ',
            _site.Serving!.Data.Objects.Where(one => one.Id.Kind == "Pod").Select(pod => ValidatorSettings.FindImage(pod.Content)).Order()
        );

    private Machine? Off => Workers.Find(machine => machine.Power == Power.Off);

    public async Task<ScenarioLog> PlayAsync()
    {
        await SetUpAsync();
        await SnapshotAsync();
        for (var move = 0; move < Moves && _story.Faults.Count == 0; move++)
        {
            var (all, well) = (Off is null ? 1 : 0, IsWell ? 1 : 0);
            await _random.Draw<Func<Task>>(
                (8 * all, () => SwitchAsync("pair: switch")),
                (2 * all, () => UpgradeAsync("pair: up with a new client", _spec.TalosPatch)),
                (all, () => UpgradeAsync("pair: up with a new Talos and a new client", _spec.TalosPatch + 1)),
                (8 * well, RescueAsync),
                (6 * well, SwitchToTroubleAsync),
                (2 * well, LoseApiInTheGapAsync),
                (2 * well, HurryAsync),
                (3 * well, BlockSuccessorAsync),
                (3 * all, CrashAsync),
                (4 * all, DieAsync),
                (2 * all, DeleteNodeAsync),
                (2 * all, ReplaceDiskAsync),
                (1, SnapshotAsync),
                (Off is null ? 3 : 6, RestoreAsync),
                (Off is null ? 0 : 4, SwitchOnAsync)
            )();
            await PassAsync(_random.OneIn(3) ? 10 : 200);
        }

        if (_story.Faults.Count == 0)
        {
            await FollowHintsAsync();
        }

        if (_story.Faults.Count == 0 && _random.OneIn(4))
        {
            await ChangeRepairAfterApprovalAsync();
        }

        return _story;
    }

    private async Task SetUpAsync()
    {
        _workstation.Clear();
        _spec = _spec with
        {
            Nodes = [.. ((string[])["cp1", "w1", "w2"]).Select(name => Entry.For(name, _site.AddMachine(_spec.Talos), true))],
        };
        var trusted = _spec.Nodes.Zip(_site.Machines, (node, machine) => $"{node.Name}={machine.Fingerprint}");
        var blank = await ExecuteAsync(["up", .. trusted.SelectMany(pair => new[] { "--trust-fingerprint", pair })]);
        if (blank.ExitCode != 0)
        {
            _story.Fault("day 0 failed");
            return;
        }

        await ApproachLeaderSlotsAsync(_random.Next(Chain.LeaderEvery));
        Change(data => data with { Objects = data.Objects.Add(Secret) });
        await RunAsync("up", ["up"], mayFail: false);
    }

    private async Task SwitchAsync(string operation, params string[] flags)
    {
        var (from, killedAt) = (_pods.Holders.FirstOrDefault(), _random.OneIn(2) ? _random.Next(1, 11) : (int?)null);
        string[] words = ["validator", "switch", .. flags];

        // The same command finishes a switch that was killed, which may have moved the identity already.
        var (wasMovedAlready, target) = (from == _targetOfKilledSwitch, Workers.Find(machine => machine != from));
        var outcome = await RunAsync(operation, words, killedAt);
        if (outcome.WasKilled)
        {
            var wasFinished = !_random.OneIn(3);
            if (_random.OneIn(4) && Off is null)
            {
                Crash(_random.Pick(Workers));
            }

            await PassAsync(_random.Next(0, 30));
            // The operator finishes it, goes back, or does not notice.
            outcome = await (
                wasFinished ? RunAsync("pair: switch after a kill", words, mayFail: false)
                : _random.OneIn(2) && from is not null ? RunAsync("undo", [.. words, "--to", from.Active!.Hostname], mayFail: false)
                : Task.FromResult(outcome)
            );
            from = wasFinished ? from : null;
        }

        _targetOfKilledSwitch = outcome.WasKilled ? target : null;
        if (outcome is { ExitCode: 0, WasKilled: false } && !wasMovedAlready && from is not null && _pods.Holders.Contains(from))
        {
            _story.Fault($"the switch ends well, and {from} is still the holder");
        }
    }

    private async Task UpgradeAsync(string operation, int talos)
    {
        var before = Images;
        _spec = _spec with { Client = _spec.Client + 1, TalosPatch = talos };
        var outcome = await RunAsync(operation, ["up"], _random.OneIn(3) ? _random.Next(1, 30) : null, mayFail: false);
        if (outcome.WasKilled)
        {
            await RunAsync(operation, ["up"], mayFail: false);
        }
        else if (
            _story.Faults.Count == 0
            && _random.OneIn(2)
            && (await RunAsync("pair: rollback", ["rollback"], mayFail: false)).ExitCode == 0
            && Images != before
        )
        {
            _story.Fault($"the rollback ends well, and the pods run {Images}");
        }
    }

    private async Task CrashAsync()
    {
        var machine = _random.Pick([.. Workers, .. _pods.Holders]);
        var wasHolder = _pods.Holders.Contains(machine);
        Crash(machine);
        if (wasHolder && !_random.OneIn(3))
        {
            await RunAsync("pair: switch from a holder that has crashed", ["validator", "switch"]);
        }
    }

    private async Task DieAsync()
    {
        var machine = _pods.Holders.FirstOrDefault() ?? Workers[0];
        SwitchOff(machine);
        if ((await ExecuteAsync(["validator", "switch"])).ExitCode == 0)
        {
            _story.Fault("a dead holder is replaced without --switched-off");
        }

        await SwitchAsync("pair: switch --switched-off", "--switched-off");
    }

    private Task SwitchOnAsync()
    {
        var machine = Off!;
        Strike(machine, "is switched on", machine.Reboot);
        return PassAsync(120);
    }

    private async Task DeleteNodeAsync()
    {
        var machine = _random.Pick(Workers);
        Strike(machine, "loses its Node", () => Change(data => data with { Nodes = data.Nodes.Remove(machine.Active!.Hostname) }));
        await RunAsync("pair: up after a deleted Node", ["up"], leavesHolder: false);
    }

    private async Task ReplaceDiskAsync()
    {
        var machine = _random.Pick(Workers);
        var node = machine.Active!.Hostname;
        Strike(machine, "gets a new ledger disk", machine.Reboot);
        _pods.Identities.ReplaceDisk(node, PairPods.VoteAccount);
        await PassAsync(60);
        await RunAsync("pair: up after a new ledger disk", ["up"], mayFail: false);
    }

    private async Task SnapshotAsync() => await ExecuteAsync(["etcd", "snapshot", "etcd.db", "--force"]);

    private async Task RestoreAsync()
    {
        if (Off is not null && _random.OneIn(2))
        {
            Strike(_site.Machines[0], "loses etcd", _site.Machines[0].WipeData);
            await SwitchOnAsync();
        }

        string[] Words() => ["etcd", "restore", "etcd.db", .. Off is { } off ? ["--dead", off.Saved!.Hostname] : (string[])[]];
        var outcome = await RunAsync("pair: etcd restore", Words(), leavesHolder: false);
        var advised = outcome.Results.OfType<FailureReport>().SingleOrDefault()?.Step?.Manual;
        if (Workers.Find(machine => advised == new ManualStep.Retry($"--dead {machine.Saved!.Hostname}")) is { } former)
        {
            Strike(former, "is switched off, as the hint says", former.SwitchOff);
            await RunAsync("pair: etcd restore", Words(), mayFail: false, leavesHolder: false);
        }
    }

    /// <summary>The plan puts a lost term back. Before the operator answers, a higher term revokes the holder's record instead.</summary>
    private async Task ChangeRepairAfterApprovalAsync()
    {
        await PassAsync(300);
        if (!IsWell)
        {
            return;
        }

        _story.Step("somebody deletes the term, and writes a higher one while 'slipway up' shows its plan");
        var higher = ValidatorObjects.Term(
            "main",
            "validators",
            HolderRecord.TryTerm($"{Term!.Content["data"]![HolderScripts.TermKey]}")!.Value + 1
        );
        Term = null;
        _checker.Begin(_spec.Nodes);
        var call = new Call(_spec, ["up"]) { Meanwhile = () => Term = higher };
        if ((await _workstation.RunAsync(call, _site, _checker, _story)).ExitCode == 0)
        {
            _story.Successes.Add("pair: up with a repair that changes after its approval");
        }
    }

    private void Crash(Machine machine) => Strike(machine, "restarts its validator's container", () => machine.ValidatorStarted = null);

    private void Strike(Machine machine, string what, Action strike)
    {
        _story.Step($"{machine} {what}");
        _site.Settle();
        _checker.Excuse(machine);
        strike();
        _site.Settle();
    }

    private void Change(Func<KubernetesData, KubernetesData> change)
    {
        _site.Serving!.Data = change(_site.Serving.Data);
        _site.Settle();
    }

    private async Task PassAsync(double seconds)
    {
        await _site.Clock.PassAsync(TimeSpan.FromSeconds(seconds));
        _site.Settle();
    }

    private async Task<Outcome> RunAsync(
        string operation,
        string[] words,
        int? killedAt = null,
        bool mayFail = true,
        bool leavesHolder = true
    )
    {
        var outcome = await ExecuteAsync(words, killedAt);
        if (outcome is { WasKilled: false, ExitCode: 0 })
        {
            _story.Successes.Add(operation);
            if (leavesHolder && !_pods.Holders.Any())
            {
                _story.Fault("the command ends well, and the identity has no holder");
            }
        }
        else if (!outcome.WasKilled && !mayFail)
        {
            _story.Fault("the command fails, although nothing is in its way");
        }

        return outcome;
    }

    private async Task<Outcome> ExecuteAsync(string[] words, int? killedAt = null)
    {
        _story.Step($"slipway {string.Join(' ', words.TakeWhile(word => word != "--trust-fingerprint"))}");
        _checker.Begin(_spec.Nodes);
        var outcome = await _workstation.RunAsync(new Call(_spec, words) { KilledAt = killedAt }, _site, _checker, _story);
        _site.Settle();
        var error = outcome.Output.Split('\n').LastOrDefault(line => line.Contains("error: ", StringComparison.Ordinal));
        _story.Detail(outcome.WasKilled ? $"killed at line {killedAt} of its journal" : $"exit {outcome.ExitCode} {error}".TrimEnd());
        return outcome;
    }
}
