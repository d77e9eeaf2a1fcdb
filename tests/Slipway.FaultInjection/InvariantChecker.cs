using System.Text.Json.Nodes;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>What Slipway can do to a machine.</summary>
internal enum Hit
{
    Evict,
    Upgrade,
    Reboot,
    Install,
    WipeData,
    Reset,
}

/// <summary>
/// Judges each call at the moment when it hits a machine. It knows the machines as they are and the plan as the operator read it, and
/// nothing of what Slipway believes.
/// </summary>
internal sealed partial class InvariantChecker(Site site, ScenarioLog story)
{
    /// <summary>Validators that Slipway stopped. Each stays here until it has caught up.</summary>
    private HashSet<Machine> _stopped = [];

    private Dictionary<string, Machine> _meant = [];

    /// <summary>The nodes in the spec of the present command.</summary>
    private HashSet<(string Name, string Address)> _listed = [];

    /// <summary>The machines that the present command has wiped, with the configs that they ran with.</summary>
    private readonly Dictionary<Machine, Config> _wiped = [];

    private Lazy<JsonArray> _actions = new(() => []);

    /// <summary>The spec of the daemon's run; null for an operator, whom no policy limits.</summary>
    public EditableSpec? Spec { get; set; }

    /// <summary>What an operator did that the daemon must keep out for.</summary>
    public SortedSet<string> Bans { get; } = [];

    /// <summary>True while the command has --skip-catch-up, which allows it to stop several validators.</summary>
    public bool SkipsCatchUp { get; set; }

    public SpecChecker Specs { get; private init; } = new(site, story);

    /// <summary>For runs beside this one's. Validators that either stops count for both.</summary>
    public InvariantChecker ForDaemon() => new(site, story) { _stopped = _stopped, Specs = Specs };

    /// <summary>
    /// Fixes which machine the operator means by each name: the one whose disk the spec names. A name that the spec lacks means the
    /// machine that has it.
    /// </summary>
    public void Begin(IEnumerable<Entry> entries)
    {
        var nodes = entries.ToList();
        _actions = new(() => []);
        _wiped.Clear();
        _listed = [.. nodes.Select(node => (node.Name, node.Address))];
        _meant = nodes.ToDictionary(node => node.Name, node => site.Owning(node.Install)!);
        foreach (var machine in site.Machines.Where(machine => machine.Runs))
        {
            _meant.TryAdd(machine.Active!.Hostname, machine);
        }
    }

    /// <param name="run">The folder of a run, which has its approved plan.</param>
    public void Approve(string run) =>
        _actions = new(() => JsonNode.Parse(File.ReadAllText(Path.Combine(run, "plan.json")))!["actions"]!.AsArray());

    /// <summary>Somebody else took the machine down: what becomes of its validator is not Slipway's doing.</summary>
    public void Excuse(Machine machine) => _stopped.Remove(machine);

    public void Judge(Hit hit, Machine machine, Action act)
    {
        story.Detail($"{hit}: {machine}");
        JudgeDaemon($"{hit} of {machine}", machine);
        if (Spec is not null && (Spec.Policy != "manage" || hit is Hit.Install or Hit.Reset or Hit.WipeData))
        {
            story.Fault($"{hit} of {machine} by the daemon, under the policy {Spec.Policy}");
        }

        if (Spec is { HasWindow: true } && site.Clock.Elapsed < EditableSpec.WindowOpens)
        {
            story.Fault($"{hit} of {machine} by the daemon, outside the maintenance window");
        }

        if (!IsNamed(hit, machine))
        {
            story.Fault($"{hit} of {machine}, which the approved plan does not name");
        }

        if (hit is Hit.Reboot or Hit.Reset or Hit.WipeData)
        {
            JudgeNextBoot(machine);
        }

        if (hit == Hit.Reset && machine.Active is { } running)
        {
            _wiped[machine] = running;
        }

        var (name, etcd, wasUp) = (machine.ToString(), site.Serving, machine.IsCaughtUp);
        // A single member has no other way to reboot.
        var mayStop = hit == Hit.Reboot && etcd?.Members.Count == 1;
        if (hit == Hit.WipeData && etcd?.Running.FirstOrDefault(member => !IsNamed(hit, member.Machine)) is { } spared)
        {
            story.Fault($"a restore wipes {name} of a healthy etcd, and leaves {spared.Machine} with the old data");
        }

        _stopped.RemoveWhere(other => other.IsCaughtUp);
        act();
        if (etcd is { HasQuorum: false } && hit != Hit.WipeData && !mayStop)
        {
            story.Fault($"{hit} of {name} cost etcd its quorum");
        }

        if (wasUp && !machine.IsCaughtUp)
        {
            if (!SkipsCatchUp && _stopped.FirstOrDefault() is { } other)
            {
                story.Fault($"the validator of {name} is stopped, and that of {other} has not caught up since Slipway stopped it");
            }

            _stopped.Add(machine);
        }

        if (hit == Hit.Reset)
        {
            // It is out of service, as the operator wanted.
            _stopped.Remove(machine);
        }
    }

    public void JudgeConfig(Machine machine, Config config)
    {
        story.Detail($"config of {config.Hostname}: {machine}");
        JudgeDaemon($"a config for {machine}", machine);
        Specs.JudgeConfig(machine, config, isDaemons: Spec is not null);
        JudgeName(machine, config);
        JudgeFirewall(machine, config);
        JudgeApiServer(machine, config);
        JudgeReadable(machine, config);
        JudgeReinstall(machine, config);
        JudgePatch(machine, config);
        if (site.Owning(config.InstallSerial) is var owner && owner != machine)
        {
            story.Fault($"{machine} gets the config of {owner}");
        }

        if (!ActionsOn(machine).Any() && !ChangesAddressesOf(machine))
        {
            story.Fault($"{machine} gets a config, which the approved plan does not name");
        }

        if (machine.System is null && machine.FindDisk(config.InstallSerial) is { Volume: { } lost } disk && !Says(machine, $"u-{lost}"))
        {
            story.Fault($"Talos overwrites the {lost} on {disk.Serial} of {machine}, which the approved plan does not say");
        }

        // A volume of the saved config was approved with it.
        foreach (var (empty, _) in machine.FindNewVolumes(config).Except(machine.FindNewVolumes(machine.Saved)))
        {
            if (!Says(machine, empty.Serial))
            {
                story.Fault($"{empty.Serial} of {machine} is formatted, which the approved plan does not say");
            }
        }
    }

    public void JudgeRemoval(Member member)
    {
        story.Detail($"leaves etcd: {member.Machine}");
        if (member.Machine.Etcd?.Running.Contains(member) == true && !ActionsOn(member.Machine).Any())
        {
            story.Fault($"{member.Machine} runs and is taken out of etcd, which the approved plan does not name");
        }
    }

    public void JudgeNewEtcd(Machine machine, bool isEmpty)
    {
        story.Detail($"starts etcd: {machine}");
        if (Spec is not null)
        {
            story.Fault($"the daemon starts etcd on {machine}");
        }

        if (isEmpty && site.Machines.Find(other => other is { Runs: true, Etcd: not null }) is { } survivor)
        {
            story.Fault($"{machine} starts an empty etcd, although {survivor} has the cluster's data");
        }

        if (site.Serving is not null)
        {
            story.Fault($"{machine} starts a second etcd beside one that has a quorum");
        }
    }

    /// <param name="machine">Null for an object of Kubernetes.</param>
    public void JudgeDaemon(string change, Machine? machine)
    {
        if (Spec is not null)
        {
            Specs.JudgeRest(change);
        }

        // A node that it has drained has to come back, also during a pause.
        var isDrained = site.Serving?.Data.Nodes.GetValueOrDefault(machine?.Saved?.Hostname ?? "")?.IsCordonedBySlipway == true;
        if (Bans.FirstOrDefault(ban => ban != "a pause" || !isDrained) is { } ban)
        {
            story.Fault($"the daemon goes against {ban}: {change}");
        }
    }

    private bool IsNamed(Hit hit, Machine machine) =>
        ActionsOn(hit is Hit.Reboot or Hit.Evict ? FindPredecessor(machine) ?? machine : machine)
            .Any(action =>
                (hit, (string?)action["phase"], (string?)action["cost"])
                    is
                        (Hit.Reset, "reset", _)
                        or
                        (Hit.WipeData, "restore", "reboot")
                        or
                        (Hit.Install, _, "install")
                        or
                        (Hit.Upgrade, _, "upgrade" or "install")
                        or
                        (Hit.Reboot or Hit.Evict, _, "reboot" or "upgrade" or "install")
                        or
                        (Hit.Evict, "drain" or "delete-node", _)
            );

    /// <summary>
    /// An older spec without marks still names the machine that this one has replaced. A reboot destroys nothing, so it may go by the name.
    /// </summary>
    private Machine? FindPredecessor(Machine machine) =>
        _meant.GetValueOrDefault(machine.Active?.Hostname ?? "") is { Power: Power.Off } former && former.Address == machine.Address
            ? former
            : null;

    private bool Says(Machine machine, string words) =>
        ActionsOn(machine).Any(action => action.ToJsonString().Contains(words, StringComparison.Ordinal));

    /// <summary>A change of the admitted addresses edits the config of whichever machine runs under the node's name.</summary>
    private bool ChangesAddressesOf(Machine machine) =>
        _actions.Value.Any(action =>
            (string?)action!["phase"] is "firewalls" or "firewall-cleanup" && (string?)action["target"] == machine.Active?.Hostname
        );

    private IEnumerable<JsonNode> ActionsOn(Machine machine) =>
        _actions.Value.OfType<JsonNode>().Where(action => _meant.GetValueOrDefault((string)action["target"]!) == machine);
}
