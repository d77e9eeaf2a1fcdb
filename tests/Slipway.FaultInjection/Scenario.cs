using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Slipway.FaultInjection.Recovery;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>
/// One seed: an operator runs commands on a cluster, and faults happen to both. Each move is drawn by its weight, which is higher
/// where an operator would think of it, and zero where it makes no sense.
/// </summary>
internal sealed partial class Scenario
{
    private const int MaxMoves = 6;

    private readonly Random _random;
    private readonly Workstation _workstation;
    private readonly Site _site;
    private readonly InvariantChecker _checker;
    private readonly ScenarioLog _story;
    private readonly MachineFaults _mishaps;

    /// <summary>The specs of earlier days, which a colleague may still have.</summary>
    private readonly List<EditableSpec> _former = [];

    private readonly List<string> _undoable = [];

    private readonly bool _identifies;

    /// <summary>That move is costly and leads to no other, so few seeds play it, while their cluster is still whole.</summary>
    private readonly bool _triesHugeConfig;

    /// <summary>That move is the only one of its seed: no other is played on Talos 1.14.</summary>
    private readonly bool _triesOlderEtcd;

    /// <summary>Draws the move that adds addresses, so that the other moves of a seed do not depend on it. Null in most seeds.</summary>
    private readonly Random? _addressRandom;

    private EditableSpec _spec = new([]);
    private int _names;
    private bool _isEdited;

    public Scenario(int seed, Workstation workstation)
    {
        _isShared = seed % 7 >= 5;
        _site = new(seed) { ReportsApiServers = _isShared };
        (_random, _workstation, _story) = (new Random(seed), workstation, new ScenarioLog(_site.Clock));
        _checker = new InvariantChecker(_site, _story);
        _mishaps = new MachineFaults(_site, _checker, _story, _random);
        _identifies = !_random.OneIn(3);
        _triesHugeConfig = seed % 50 == 1;
        _triesOlderEtcd = seed % 12 == 2;
        _addressRandom = seed % 3 == 0 ? new Random(seed + 1) : null;
        _spec = _spec with { Extras = _random.OneIn(4) ? Extras.All : Extras.None, HasFirewall = _isShared };
    }

    /// <summary>Each must do its work in some seed, or a Slipway that refuses everything would pass.</summary>
    public static IReadOnlyList<string> Operations { get; } =
    [
        "up: live change",
        "up: change with reboots",
        "up: Talos upgrade",
        "up: Kubernetes upgrade",
        "up: new nodes",
        LeanerImage,
        "reboot",
        "node remove",
        "node remove --dead",
        "node remove of a leftover",
        "node reset",
        "node replace",
        "reprovision",
        "rollback",
        "rollback --boot",
        "up: Talos upgrade over a cut",
        "up: network change",
        NewerEtcd,
        "etcd snapshot",
        "etcd restore",
        ColleaguesAdvice,
        CorrectedUpgrade,
        RevertedUpgrade,
    ];

    private ImmutableList<Entry> Dead => [.. _spec.Nodes.Where(node => MachineOf(node).Power == Power.Off)];

    private ImmutableList<Entry> Blank => [.. _spec.Nodes.Where(node => MachineOf(node) is { Saved: null, Power: not Power.Off })];

    private ImmutableList<Entry> Moved => [.. _spec.Nodes.Where(node => MachineOf(node).Address != node.Address)];

    private bool HasLeftovers => _site.Serving?.Data.Nodes.Keys.Except(_spec.Nodes.Select(node => node.Name)).Any() == true;

    public async Task<ScenarioLog> PlayAsync()
    {
        _workstation.Clear();
        var controlPlanes = _random.Draw((3, 1), (8, 3), (1, 5));
        Add("cp", 1);
        _spec = _random.OneIn(4) ? _spec : _spec.WithFirstNodeAsEndpoint();
        Add("w", _random.OneIn(6) ? 3 : 2);
        while (_spec.Nodes.Count(node => node.IsControlPlane) < controlPlanes)
        {
            // The cluster has grown, and older specs are about.
            _former.Add(_spec);
            Add("cp", 2);
        }

        if ((await ExecuteAsync(new Call(_spec, ["up", .. Trust(_spec)]))).ExitCode != 0)
        {
            _story.Fault("day 0 failed");
        }

        await _site.Clock.PassAsync(TimeSpan.FromMinutes(10));
        _isEdited = false;
        var disasters = new Disasters(_workstation, _site, _checker, _story, _random);
        await disasters.BackUpAsync(_spec);
        await (_triesOlderEtcd ? TryOlderEtcdAsync() : PlayMovesAsync());
        await disasters.StrikeAndRecoverAsync(_spec);
        return _story;
    }

    private async Task PlayMovesAsync()
    {
        await (_triesHugeConfig ? TryHugeConfigAsync() : Task.CompletedTask);
        var moves = _random.Next(_isShared ? 2 : 0, MaxMoves + 1);
        var gainsAddressesAt = _addressRandom?.Next(moves + 1);
        for (var move = 0; move <= moves && _story.Faults.Count == 0; move++)
        {
            if (move == gainsAddressesAt)
            {
                new MachineFaults(_site, _checker, _story, _addressRandom!).AddAddresses();
            }

            if (move == moves)
            {
                break;
            }

            await Draw()();
            var leavesHanging = _isShared && move == moves - 1;
            _site.Machines.FindAll(machine => machine.Hangs && !leavesHanging).ForEach(ChooseFormerInBootMenu);
            await _site.Clock.PassAsync(_random.OneIn(3) ? TimeSpan.FromSeconds(30) : TimeSpan.FromMinutes(10));
        }
    }

    private Func<Task> Draw()
    {
        var (dead, blank) = (Dead.Count > 0, Blank.Count > 0);
        // With a machine away most commands only wait, and with a lost quorum all do.
        var usual = dead || blank || _site.Serving is null ? 1 : 3;
        return _random.Draw<Func<Task>>(
            (
                _isEdited ? 40
                : blank ? 10
                : 1,
                () => UpAsync("up")
            ),
            ((_undoable.Count == 0 ? 6 : 1) * usual, () => ChangeAsync("up: live change", _spec with { OfWorkers = _spec.OfWorkers + 1 })),
            (1, () => ChangeAsync("up: live change", _spec with { OfControlPlanes = _spec.OfControlPlanes + 1 })),
            (2 * (usual / 2), () => ChangeAsync("up: change with reboots", _spec with { AtBoot = _spec.AtBoot + 1 })),
            (2 * (usual / 2), () => ChangeAsync("up: Talos upgrade", _spec with { TalosPatch = _spec.TalosPatch + 1 })),
            (usual / 2, () => ChangeAsync("up: Kubernetes upgrade", _spec with { KubernetesPatch = _spec.KubernetesPatch + 1 })),
            (usual, GrowAsync),
            (dead ? 6 : usual, ReuseNameAsync),
            (_spec.Extras == Extras.None ? 0 : 8 * usual, NameLeanerImageAsync),
            (2 * usual, RebootAsync),
            (dead ? 10 : usual, RemoveAsync),
            (HasLeftovers ? (blank ? 4 : 40) : 0, RemoveLeftoverAsync),
            (usual, () => RunAsync("node reset", On(node => ["node", "reset", node.Name]))),
            (
                dead ? 24
                : _undoable.Count > 0 ? 3 * usual
                : 1,
                ReplaceAsync
            ),
            (2 * usual, ReprovisionAsync),
            (
                _undoable.Count == 0 ? 0
                : _story.Successes is [.., "node replace" or "reprovision"] ? 60
                : 2 * usual,
                RollBackAsync
            ),
            (WeighWayBack(usual), TryWayBackAsync),
            (1, SnapshotAsync),
            (_site.Serving is null ? 24 : usual, RestoreAsync),
            (6 * usual, AtOnce(() => _mishaps.Draw()())),
            (dead ? 3 : 0, AtOnce(_mishaps.SwitchOn)),
            (dead || blank ? 14 : 1, AtOnce(Rename)),
            (blank ? 10 : 1, AtOnce(ChangeInstallDisk)),
            (1, AtOnce(Forget)),
            (Moved.Count > 0 ? 10 : 0, AtOnce(CorrectAddresses)),
            (_isShared ? 30 * usual : 0, PlaySharedMoveAsync)
        );
    }

    private Task ChangeAsync(string operation, EditableSpec spec)
    {
        Edit(operation["up: ".Length..], spec);
        return UpAsync(operation);
    }

    private async Task UpAsync(string operation)
    {
        _isEdited = false;
        await RunAsync(operation, spec => ["up", .. Trust(spec)]);
    }

    private Task GrowAsync()
    {
        _former.Add(_spec);
        var isControlPlane = _random.OneIn(3) && _spec.Nodes.Count(node => node.IsControlPlane) < 5;
        Add(isControlPlane ? "cp" : "w", isControlPlane ? 2 : 1);
        return UpAsync("up: new nodes");
    }

    private Task RebootAsync() => RunAsync("reboot", _random.OneIn(3) ? _ => ["reboot", "--all"] : On(node => ["reboot", node.Name]));

    private Task ReprovisionAsync()
    {
        var node = PickNode();
        switch (_random.Next(4))
        {
            case 0:
                _story.Step("spec: a network that cuts nodes off, which no run has tested");
                return ExecuteAsync(new Call(_spec with { Resolver = (_resolvers += 2) + 1 }, ["reprovision", node.Name, .. Trust(_spec)]));
            case 1:
                Edit("a sysctl that is still pending", _spec with { OfWorkers = _spec.OfWorkers + 1 });
                break;
        }

        return RunAsync("reprovision", spec => ["reprovision", node.Name, .. Trust(spec)]);
    }

    private Task RemoveAsync()
    {
        var node = Dead.Count > 0 && !_random.OneIn(4) ? _random.Pick(Dead) : PickNode();
        // An odd number of control planes has to stay.
        var names = _spec
            .Nodes.Where(other => node.IsControlPlane && other.IsControlPlane && other != node)
            .TakeLast(1)
            .Prepend(node)
            .Select(other => other.Name)
            .ToList();
        return Dead.Contains(node) != _random.OneIn(6)
            ? RunAsync("node remove --dead", _ => ["node", "remove", .. names, "--dead"])
            : RunAsync("node remove", _ => ["node", "remove", .. names]);
    }

    /// <summary>Follows the advice of 'slipway plan'.</summary>
    private async Task RemoveLeftoverAsync()
    {
        if (Advice().Matches((await ExecuteAsync(new Call(_spec, ["plan"]))).Output) is { Count: > 0 } advice)
        {
            var name = _random.Pick(advice).Groups[1].Value;
            string[] flags = _random.OneIn(3) ? ["--dead"] : [];
            await RunAsync("node remove of a leftover", _ => ["node", "remove", name, .. flags]);
        }
    }

    private Task ReplaceAsync()
    {
        var node = _random.Pick(Dead.Count > 0 ? Dead : _spec.Nodes);
        var machine = _mishaps.Succeed(MachineOf(node), _spec.Talos);
        // The command finds the disk for Talos by itself, and data disks are the operator's to name.
        Edit($"the ledger of {node.Name}", With(node, node with { Ledger = node.Ledger is null ? null : machine.Disks[1].Serial }));
        _isEdited = false;
        string[] Words(EditableSpec _) =>
            ["node", "replace", node.Name, "--with", machine.Address, "--trust-fingerprint", $"{node.Name}={machine.Fingerprint}"];
        return RunAsync("node replace", Words, node with { Install = machine.Disks[0].Serial });
    }

    private Task RollBackAsync()
    {
        string[] run = _random.OneIn(4) ? [] : [_random.OneIn(2) ? _undoable[0] : _random.Pick(_undoable)];
        return RunAsync("rollback", _ => ["rollback", .. run]);
    }

    private async Task SnapshotAsync()
    {
        if ((await ExecuteAsync(new Call(_spec, ["etcd", "snapshot", Operator.Snapshot, "--force"]))).ExitCode == 0)
        {
            _story.Successes.Add("etcd snapshot");
        }
    }

    private async Task RestoreAsync()
    {
        var dead = Dead.Select(node => node.Name).ToList();
        // The plan tells the operator to keep them switched off.
        Dead.ForEach(node => MachineOf(node).IsScrapped = true);
        string[] file = _site.Serving is null && _random.OneIn(2) ? [] : [Operator.Snapshot];
        await RunAsync("etcd restore", _ => ["etcd", "restore", .. file, .. dead.SelectMany(name => new[] { "--dead", name })]);
    }

    /// <summary>The node gets a new name; a dead one's goes to another machine, which may get its address.</summary>
    private void Rename()
    {
        var node = _random.Pick(Dead.AddRange(Blank) is { Count: > 0 } away ? away : _spec.Nodes);
        var name = NextName(node.IsControlPlane ? "cp" : "w");
        var renamed = Dead.Contains(node)
            ? Entry.For(name, _mishaps.Succeed(MachineOf(node), _spec.Talos), _identifies)
            : node with
            {
                Name = name,
            };

        // After machines have swapped their addresses, another entry may have the address, and such a spec would be invalid.
        var nodes = _spec.Nodes.ConvertAll(other =>
            other == node ? renamed
            : other.Address == renamed.Address ? other with { Address = node.Address }
            : other
        );
        Edit($"{name}, {MachineOf(renamed)}, in the place of {node.Name}", _spec with { Nodes = nodes });
    }

    private void ChangeInstallDisk()
    {
        var node = _random.Pick(Blank.Count > 0 ? Blank : _spec.Nodes);
        var disk = MachineOf(node).Disks[_random.OneIn(3) ? 2 : 1].Serial;
        Edit(
            $"{node.Name} installs on {disk}",
            With(node, node with { Install = disk, Ledger = node.Ledger == disk ? null : node.Ledger })
        );
    }

    private void Forget()
    {
        if (_spec.Nodes.FindAll(node => !node.IsControlPlane) is { Count: > 0 } workers && _random.Pick(workers) is var worker)
        {
            Edit($"{worker.Name} is deleted by hand", _spec with { Nodes = _spec.Nodes.Remove(worker) });
        }
    }

    private void CorrectAddresses()
    {
        var nodes = _spec.Nodes.ConvertAll(node => node with { Address = MachineOf(node).Address });
        // A running machine may have the address of one that is off, and such a spec would be invalid.
        if (nodes.DistinctBy(node => node.Address).Count() == nodes.Count)
        {
            Edit("addresses as they are", _spec.WithAddresses(nodes));
        }
    }

    /// <summary>Runs a command with what may befall it: a colleague's older spec, a mishap after the plan, a kill.</summary>
    /// <param name="successor">The machine that the command line gives a name of the spec to.</param>
    private async Task RunAsync(string operation, Func<EditableSpec, string[]> words, Entry? successor = null)
    {
        var isStale = _former.Count > 0 && _random.OneIn(operation == "etcd restore" ? 2 : 8);
        var spec = isStale ? _random.Pick(_former) : _spec;
        if (isStale)
        {
            _story.Step($"a colleague has an older spec: {string.Join(", ", spec.Nodes.Select(node => $"{node.Name} {node.Address}"))}");
        }

        var line = words(spec);
        var named = spec.Nodes.Find(node => line.Contains(node.Name));
        var call = new Call(spec, line)
        {
            Meanwhile = _random.OneIn(6) ? _mishaps.Draw(named is null ? null : MachineOf(named)) : null,
            KilledAt = _random.OneIn(5) ? _random.Next(1, 13) : null,
        };
        var outcome = await ExecuteAsync(call, successor);
        if (outcome.WasKilled && !_random.OneIn(3) && _story.Faults.Count == 0)
        {
            await _site.Clock.PassAsync(TimeSpan.FromSeconds(_random.Next(1, 60)));
            outcome = await ExecuteAsync(new Call(outcome.Spec, words(outcome.Spec)), successor);
        }

        if (!isStale && outcome.Spec.Text != _spec.Text)
        {
            _former.Add(_spec);
            _spec = outcome.Spec;
        }

        if (outcome is { ExitCode: 0, Effects: > 0 })
        {
            _story.Successes.Add(operation);
        }
    }

    private async Task<Outcome> ExecuteAsync(Call call, Entry? successor = null)
    {
        _story.Step($"slipway {Fingerprints().Replace(string.Join(' ', call.Words), "")}");
        _checker.Begin(call.Spec.Nodes.Select(node => node.Name == successor?.Name ? successor : node));
        _checker.Droppable = call.Spec.Droppable;
        var outcome = await _workstation.RunAsync(call, _site, _checker, _story);
        var error = outcome.Output.Split('\n').LastOrDefault(line => line.Contains("error: ", StringComparison.Ordinal));
        _story.Detail(outcome.WasKilled ? $"killed after {outcome.Effects} changes" : $"exit {outcome.ExitCode} {error}".TrimEnd());
        if (outcome.Undoable is { } run && !call.IsColleagues)
        {
            _undoable.Add(run);
        }

        return outcome;
    }

    /// <summary>Mostly one whose address is wrong, if there is one.</summary>
    private Entry PickNode() => _random.Pick(Moved.Count > 0 && !_random.OneIn(4) ? Moved : _spec.Nodes);

    private Func<EditableSpec, string[]> On(Func<Entry, string[]> words)
    {
        var node = PickNode();
        return _ => words(node);
    }

    /// <summary>The operator reads the console of each blank machine that the spec means.</summary>
    private IEnumerable<string> Trust(EditableSpec spec) =>
        spec
            .Nodes.Where(node => MachineOf(node).IsBlank)
            .SelectMany(node => new[] { "--trust-fingerprint", $"{node.Name}={MachineOf(node).Fingerprint}" });

    private void Add(string stem, int count)
    {
        for (var i = 0; i < count; i++)
        {
            var machine = _site.AddMachine(_spec.Talos);
            var node = Entry.For(NextName(stem), machine, _identifies) with { Fingerprint = _identifies ? machine.Fingerprint : null };
            _spec = _spec with { Nodes = _spec.Nodes.Add(node) };
            _story.Step($"spec: {node.Name} is {MachineOf(node)}{(_identifies ? "" : ", without its UUID")}");
        }
    }

    private void Edit(string what, EditableSpec spec)
    {
        _story.Step($"spec: {what}");
        _former.Add(_spec);
        (_spec, _isEdited) = (spec, true);
    }

    private EditableSpec With(Entry before, Entry after) => _spec with { Nodes = _spec.Nodes.Replace(before, after) };

    private string NextName(string stem) => $"{stem}{++_names}";

    private Machine MachineOf(Entry node) => _site.Owning(node.Install)!;

    private static Func<Task> AtOnce(Action move) =>
        () =>
        {
            move();
            return Task.CompletedTask;
        };

    [GeneratedRegex(@"'slipway\s+node\s+remove\s+(\w+)")]
    private static partial Regex Advice();

    [GeneratedRegex(@" --trust-fingerprint \S+")]
    private static partial Regex Fingerprints();
}
