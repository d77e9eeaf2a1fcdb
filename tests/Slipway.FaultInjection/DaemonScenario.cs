using System.Text.RegularExpressions;
using Slipway.FaultInjection.Recovery;
using Slipway.FaultInjection.Simulation;
using Slipway.MachineConfig;

namespace Slipway.FaultInjection;

/// <summary>
/// One seed with the daemon: somebody edits the cluster by hand, specs reach the daemon or only the operator, commands run beside its
/// repairs, and machines and the daemon die at any moment. Then the faults end, and the daemon has to bring the cluster to its spec.
/// </summary>
internal sealed partial class DaemonScenario
{
    private const int Moves = 5;

    private readonly Random _random;
    private readonly Workstation _workstation;
    private readonly Site _site;
    private readonly ScenarioLog _story;
    private readonly InvariantChecker _operators;
    private readonly InvariantChecker _daemons;
    private readonly Daemon _daemon;

    /// <summary>The operator's.</summary>
    private EditableSpec _spec;

    /// <summary>The spec of the operator's last 'up' or 'node remove' that changed something or succeeded.</summary>
    private string? _applied;

    /// <summary>The fault that adds addresses; null in most seeds. The moves do not depend on its random numbers.</summary>
    private readonly MachineFaults? _newAddresses;

    private bool _canUndo;
    private int _edits;

    public DaemonScenario(int seed, Workstation workstation)
    {
        _site = new(seed);
        (_random, _workstation, _story) = (new Random(seed), workstation, new ScenarioLog(_site.Clock));
        _operators = new InvariantChecker(_site, _story);
        _daemons = _operators.ForDaemon();
        _newAddresses = seed % 3 == 0 ? new(_site, _operators, _story, new Random(seed + 1)) : null;
        string[] names = _random.OneIn(4) ? ["cp1", "w2", "w3"] : ["cp1", "w2", "w3", "cp4", "cp5"];
        _spec = new EditableSpec([.. names.Select(name => Entry.For(name, _site.AddMachine("v1.13.0"), identifies: true))])
        {
            Policy = _random.OneIn(3) ? "repair" : "manage",
            HasWindow = _random.OneIn(3),
            Watches = 500_000,
        }.WithFirstNodeAsEndpoint();
        _daemon = new Daemon(workstation, _site, _daemons, _story);
        _daemon.Save(_spec);
        _delivered.Add(_spec);
    }

    /// <inheritdoc cref="Scenario.Operations"/>
    public static IReadOnlyList<string> Operations { get; } =
    ["daemon: repair", "daemon: upgrade", "daemon: whole spec", "daemon: gave way", "daemon: kept out", "daemon: converged"];

    private List<Machine> Machines => [.. _spec.Nodes.Select(node => _site.Owning(node.Install)!)];

    public async Task<ScenarioLog> PlayAsync()
    {
        _workstation.Clear();
        _story.Step($"policy {_spec.Policy}{(_spec.HasWindow ? $", window from {EditableSpec.WindowOpens}" : "")}");
        if (!await UpAsync())
        {
            _story.Fault("day 0 failed");
        }

        var disasters = new Disasters(_workstation, _site, _operators, _story, _random);
        await disasters.BackUpAsync(_spec);
        await PassAsync(2);
        _daemon.Start();
        await PassAsync(1);
        _newAddresses?.AddAddresses();
        for (var move = 0; move < Moves && _story.Faults.Count == 0; move++)
        {
            await Draw()();
            // Mostly the next move falls into the run that this one causes.
            await WaitAsync(() => _daemon.State.Running is not null, minutes: 4);
            await PassAsync(_random.OneIn(3) ? 8 : 2 * _random.NextDouble());
            if (_daemons.Bans.Count > 0 && _daemon.State.Held.Count > 0)
            {
                _story.Successes.Add("daemon: kept out");
            }
        }

        await (_story.Faults.Count == 0 ? ConvergeAsync() : Task.CompletedTask);
        await _daemon.KillAsync();
        await disasters.StrikeAndRecoverAsync(_spec);
        return _story;
    }

    private Func<Task> Draw()
    {
        var busy = _daemon.State.Running is null ? 1 : 4;
        return _random.Draw<Func<Task>>(
            (5, AtOnce(EditSysctl)),
            (2, AtOnce(DeletePolicy)),
            (8, AtOnce(() => Deliver(_spec = Change()))),
            (3, AtOnce(() => Deliver(_spec = ChangeTwice()))),
            (_daemon.State.Held.Count > 0 ? 8 : 1, HalfSaveAsync),
            (3, AtOnce(DeliverOlder)),
            (3, ApplyNewerAsync),
            (_daemons.Bans.Contains("a newer spec") ? 4 : 0, AtOnce(() => Deliver(_spec))),
            (_canUndo ? 6 : 0, RollBackAsync),
            (busy, () => RunAsync("reboot", _random.Pick(_spec.Nodes).Name)),
            (_spec.Nodes.Count(node => !node.IsControlPlane) > 1 ? 1 : 0, RemoveAsync),
            (_daemons.Bans.Contains("a pause") ? 0 : 2 * busy, PauseAsync),
            (_daemons.Bans.Contains("a pause") ? 4 : 0, () => ResumeAsync()),
            (busy, RestartAsync),
            (2, AtOnce(() => Strike("is switched off", Machines, machine => machine.SwitchOff()))),
            (1, AtOnce(() => Strike("is wiped", Machines.FindAll(IsWorker), machine => machine.Reset(wholeDisk: false))))
        );
    }

    private EditableSpec Change() =>
        _random.Draw(
            (2, _spec with { OfWorkers = _spec.OfWorkers + 1 }),
            (1, _spec with { OfControlPlanes = _spec.OfControlPlanes + 1 }),
            (2, _spec with { AtBoot = _spec.AtBoot + 1 }),
            (2, _spec with { TalosPatch = _spec.TalosPatch + 1 }),
            (1, _spec with { KubernetesPatch = _spec.KubernetesPatch + 1 })
        );

    private void Deliver(EditableSpec spec)
    {
        _story.Step($"the daemon gets the spec {spec.Describe()}");
        _daemon.Save(spec);
        _delivered.Add(spec);
        EndBanIfDelivered();
    }

    private void EndBanIfDelivered()
    {
        if (_daemon.Spec.Describe() == _applied)
        {
            _daemons.Bans.Remove("a newer spec");
        }
    }

    private async Task ApplyNewerAsync()
    {
        _spec = Change();
        _story.Step($"only the operator has the spec {_spec.Describe()}");
        if (await UpAsync())
        {
            _daemons.Bans.Add("a newer spec");
        }
    }

    private async Task RollBackAsync()
    {
        if (await RunAsync("rollback") is { ExitCode: 0, Effects: > 0 })
        {
            _daemons.Bans.Add("a rollback");
        }
    }

    private async Task RemoveAsync()
    {
        if (await RunAsync("node", "remove", _spec.Nodes.FindLast(node => !node.IsControlPlane)!.Name) is { ExitCode: 0, Effects: > 0 })
        {
            _daemons.Bans.Add("a newer spec");
        }
    }

    private async Task PauseAsync()
    {
        if ((await RunAsync("pause")).ExitCode == 0)
        {
            _daemons.Bans.Add("a pause");
        }
    }

    private async Task ResumeAsync(params string[] flags)
    {
        // Before the command: the daemon may see its write before it ends.
        var lifted = _daemons.Bans.Where(ban => ban == "a pause" || flags.Length > 0).ToList();
        _daemons.Bans.ExceptWith(lifted);
        if ((await RunAsync(["resume", .. flags])).ExitCode != 0)
        {
            _daemons.Bans.UnionWith(lifted);
        }
    }

    private async Task RestartAsync()
    {
        _story.Step("the daemon is killed, and starts again");
        await _daemon.KillAsync();
        _daemon.Start();
    }

    private async Task<bool> UpAsync(params string[] flags)
    {
        var trust = _spec.Nodes.Zip(Machines).Where(pair => pair.Second.IsBlank);
        var words = trust.SelectMany(pair => new[] { "--trust-fingerprint", $"{pair.First.Name}={pair.Second.Fingerprint}" });
        if ((await RunAsync(["up", "--ignore-windows", .. flags, .. words])).ExitCode != 0)
        {
            return false;
        }

        _daemons.Bans.Remove("a rollback");
        return true;
    }

    /// <summary>The operator does only what the daemon must leave to them: machines that are off or blank, and its holds.</summary>
    private async Task ConvergeAsync()
    {
        _story.Step("the faults end");
        Machines.FindAll(machine => machine.Power == Power.Off).ForEach(machine => machine.Reboot());
        await PassAsync(1);
        Deliver(_spec = _spec with { Policy = "manage", HasWindow = false });
        // A run waits for hours at the gate for the validator of a wiped machine.
        await WaitAsync(() => _daemon.State.Running is null, minutes: 360);
        if (_spec.Nodes.Zip(Machines).Where(pair => pair.Second.IsBlank).Select(pair => pair.First.Name).ToList() is [_, ..] blank)
        {
            // Only these: an upgrade of the others would wait for their validators.
            await UpAsync("--node", string.Join(',', blank));
        }

        await ResumeAsync("--all");
        EditSysctl();
        await WaitAsync(() => _daemon.State.Running is null && Machines.TrueForAll(IsAsWanted));
        await PassAsync(4);
        if ((await RunAsync("plan", "--detailed-exitcode")).ExitCode == 0 && Machines.TrueForAll(IsAsWanted))
        {
            _story.Successes.Add("daemon: converged");
        }
        else
        {
            _story.Fault($"the cluster does not converge: {_daemon.State.Blocked ?? string.Join("; ", _daemon.State.Held)}");
        }
    }

    private bool IsAsWanted(Machine machine) =>
        machine is { Runs: true, Active: { } config }
        && (config.Variable, config.Kubelet) == (_spec.GetVariable(config.IsControlPlane), $"v1.33.{_spec.KubernetesPatch}")
        && config.ReadSysctl("vm.swappiness") == (config.IsControlPlane ? _spec.OfControlPlanes : _spec.OfWorkers)
        && machine.Image.EndsWith(_spec.Talos, StringComparison.Ordinal)
        && (config.IsControlPlane || machine.IsCaughtUp);

    private void EditSysctl()
    {
        if (Machines.FindAll(machine => machine.Runs && machine.Saved == machine.Active) is { Count: > 0 } running)
        {
            var machine = _random.Pick(running);
            _story.Step($"somebody edits a sysctl of {machine}");
            machine.Apply(new Config(new Sensitive(Swappiness().Replace(machine.Active!.Text.Reveal(), $"{HandEdits + ++_edits}"))));
        }
    }

    private void DeletePolicy()
    {
        if (_site.Serving is { } etcd && etcd.Data.Objects.Find(manifest => manifest.Id.IsPolicy) is { } policy)
        {
            _story.Step($"somebody deletes {policy.Id}");
            etcd.Data = etcd.Data with { Objects = etcd.Data.Objects.Remove(policy) };
        }
    }

    private void Strike(string what, List<Machine> machines, Action<Machine> strike)
    {
        if (machines.FindAll(machine => machine.Runs) is { Count: > 0 } running && _random.Pick(running) is var machine)
        {
            _story.Step($"{machine} {what}");
            _operators.Excuse(machine);
            strike(machine);
        }
    }

    private async Task<Outcome> RunAsync(params string[] words)
    {
        _story.Step($"slipway {string.Join(' ', words.TakeWhile(word => word != "--trust-fingerprint"))}");
        _operators.Begin(_spec.Nodes);
        var outcome = await _workstation.RunAsync(new Call(_spec, words), _site, _operators, _story);
        _story.Detail($"exit {outcome.ExitCode}");
        _applied = words[0] is "up" or "node" && outcome is { ExitCode: 0 } or { Effects: > 0 } ? outcome.Spec.Describe() : _applied;
        EndBanIfDelivered();
        (_spec, _canUndo) = (outcome.Spec, _canUndo || outcome.Undoable is not null);
        return outcome;
    }

    private async Task WaitAsync(Func<bool> holds, int minutes = 180)
    {
        for (var halves = 0; halves < 2 * minutes && !holds(); halves++)
        {
            await PassAsync(0.5);
        }
    }

    private Task PassAsync(double minutes) => _site.Clock.PassAsync(TimeSpan.FromMinutes(minutes));

    private static bool IsWorker(Machine machine) => machine.Saved is { IsControlPlane: false };

    private static Func<Task> AtOnce(Action move) =>
        () =>
        {
            move();
            return Task.CompletedTask;
        };

    [GeneratedRegex("""(?<=vm\.swappiness: ["'])\d+""")]
    private static partial Regex Swappiness();
}
