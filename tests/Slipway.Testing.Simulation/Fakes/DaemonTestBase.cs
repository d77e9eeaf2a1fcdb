using Slipway.Core.Daemon;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.MachineConfig;

namespace Slipway.Testing.Simulation.Fakes;

/// <summary>A running cluster, and a daemon whose spec may differ from the operator's.</summary>
public abstract class DaemonTestBase : RunTestBase
{
    protected const string Sysctl = "sysctls: {vm.swappiness: \"1\"}";

    /// <summary>Takes a reboot.</summary>
    protected const string Variable = "env: {SETTING: one}";

    private protected Repairer Daemon { get; private set; } = null!;

    private protected DesiredState Spec { get; set; } = null!;

    private protected DaemonRecords Records => new(Fake);

    private protected async Task StartAsync(DaemonPolicy policy)
    {
        await UpAsync();
        Spec = Fake.Desired with { Spec = Fake.Desired.Spec with { Daemon = new() { Policy = policy } } };
        Restart();
        await SettleAsync();
    }

    private protected void Restart() => Daemon = new Repairer(Fake.Time);

    /// <summary>One check, and the repair that it finds due. Returns whether there was one.</summary>
    private protected async Task<bool> RoundAsync()
    {
        var isDue = await ReviewAsync();
        if (isDue)
        {
            await Daemon.RepairAsync(Runner, Cancel);
            await ReviewAsync();
        }

        return isDue;
    }

    private protected async Task<bool> ReviewAsync(bool leads = true)
    {
        var check = Runner.ReadOnlyContext();
        return await Daemon.ReviewAsync(check, await ClusterStatus.GatherAsync(check, Cancel), leads, Cancel);
    }

    /// <summary>A round after the daemon has seen its spec for long enough.</summary>
    private protected async Task<bool> SettleAsync(double minutes = 1)
    {
        await ReviewAsync();
        await Task.Delay(TimeSpan.FromMinutes(minutes), Fake.Time, Cancel);
        return await RoundAsync();
    }

    /// <summary>Changes the daemon's spec.</summary>
    private protected void Want(string setting, params string[] nodes) => Spec = With(Spec, setting, nodes);

    private protected void MarkAsValidator(string name)
    {
        var labels = new Dictionary<string, string> { [ValidatorNodes.LabelKey] = ValidatorNodes.LabelValue };
        var nodes = Spec.Spec.Nodes.Select(node => node.Name == name ? node with { Labels = labels } : node);
        Spec = Spec with { Spec = Spec.Spec with { Nodes = [.. nodes] } };
    }

    /// <summary>Changes a node behind the daemon's back.</summary>
    private protected void Edit(string node, string setting = Sysctl) => Fake.Nodes[node].Config = With(Fake.Nodes[node].Config!, setting);

    private protected bool Has(string node, string text) => Fake.Nodes[node].Config!.Reveal().Contains(text, StringComparison.Ordinal);

    private protected IEnumerable<string> Reboots() => Fake.Work.Log.Where(line => line.EndsWith(" reboots", StringComparison.Ordinal));

    private protected Task PauseAsync() =>
        Records.UpdateAsync(record => record with { Pause = new("a test", "somebody", Fake.Time.GetUtcNow()) }, Cancel);

    private protected Task ResumeAsync(bool all = false) => Records.UpdateAsync(record => record.Resume(all), Cancel);

    /// <summary>An operator with a state folder of their own.</summary>
    private protected OperationRunner Colleague(DesiredState spec) =>
        Fake.Operations() with
        {
            Desired = spec,
            Folder = new StateFolder(Path.Combine(Fake.Folder.Path, "colleague")),
        };

    private protected static DesiredState With(DesiredState spec, string setting, params string[] nodes) =>
        spec with
        {
            Configs = spec.Configs.ToDictionary(
                pair => pair.Key,
                pair => nodes.Contains(pair.Key) ? With(pair.Value, setting) : pair.Value
            ),
        };

    private protected static Sensitive With(Sensitive config, string setting) =>
        new(config.Reveal().Replace("    token: secret\n", $"    token: secret\n    {setting}\n", StringComparison.Ordinal));

    private OperationRunner Runner => Fake.Operations() with { Desired = Spec };
}
