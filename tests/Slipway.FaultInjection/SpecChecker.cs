using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>
/// Checks invariant 4: the daemon repairs drift freely, and applies a new spec whole or not at all. A config that a machine was sent before
/// is a repair, and any other is a change. <see cref="DaemonScenario"/> checks that repairs do happen.
/// </summary>
internal sealed class SpecChecker(Site site, ScenarioLog story)
{
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(10);

    private readonly HashSet<string> _rested = [];

    private readonly HashSet<(Machine, Settings)> _sent = [];

    private (string Text, TimeSpan Since) _file = ("", default);

    private bool _hasRested;

    private bool _hasChanged;

    /// <summary>The daemon's file has this spec from now on.</summary>
    public void Save(EditableSpec spec)
    {
        NoteRest();
        _file = _file.Text == spec.Text ? _file : (spec.Text, site.Clock.Elapsed);
    }

    /// <summary>The daemon begins a run.</summary>
    public void Begin(EditableSpec spec)
    {
        NoteRest();
        (_hasRested, _hasChanged) = (_rested.Contains(spec.Text), false);
    }

    /// <summary>For all that the daemon does to the cluster.</summary>
    public void JudgeRest(string change)
    {
        if (!_hasRested)
        {
            story.Fault($"the daemon acts on a spec that has not rested: {change}");
        }
    }

    public void JudgeConfig(Machine machine, Config config, bool isDaemons)
    {
        var (had, gets) = (machine.Saved is { } saved ? Settings.Read(saved) : null, Settings.Read(config));
        var isNew = _sent.Add((machine, gets));
        if (!isDaemons)
        {
            return;
        }

        _hasChanged |= isNew;
        if (had is { IsValidator: true } && (!gets.IsValidator || gets.Watches < had.Watches))
        {
            story.Fault($"the daemon takes from the validator's node {machine}: it had {had}, and gets {gets}");
        }
    }

    /// <summary>The run has succeeded. One that failed or gave way had no chance to finish.</summary>
    public void JudgeEnd(EditableSpec spec)
    {
        var machines = spec.Nodes.Select(node => site.Owning(node.Install)!);
        if (_hasChanged && machines.FirstOrDefault(machine => machine.Runs && !Has(machine, spec)) is { } behind)
        {
            story.Fault($"the daemon applies a spec in part: {behind} still has {Settings.Read(behind.Saved!)}");
        }
        else if (_hasChanged)
        {
            story.Successes.Add("daemon: whole spec");
        }
    }

    /// <summary>A sysctl that somebody edited during the run does not count.</summary>
    private static bool Has(Machine machine, EditableSpec spec) =>
        Settings.Read(machine.Saved!) is var has
        && machine.Saved!.IsControlPlane is var isControlPlane
        && (has.Swappiness > DaemonScenario.HandEdits || has.Swappiness == (isControlPlane ? spec.OfControlPlanes : spec.OfWorkers))
        && (has.Variable, has.Kubelet) == (spec.GetVariable(isControlPlane), $"v1.33.{spec.KubernetesPatch}")
        && (isControlPlane || has.Watches == spec.Watches)
        && machine.Image.EndsWith(spec.Talos, StringComparison.Ordinal);

    private void NoteRest()
    {
        if (site.Clock.Elapsed - _file.Since >= s_rest)
        {
            _rested.Add(_file.Text);
        }
    }

    /// <summary>All in a config that a <see cref="EditableSpec"/> can vary.</summary>
    private sealed record Settings(string Installer, string Kubelet, string Variable, int Swappiness, int Watches, bool IsValidator)
    {
        public static Settings Read(Config config) =>
            new(
                config.Installer,
                config.Kubelet,
                config.Variable,
                config.ReadSysctl("vm.swappiness"),
                config.ReadSysctl(EditableSpec.WatchesKey),
                config.IsValidator
            );
    }
}
