using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.OperationRuns;

/// <summary>A run does what was approved and nothing else.</summary>
public sealed class ApprovedPlanTests : IDisposable
{
    private readonly FakeCluster _world = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task The_plan_of_a_blank_cluster_has_all_that_the_run_does()
    {
        _world.Approved = await PlanAsync();
        Assert.Equal(_world.Approved.Actions.Count, (await _world.UpAsync(Cancel)).Done.Count);
    }

    [Fact]
    public async Task The_plan_of_an_upgrade_with_new_settings_has_all_that_the_run_does()
    {
        await _world.UpAsync(Cancel);
        foreach (var node in _world.Nodes.Values)
        {
            node.Boot = new BootObservation { Cmdline = "pti=on slab_nomerge", Uki = true };
        }

        _world.Desired = _world.Desired with
        {
            Spec = _world.Desired.Spec with { Talos = new ReleaseVersion(1, 14, 0) },
            Configs = _world.Desired.Configs.ToDictionary(
                pair => pair.Key,
                pair => new Sensitive($"{pair.Value.Reveal()}---\napiVersion: v1alpha1\nkind: TimeSyncConfig\nenabled: true\n")
            ),
        };
        _world.Approved = await PlanAsync();

        Assert.Equal(2 * _world.Nodes.Count, _world.Approved.Actions.Count);
        Assert.Equal(2 * _world.Nodes.Count, (await _world.UpAsync(Cancel)).Done.Count);
    }

    [Fact]
    public async Task The_plan_of_changed_policies_has_all_that_the_run_does()
    {
        foreach (
            var policies in (PolicySpec[])
                [
                    new(),
                    new() { Audit = false, Gossip = new PortRange(8000, 8030) },
                    new() { Audit = false, Gossip = new PortRange(8000, 8100) },
                    new()
                    {
                        Audit = false,
                        Gossip = new PortRange(8000, 8030),
                        DenyCidrs = ["192.0.2.0/24"],
                    },
                    new() { Gossip = new PortRange(8000, 8030) },
                    new()
                    {
                        Audit = false,
                        Gossip = new PortRange(8000, 8030),
                        AllowedDomains = ["example.org"],
                    },
                    new() { Enabled = false },
                ]
        )
        {
            Want(policies);
            _world.Approved = await PlanAsync();
            await _world.UpAsync(Cancel);
            Assert.True((await PlanAsync()).IsEmpty, $"{policies}");
        }
    }

    [Fact]
    public async Task What_the_spec_denies_no_more_is_allowed_before_the_audit_ends()
    {
        Want(new PolicySpec { DenyCidrs = ["192.0.2.0/24"] });
        await _world.UpAsync(Cancel);
        Want(new PolicySpec { Audit = false, Gossip = new PortRange(8000, 8030) });
        _world.Approved = await PlanAsync();
        IReadOnlyList<(ManifestId Id, JsonObject Live)>? enforced = null;
        _world.OnUpgrade = () => enforced = _world.OwnedAsync("cilium.io/v2", "CiliumClusterwideNetworkPolicy", Cancel).Result;

        await _world.UpAsync(Cancel);

        Assert.DoesNotContain(enforced!, policy => policy.Id.Name.StartsWith("slipway-deny", StringComparison.Ordinal));
    }

    /// <summary>Cilium's DNS proxy refuses names in audit mode, too.</summary>
    [Fact]
    public async Task Jupiters_pods_lose_names_after_the_audit_and_have_them_back_before_the_next_one()
    {
        Want(new PolicySpec());
        await _world.UpAsync(Cancel);
        Want(
            new PolicySpec
            {
                Audit = false,
                Gossip = new PortRange(8000, 8030),
                JupiterClients = ["shop"],
            }
        );
        _world.Approved = await PlanAsync();
        _world.OnUpgrade = () => throw new SlipwayException(FailureReason.Helm, "refused");
        await Assert.ThrowsAsync<SlipwayException>(() => _world.UpAsync(Cancel));
        Assert.True(MayLookUp());

        var during = new List<bool>();
        _world.OnUpgrade = () => during.Add(MayLookUp());
        _world.Approved = await PlanAsync();
        await _world.UpAsync(Cancel);
        Assert.False(MayLookUp());

        Want(new PolicySpec());
        _world.Approved = await PlanAsync();
        await _world.UpAsync(Cancel);
        Assert.Equal([true, true], during);

        bool MayLookUp() =>
            new PolicySimulation(_world.ObjectsAsync("cilium.io/v2", "CiliumNetworkPolicy", Cancel).Result).AllowsLookup(
                ClusterEnds.JupiterPod(_world.Desired.Spec),
                "example.com"
            );
    }

    [Fact]
    public async Task What_has_to_be_done_since_the_approval_is_refused_and_not_done()
    {
        await _world.UpAsync(Cancel);
        _world.Approved = await PlanAsync();
        Assert.True(_world.Approved.IsEmpty);
        _world.Release = null;
        var upgrades = _world.Upgrades;

        var refusal = await Assert.ThrowsAsync<SlipwayException>(() => _world.UpAsync(Cancel));

        Assert.Equal(FailureReason.NotApproved, refusal.Reason);
        Assert.Contains("release/cilium: not in the approved plan: install Cilium", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(upgrades, _world.Upgrades);
    }

    [Fact]
    public void An_approved_change_may_become_cheaper_and_never_dearer()
    {
        var live = new PlannedAction
        {
            Phase = PhaseIds.Workers,
            Target = "w1",
            Kind = ActionKind.Update,
            Cost = ActionCost.Live,
            Summary = "",
        };
        var reboot = live with { Cost = ActionCost.Reboot };
        Assert.True(new Plan([reboot], []).Covers(live));
        Assert.False(new Plan([live], []).Covers(reboot));
        Assert.False(new Plan([live], []).Covers(live with { Target = "w2" }));
    }

    [Fact]
    public void Another_setting_of_the_same_node_is_not_approved()
    {
        var change = new ConfigChange
        {
            Kind = ChangeKind.Changed,
            Document = "v1alpha1",
            Path = "machine.sysctls.a",
            Before = "1",
            After = "2",
        };
        var planned = new PlannedAction
        {
            Phase = PhaseIds.Workers,
            Target = "w1",
            Kind = ActionKind.Update,
            Cost = ActionCost.Live,
            Summary = "",
            Changes = [change, change with { Path = "machine.sysctls.b" }],
        };
        var plan = new Plan([planned], []);

        Assert.True(plan.Covers(planned with { Changes = [change with { Note = "tested for 1m first" }] }));
        Assert.False(plan.Covers(planned with { Changes = [change, change with { Path = "machine.sysctls.c" }] }));
        Assert.False(plan.Covers(planned with { Changes = [change with { Before = "3" }] }));
    }

    [Fact]
    public void What_an_installed_machine_turns_out_to_need_was_approved_with_its_install()
    {
        var install = new PlannedAction
        {
            Phase = PhaseIds.Workers,
            Target = "w1",
            Kind = ActionKind.Create,
            Cost = ActionCost.Install,
            Summary = "",
        };
        var upgrade = install with { Phase = PhaseIds.UpgradeInstalled, Kind = ActionKind.Update, Cost = ActionCost.Upgrade };
        var found = upgrade with
        {
            Changes =
            [
                new ConfigChange
                {
                    Kind = ChangeKind.Added,
                    Document = "image",
                    Path = "extensions.a",
                    After = "a",
                },
            ],
        };
        Assert.True(new Plan([install, upgrade], []).Covers(found));
        Assert.False(new Plan([upgrade], []).Covers(found));
        Assert.False(new Plan([install], []).Covers(found));
        Assert.False(new Plan([install, upgrade], []).Covers(found with { Kind = ActionKind.Delete }));
        Assert.False(new Plan([install, upgrade.To(ActionVerb.StopSpare)], []).Covers(found.To(ActionVerb.StopValidator)));
    }

    private void Want(PolicySpec policies)
    {
        var spec = _world.Desired.Spec with { Policies = policies };
        _world.Desired = _world.Desired with { Spec = spec, CiliumValues = CiliumValues.For(spec), Policies = PolicySet.For(spec) };
    }

    private async Task<Plan> PlanAsync() =>
        (await ClusterStatus.GatherAsync(_world.Context(new ReadOnlyJournal("/nowhere")), Cancel)).Pending;
}
