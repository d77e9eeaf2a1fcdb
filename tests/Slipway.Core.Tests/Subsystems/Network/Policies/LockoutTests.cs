using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Network.Policies;

/// <summary>Policies are enforced only after a trial has shown that they do not lock the operator out.</summary>
public sealed class LockoutTests : RunTestBase
{
    /// <summary>The nodes whose trial has started, and whether it is still running.</summary>
    private readonly ConcurrentDictionary<string, bool> _trials = new();

    private string _hostInAudit = EndpointText.Host("audit-ingress", 2, 2);
    private string _hostInTrial = EndpointText.Host("ingress", 2, 2);
    private Action<FakeNode> _onEnforced = _ => { };

    [Fact]
    public async Task An_unreachable_Talos_API_keeps_the_release_in_audit_mode()
    {
        var run = await StartInAuditAsync();
        var revision = run.Facts.Cluster.Release!.Revision;
        Fake.Desired = Fake.Desired with { CiliumValues = new JsonObject { ["policyAuditMode"] = false } };
        _onEnforced = node => node.IsSlow = node.Spec.Name == "w1";

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unsafe, "w1"), (error.Reason, error.Node));
        Assert.StartsWith("Talos API: ", error.Found, StringComparison.Ordinal);
        Assert.DoesNotContain("w2", _trials.Keys);
        Assert.DoesNotContain(true, _trials.Values);
        Assert.Equal(revision, (await ObserveAsync()).Facts.Cluster.Release!.Revision);
    }

    [Fact]
    public async Task The_trial_fails_if_etcd_does_not_respond()
    {
        await StartInAuditAsync();
        var node = Stub.Create<ITalosNode>(
            (method, args) =>
                method.Name == nameof(ITalosNode.EtcdMembersAsync)
                    ? throw new SlipwayException(FailureReason.Unreachable, "no leader")
                    : method.Invoke(Fake.Nodes["cp1"], args)
        );

        await AssertTrialFailsAsync("etcd: no leader", Stub.Create<ITalosFleet>(() => node));
    }

    [Fact]
    public async Task The_trial_fails_if_only_established_connections_work()
    {
        await StartInAuditAsync();
        var node = Stub.Create<ITalosNode>(
            (method, args) =>
            {
                Fake.Nodes["cp1"].IsSlow |= method.Name == nameof(ITalosNode.Disconnect);
                return method.Invoke(Fake.Nodes["cp1"], args);
            }
        );

        await AssertTrialFailsAsync("Talos API: ", Stub.Create<ITalosFleet>(() => node));
    }

    [Fact]
    public async Task The_trial_fails_if_the_agent_cannot_be_queried()
    {
        await StartInAuditAsync();
        _hostInTrial = "error dialing backend";

        await AssertTrialFailsAsync("error dialing backend", Fake);
    }

    [Fact]
    public async Task The_trial_fails_if_its_start_command_fails()
    {
        await StartInAuditAsync();
        _onEnforced = _ => throw new SlipwayException(FailureReason.Unreachable, "connection reset");

        await AssertTrialFailsAsync("connection reset", Fake);
    }

    [Theory]
    [InlineData("audit-ingress", 2)]
    [InlineData("none", 2)]
    [InlineData("ingress", 1)]
    public async Task The_trial_fails_if_the_current_policies_were_never_enforced(string mode, int revision)
    {
        await StartInAuditAsync();
        _hostInTrial = EndpointText.Host(mode, revision, wanted: 2);

        await AssertTrialFailsAsync("the agent has not enforced the policies yet", Fake);
    }

    [Theory]
    [InlineData("ingress", 2, "its policies are enforced")]
    [InlineData("none", 2, "has not taken its policies yet")]
    [InlineData("audit-ingress", 1, "has not taken its policies yet")]
    public async Task No_trial_starts_before_the_node_audits_the_current_policies(string mode, int revision, string found)
    {
        await StartInAuditAsync();
        _hostInAudit = EndpointText.Host(mode, revision, wanted: 2);

        await AssertTrialFailsAsync(found, Fake);

        Assert.Empty(_trials);
    }

    [Fact]
    public async Task Control_planes_are_tested_one_at_a_time()
    {
        await StartInAuditAsync();
        _onEnforced = _ => Assert.Single(_trials, trial => trial.Value);
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);

        await EnforcementTrial.For(Fake.Context(journal)).RunAsync([.. Fake.Desired.Spec.ControlPlanes], Cancel);

        Assert.Equal(3, _trials.Count);
    }

    [Theory]
    [InlineData(true, "audit-ingress", true, "policy-trial spec")]
    [InlineData(true, "ingress", true, "policy-trial spec")]
    [InlineData(false, "audit-ingress", true, "policy-trial spec cilium-agents")]
    [InlineData(false, "none", false, "spec host-audit cilium-agents")]
    public async Task Policy_enforce_tests_the_policies_before_they_drop_anything(
        bool isReleaseInAudit,
        string mode,
        bool hasPolicies,
        string added
    )
    {
        var run = await StartInAuditAsync();
        var release = run.Facts.Cluster.Release! with { Values = new JsonObject { ["policyAuditMode"] = isReleaseInAudit } };
        var policies = run.Desired.Policies.Where(_ => hasPolicies).ToDictionary(policy => policy.Id, policy => policy.Content);
        run.Facts.Cluster = run.Facts.Cluster with { Release = release, Objects = policies };
        _hostInAudit = EndpointText.Host(mode, 2, 2);

        var phases = await EnforceOperation.AddPhasesAsync(run, UpPhases.Phases, new("cluster.yaml", "before", "after", "edit"), Cancel);

        Assert.Equal(added, string.Join(' ', phases.Except(UpPhases.Phases).Select(phase => phase.Id)));
        Assert.Equal(hasPolicies ? "policy-trial" : "spec", phases.First(phase => phase.Planner is not null).Id);
    }

    [Fact]
    public async Task Policy_enforce_is_refused_while_the_mode_of_an_agent_or_the_release_is_unknown()
    {
        var run = await StartInAuditAsync();

        _hostInAudit = "error dialing backend";
        await AssertRefusedAsync("error dialing backend");

        run.Facts.Cluster = run.Facts.Cluster with { Release = null };
        await AssertRefusedAsync("the Cilium release could not be read");

        async Task AssertRefusedAsync(string found)
        {
            var error = await Assert.ThrowsAsync<SlipwayException>(() =>
                EnforceOperation.AddPhasesAsync(run, UpPhases.Phases, edit: null, Cancel)
            );
            Assert.Contains(found, error.Found, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("data.enable-policy")]
    [InlineData("data.policy-audit-mode")]
    [InlineData("data.enable-host-firewall")]
    public async Task Corrected_policies_are_applied_before_helm_reverts_an_edit_that_ended_a_lockout(string editedPath)
    {
        var cluster = (await StartInAuditAsync()).Facts.Cluster;
        var corrected = PolicyJson.ClusterPolicy("slipway-corrected", new JsonObject { ["nodeSelector"] = new JsonObject() });
        Fake.Desired = Fake.Desired with { CiliumValues = [], Policies = [corrected] };
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var run = Fake.Context(journal);
        run.Facts.Cluster = cluster with
        {
            Release = cluster.Release! with { Values = [] },
            ReleaseDrift = new(
                [
                    new()
                    {
                        Kind = default,
                        Document = "ConfigMap/cilium-config",
                        Path = editedPath,
                    },
                ],
                Deleted: [],
                Gap: null
            ),
        };

        await PolicyModeChange.For(run).PrepareUpgradeAsync(Cancel);

        Assert.NotNull(await Fake.GetAsync(corrected.Id, Cancel));
    }

    [Fact]
    public async Task The_Cilium_phase_repeats_the_check_for_harmful_changes_before_it_acts()
    {
        var refusal = new SlipwayException(FailureReason.Unsafe, "harmful");
        var run = await StartInAuditAsync();
        var phase = CiliumPhase.For(run, throwIfHarmful: () => throw refusal);

        Assert.Same(refusal, await Record.ExceptionAsync(() => phase.ApplyAsync([PlannedAction.Update("cilium", "upgrade")], Cancel)));
        Assert.Empty(run.Effects.Done);
    }

    private async Task AssertTrialFailsAsync(string found, ITalosFleet fleet)
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var run = Fake.Context(journal);
        var trial = new EnforcementTrial(fleet, AgentPods.For(run), run.Wanted, run.Effects, run.Log, run.Clock, () => false);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => trial.RunAsync(Cancel));

        Assert.Equal((FailureReason.Unsafe, "cp1"), (error.Reason, error.Node));
        Assert.Contains(found, error.Found, StringComparison.Ordinal);
        Assert.DoesNotContain(_trials, started => started.Value || started.Key != "cp1");
    }

    private async Task<RunContext> StartInAuditAsync()
    {
        Fake.Desired = Fake.Desired with
        {
            CiliumValues = new JsonObject { ["policyAuditMode"] = true },
            Policies = [PolicyJson.ClusterPolicy("slipway-a", new JsonObject { ["nodeSelector"] = new JsonObject() })],
        };
        await UpAsync();
        Fake.OnAgent = RunInAgent;
        return await ObserveAsync();
    }

    private async Task<RunContext> ObserveAsync()
    {
        var run = Fake.Context(new ReadOnlyJournal(""));
        await ClusterStatus.JudgeAsync(run, checkups: false, Cancel);
        return run;
    }

    private string? RunInAgent(string node, IReadOnlyList<string> command)
    {
        switch (command)
        {
            case [_, _, _, EnforcementSwitch.Name, ..]:
                _trials[node] = true;
                _onEnforced(Fake.Nodes[node]);
                return "";
            case [.., "PolicyAuditMode=Enabled"]:
                _trials.TryUpdate(node, newValue: false, comparisonValue: true);
                return "";
            case [_, "endpoint", ..]:
                return _trials.GetValueOrDefault(node) ? _hostInTrial : _hostInAudit;
            default:
                return null;
        }
    }
}
