using Slipway.Core.Configs;
using Slipway.Core.Configs.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Tests.Engine.Plans;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs;

/// <summary>How a running cluster without a firewall gets one.</summary>
public sealed class FirewallsPhaseTests : RunTestBase
{
    public FirewallsPhaseTests()
    {
        var spec = Fake.Desired.Spec;
        var open = FirewallSpecs.Desired(spec with { Policies = spec.Policies with { HostFirewall = false } });
        Fake.Desired = Fake.Desired with { Configs = FirewallSpecs.Desired(spec).Configs };
        foreach (var (name, node) in Fake.Nodes)
        {
            node.Config = open.Configs[name];
        }
    }

    [Fact]
    public async Task Each_node_tries_the_rules_first_and_its_previous_config_is_kept()
    {
        var run = await ChangeRulesAsync();

        Assert.All(Fake.Nodes.Values, node => Assert.Equal([ApplyMode.Try, ApplyMode.NoReboot], node.Modes));
        Assert.Equal(Fake.Nodes.Keys.Order(), FormerFiles.Read(run).Configs.Keys.Order());
    }

    [Fact]
    public async Task Control_planes_change_one_at_a_time_and_before_the_workers()
    {
        List<int> touched = [];
        Fake.OnApply = _ => touched.Add(Fake.Nodes.Values.Count(node => node.Modes.Count > 0));

        await ChangeRulesAsync();

        Assert.Equal([1, 2, 3], touched[..3]);
    }

    [Fact]
    public async Task Neither_a_node_with_a_staged_config_nor_another_machine_gets_the_rules()
    {
        Fake.Nodes["w1"].Staged = new Sensitive(
            Fake.Nodes["w1"].Config!.Reveal().Replace("machine:", "machine:\n    env: {A: b}", StringComparison.Ordinal)
        );
        Fake.Desired = Fake.Desired.WithNode(Fake.Nodes["w2"].Spec with { Identity = new() { Uuid = Guid.NewGuid().ToString() } });

        await ChangeRulesAsync();

        Assert.Equal(["cp1", "cp2", "cp3"], Fake.Nodes.Where(node => node.Value.Modes.Count > 0).Select(node => node.Key));
    }

    /// <returns>The run's directory.</returns>
    private async Task<string> ChangeRulesAsync()
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var run = Fake.Context(journal);
        await NodeFacts.For(run).ObserveAsync(run.Desired.Spec.Nodes, ObservationDepth.Full, Cancel);
        var actions = FirewallPlanner.ReplaceRules(run.Desired, run.Facts.Snapshot()).Select(change => change.Action).ToList();
        await FirewallsPhase.ForRules(run).ApplyAsync(actions, Cancel);
        return journal.Folder;
    }
}
