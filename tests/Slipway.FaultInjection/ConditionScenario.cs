using System.Text.RegularExpressions;
using Slipway.Core.Observing;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>One node of a healthy cluster gets into one condition, and the operator asks one command what to do.</summary>
/// <param name="Victim">A control plane, the holder of the staked identity, or a worker without a validator.</param>
internal sealed record Scene(string Victim, NodeState State, string Adviser)
{
    public static Scene OnDayZero { get; } = new("control plane on day 0", NodeState.Dead, "up");

    public static Scene BesideColleague { get; } = new("worker", NodeState.Wiped, "a reprovision beside a colleague's");

    public static IEnumerable<Scene> All => [.. InRunningCluster, OnDayZero, BesideColleague];

    private static IEnumerable<Scene> InRunningCluster =>
        from victim in (string[])["worker", "control plane", "holder"]
        from state in (NodeState[])[NodeState.Running, NodeState.Wiped, NodeState.Moved, NodeState.Dead, NodeState.Stranger]
        from adviser in (string[])["status", "up", "reprovision"]
        select new Scene(victim, state, adviser);

    public override string ToString() => $"{Victim}, {State}, {Adviser}";
}

/// <summary>
/// Plays a <see cref="Scene"/> beside the daemon. The node must be called what it is, hold up no other work and cost no waiting. Then the
/// operator runs the printed commands to the letter, and the cluster has to match its spec, with a holder that votes.
/// </summary>
internal sealed partial class ConditionScenario
{
    private const int MostCommands = 4;

    private static readonly TimeSpan s_prompt = TimeSpan.FromMinutes(1);

    private static readonly Dictionary<NodeState, string> s_words = new()
    {
        [NodeState.Wiped] = "was wiped",
        [NodeState.Moved] = "runs at 192.0.2.200",
        [NodeState.Dead] = "is down",
        [NodeState.Stranger] = "another machine responds",
    };

    private readonly Scene _scene;
    private readonly Workstation _workstation;
    private readonly Site _site = new(seed: 1);
    private readonly ScenarioLog _story;
    private readonly InvariantChecker _checker;
    private readonly PairPods _pods;
    private readonly Daemon _daemon;

    private EditableSpec _spec = new([]) { Client = 0, Policy = "repair" };
    private string _name = "";

    /// <summary>The machine that is to be the node in the end.</summary>
    private Machine _machine = null!;

    public ConditionScenario(Scene scene, Workstation workstation)
    {
        (_scene, _workstation, _story) = (scene, workstation, new ScenarioLog(_site.Clock));
        _checker = new InvariantChecker(_site, _story);
        _site.Pair = _pods = new PairPods(_site, _story, new PairChecker(_story));
        _daemon = new Daemon(workstation, _site, _checker.ForDaemon(), _story);
    }

    private KubernetesData Data => _site.Serving!.Data;

    private Entry Entry => _spec.Nodes.Find(node => node.Name == _name)!;

    public async Task<ScenarioLog> PlayAsync()
    {
        await SetUpAsync();
        if (_scene != Scene.OnDayZero)
        {
            var config = _machine.Saved!;
            Strike();
            await PassAsync(minutes: 2);
            await ExpectRepairAsync("beside the node");
            var advice = _scene switch
            {
                _ when _scene == Scene.BesideColleague => ReprovisionTooLateAsync(config),
                { Adviser: "up" } => ChangeOthersAsync(),
                _ => AskAsync(),
            };
            await FollowAsync(await advice);
        }

        await PassAsync(minutes: 10);
        Expect((await RunAsync("plan", "--detailed-exitcode")).ExitCode == 0, "the cluster does not match its spec in the end");
        Expect(_site.Behind(_name) == _machine, $"{_machine} is not {_name} in the end");
        Expect(_pods.Voter is not null, "nobody votes in the end");
        Expect(Data.Nodes.Values.All(node => !node.IsCordoned), "a node stays cordoned");
        await ExpectRepairAsync("in the end");
        await _daemon.KillAsync();
        return _story;
    }

    /// <summary>With the fingerprints of day 0 in the spec, as 'init' writes it.</summary>
    private async Task SetUpAsync()
    {
        _workstation.Clear();
        var nodes =
            from name in (string[])["cp1", "cp2", "cp3", "w1", "w2", "w3"]
            let machine = _site.AddMachine(_spec.Talos)
            select Entry.For(name, machine, identifies: true) with
            {
                Fingerprint = machine.Fingerprint,
            };
        _spec = _spec with { Nodes = [.. nodes] };
        await (_scene == Scene.OnDayZero ? LoseControlPlaneInInstallAsync() : RunAsync("up"));
        _site.Serving!.Data = Data with { Objects = Data.Objects.Add(PairScenario.Secret) };
        await PassAsync(minutes: 1);
        Expect((await RunAsync("up")).ExitCode == 0, "day 0 failed");
        _daemon.Start();
        await PassAsync(minutes: 5);
        _name = _scene.Victim switch
        {
            "worker" => "w3",
            "holder" => _pods.Holders.Single().Active!.Hostname,
            _ => "cp2",
        };
        _machine = _site.Behind(_name)!;
    }

    private async Task LoseControlPlaneInInstallAsync()
    {
        (_name, _machine) = ("cp2", _site.Machines[1]);
        _site.Clock.After(TimeSpan.FromSeconds(10), Strike);
        var outcome = await RunAsync("up");
        Expect(outcome.ExitCode != 0 && _site.Serving is null, "day 0 goes on without a control plane");
        await RunHintAsync(outcome);
    }

    private void Strike()
    {
        _story.Step($"{_machine} is {_scene.State}");
        _checker.Excuse(_machine);
        switch (_scene.State)
        {
            case NodeState.Wiped:
                _machine.Reset(wholeDisk: false);
                break;
            case NodeState.Moved:
                _machine.Address = "192.0.2.200";
                break;
            case NodeState.Dead or NodeState.Stranger:
                _machine.SwitchOff();
                _machine = _site.AddMachine(_spec.Talos, _scene.State == NodeState.Stranger ? _machine.Address : null);
                _pods.Identities.ReplaceDisk(_name, PairPods.VoteAccount);
                break;
        }

        _site.Settle();
    }

    private async Task<Outcome> AskAsync()
    {
        var began = _site.Clock.Elapsed;
        var outcome = await (_scene.Adviser == "status" ? RunAsync("status", "--detailed-exitcode") : RunAsync("reprovision", _name));
        var needsConsole = _scene is { State: NodeState.Running, Victim: "control plane", Adviser: "reprovision" };
        if (_scene.Adviser == "status" || outcome.ExitCode != 0)
        {
            Expect(outcome.Effects == 0 || needsConsole, "it refuses after a change");
            ExpectNamed(outcome, began);
        }

        var mayFail = _scene.State != NodeState.Running || needsConsole;
        Expect(outcome.ExitCode == 0 || mayFail, "it fails on a running node");
        return outcome;
    }

    /// <summary>A colleague installs the machine while the plan is read, and the operator approves every further plan.</summary>
    private async Task<Outcome> ReprovisionTooLateAsync(Config config)
    {
        var late = await RunAsync(new Call(_spec, ["reprovision", _name]) { Meanwhile = () => _machine.TakeFirstConfig(config) });
        Expect(late is { ExitCode: 7, Effects: 0 }, "an install turns into a wipe");
        return await RunAsync("up");
    }

    /// <summary>Only a stranger stops the whole run, because the spec may be wrong.</summary>
    private async Task<Outcome> ChangeOthersAsync()
    {
        var began = _site.Clock.Elapsed;
        _spec = _spec with { OfWorkers = 1 };
        var outcome = await RunAsync("up");
        ExpectNamed(outcome, began);
        var others = _site.Machines.Where(machine => machine != _machine && machine is { Runs: true, Active.IsControlPlane: false });
        var wanted = _scene.State == NodeState.Stranger ? 0 : 1;
        Expect(others.All(machine => machine.Active!.ReadSysctl("vm.swappiness") == wanted), "the other workers have the wrong setting");
        Expect(outcome.ExitCode == 0 == (_scene.State == NodeState.Running), "the exit code hides the node's condition");
        if (_scene.State != NodeState.Stranger)
        {
            await ExpectRepairAsync("after an 'up' that skipped the node");
        }

        return outcome;
    }

    private void ExpectNamed(Outcome outcome, TimeSpan began)
    {
        if (s_words.TryGetValue(_scene.State, out var words))
        {
            Expect(_site.Clock.Elapsed - began < s_prompt, "the command waits for the node");
            // A wiped control plane is refused for its fingerprint.
            Expect(
                outcome.Output.Contains(words, StringComparison.Ordinal) || _scene is { State: NodeState.Wiped, Adviser: "reprovision" },
                $"nothing says '{words}'"
            );
        }
    }

    /// <summary>After each command that succeeds, the operator asks 'status' for the next.</summary>
    private async Task FollowAsync(Outcome outcome)
    {
        for (var commands = 0; _story.Faults.Count == 0; commands++)
        {
            if (outcome.ExitCode == 0)
            {
                await PassAsync(minutes: 5);
                outcome = await RunAsync("status", "--detailed-exitcode");
            }

            if (outcome.ExitCode == 0)
            {
                return;
            }

            Expect(commands < MostCommands, "invariant 7: the hints do not end");
            outcome = await RunHintAsync(outcome);
        }
    }

    /// <summary>Runs the first command that would change something, from the error if there is one.</summary>
    private async Task<Outcome> RunHintAsync(Outcome advice)
    {
        var error = advice.Output.LastIndexOf("error: ", StringComparison.Ordinal);
        var plannedStop = advice.Output.LastIndexOf("\nnext: ", StringComparison.Ordinal);
        var hint = Command().Match(advice.Output, Math.Max(0, Math.Max(error, plannedStop)));
        Expect(hint.Success, "invariant 7: no command is named");
        var line = hint.Groups[1].Value.Replace("ADDRESS", _machine.Address, StringComparison.Ordinal);
        var words = line.Replace("FINGERPRINT", _machine.Fingerprint, StringComparison.Ordinal).Split(' ');
        if (words is ["node", "replace", ..] && Entry.Ledger is not null)
        {
            // Data disks are the operator's to name.
            _spec = _spec with { Nodes = _spec.Nodes.Replace(Entry, Entry with { Ledger = _machine.Disks[1].Serial }) };
        }

        var outcome = await RunAsync(words);
        Expect(outcome.ExitCode == 0, $"the printed command fails: slipway {line}");
        return outcome;
    }

    private async Task ExpectRepairAsync(string when)
    {
        await PassAsync(minutes: 1);
        var policy = Data.Objects.Find(manifest => manifest.Id.IsPolicy)!;
        _story.Step($"somebody deletes {policy.Id}");
        _site.Serving!.Data = Data with { Objects = Data.Objects.Remove(policy) };
        await PassAsync(minutes: 4);
        Expect(Data.Objects.Exists(manifest => manifest.Id == policy.Id), $"the daemon does not repair {when}: {_daemon.State.Blocked}");
    }

    private Task<Outcome> RunAsync(params string[] words) => RunAsync(new Call(_spec, words));

    /// <summary>The daemon reads the operator's file.</summary>
    private async Task<Outcome> RunAsync(Call call)
    {
        _story.Step($"slipway {string.Join(' ', call.Words)}");
        _checker.Begin(_spec.Nodes.Select(node => node.Name == _name ? node with { Install = _machine.Disks[0].Serial } : node));
        var outcome = await _workstation.RunAsync(call, _site, _checker, _story);
        _story.Detail($"exit {outcome.ExitCode}");
        _daemon.Save(_spec = outcome.Spec);
        _site.Settle();
        return outcome;
    }

    private async Task PassAsync(int minutes)
    {
        await _site.Clock.PassAsync(TimeSpan.FromMinutes(minutes));
        _site.Settle();
    }

    private void Expect(bool holds, string fault)
    {
        if (!holds)
        {
            _story.Fault(fault);
        }
    }

    [GeneratedRegex("'slipway ((?:reprovision|node replace|validator switch|up)\\b[^']*)'")]
    private static partial Regex Command();
}
