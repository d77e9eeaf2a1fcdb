using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Journal;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Spec;
using Slipway.Core.Tests.Engine.Plans;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Enforcement;

/// <summary>What 'slipway policy audit' changes and reports when the cluster is not as it should be.</summary>
public sealed class AuditSwitchTests : RunTestBase
{
    private readonly List<string> _warnings = [];

    private bool IsReleaseInAudit => CiliumPlanner.IsAudit(Fake.Release!.Values);

    [Fact]
    public async Task The_block_is_lifted_although_older_rules_lack_the_virtual_IP()
    {
        await EnforceAsync(spec => spec with { Network = spec.Network with { VirtualIp = IPAddress.Parse("10.0.0.10") } });

        var stopped = await SwitchAsync();

        Assert.Empty(stopped.Problems);
        Assert.Empty(_warnings);
        Assert.Equal((false, false, true), (Blocks("w1"), Blocks("w2"), IsReleaseInAudit));
    }

    [Fact]
    public async Task A_node_that_is_down_is_reported_and_the_release_changes_without_a_warning()
    {
        await EnforceAsync();
        Fake.Nodes["w2"].IsDead = true;

        var stopped = await SwitchAsync();

        Assert.Contains(stopped.Problems, problem => problem.StartsWith("w2: Talos' firewall may still block", StringComparison.Ordinal));
        Assert.Empty(_warnings);
        Assert.Equal((false, true), (Blocks("w1"), IsReleaseInAudit));
    }

    [Fact]
    public async Task A_staged_config_is_not_discarded()
    {
        await EnforceAsync();
        var staged = new Sensitive(
            Fake.Nodes["w2"].Config!.Reveal().Replace("machine:", "machine:\n    env: {A: b}", StringComparison.Ordinal)
        );
        Fake.Nodes["w2"].Staged = staged;

        var stopped = await SwitchAsync();

        Assert.Equal(["w2: Talos' firewall may still block: another config is staged or being tested there"], stopped.Problems);
        Assert.True(Blocks("w2"));
    }

    [Fact]
    public async Task Other_pending_values_of_the_release_are_not_applied()
    {
        await EnforceAsync();
        Fake.Desired.CiliumValues["MTU"] = 1400;

        await SwitchAsync();

        Assert.Contains("has other pending changes", Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.Equal((false, false), (Blocks("w1"), IsReleaseInAudit));
    }

    [Fact]
    public async Task The_switch_does_not_wait_for_a_run_that_holds_the_lock()
    {
        await EnforceAsync();
        using var other = RunLock.Acquire(Fake.Folder);

        await SwitchAsync();

        Assert.Contains("stop that run, and repeat", Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.False(Blocks("w1"));
    }

    [Fact]
    public async Task The_switch_does_not_continue_an_interrupted_run()
    {
        await EnforceAsync();
        await Task.Delay(TimeSpan.FromSeconds(5), Fake.Time, Cancel);
        using (var interrupted = FileJournal.Start(Fake.Folder, Fake.Time))
        {
            interrupted.Keep("plan.json", "{}");
        }

        await SwitchAsync();

        Assert.Contains("the last run has not finished", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_spec_that_cannot_be_written_keeps_the_release_unchanged()
    {
        await EnforceAsync();

        await SwitchAsync(new(Path.Combine(Fake.Folder.Path, "missing.yaml"), "before", "after", "set policies.audit: true"));

        Assert.Contains("set policies.audit: true there", Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.Equal((false, false), (Blocks("w1"), IsReleaseInAudit));
    }

    [Fact]
    public async Task A_switch_that_ran_with_a_wrong_clock_does_not_stop_later_runs()
    {
        await EnforceAsync();
        await SwitchAsync();
        var unlocked = JournalReader.Runs(Fake.Folder).Single(run => File.Exists(Path.Combine(run, JournalReader.UnlockedMark)));
        Directory.Move(unlocked, Path.Combine(Fake.Folder.Runs, "2999" + Path.GetFileName(unlocked)[4..]));
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);

        Assert.Null(await Record.ExceptionAsync(() => EnforcementTrial.For(Fake.Context(journal)).RunAsync([], Cancel)));
    }

    /// <summary>Builds a cluster whose workers block by default, and sets the desired state to audit mode.</summary>
    /// <param name="change">A difference between the spec and the nodes' rules.</param>
    private async Task EnforceAsync(Func<ClusterSpec, ClusterSpec>? change = null)
    {
        Fake.Desired = Fake.Desired with { CiliumValues = new JsonObject { ["policyAuditMode"] = false } };
        await UpAsync();
        var spec = Fake.Desired.Spec;
        spec = spec with
        {
            Network = spec.Network with { OperatorCidrs = ["192.0.2.0/24"] },
            Nodes =
            [
                .. spec.Nodes.Select(node =>
                    node.Role == NodeRole.Worker ? node with { Profile = "agave" } : node with { Interface = new() { Name = "eth0" } }
                ),
            ],
            Policies = spec.Policies with { Audit = false },
        };
        foreach (var node in spec.Nodes)
        {
            Fake.Nodes[node.Name].Config = new(FirewallSpecs.Render(spec, node));
        }

        spec = (change?.Invoke(spec) ?? spec) with { Policies = spec.Policies with { Audit = true } };
        Fake.Desired = Fake.Desired with
        {
            Spec = spec,
            Configs = FirewallSpecs.Desired(spec).Configs,
            CiliumValues = new JsonObject { ["policyAuditMode"] = true },
        };
    }

    private async Task<StoppedEnforcement> SwitchAsync(SpecEdit? edit = null)
    {
        await Task.Delay(TimeSpan.FromSeconds(5), Fake.Time, Cancel);
        return await new AuditSwitch(Fake.Operations() with { Warn = _warnings.Add }, edit).RunAsync(Cancel);
    }

    private bool Blocks(string node) => FirewallChain.Read(Fake.Desired.Spec, Fake.Nodes[node].Config!).Blocks;
}
