using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Network.Policies;

public sealed class PolicyConsequencesTests
{
    [Fact]
    public void A_changed_policy_says_whom_it_lets_in_and_whom_it_shuts_out()
    {
        var live = Sample.Converged(Desired(policies => policies with { RpcClients = [RpcClient.Nodes] }));

        var plan = PolicyPlanner.Plan(Desired(policies => policies with { DenyCidrs = ["203.0.113.0/24"] }), live);

        var validators = plan.Single(action => action.Target.EndsWith("/slipway-validator-pods", StringComparison.Ordinal));
        Assert.Equal("closes RPC 8899-8900/tcp of validator pods to other nodes", Assert.Single(validators.Consequences));
        var denying = plan.Single(action => action.Target.EndsWith("/slipway-deny-nodes", StringComparison.Ordinal));
        Assert.NotEmpty(denying.Consequences);
        Assert.All(denying.Consequences, change => Assert.EndsWith(" to denied 203.0.113.0/24", change, StringComparison.Ordinal));
    }

    [Fact]
    public void Whom_only_the_old_policy_named_is_told_too()
    {
        var live = Sample.Converged(Desired(policies => policies with { JupiterClients = ["shop", "198.18.0.0/15"] }));

        var change = Assert.Single(PolicyPlanner.Plan(Desired(policies => policies), live));

        Assert.Equal(
            ["closes all ports of Jupiter API pods to namespace shop", "closes all ports of Jupiter API pods to 198.18.0.0/15"],
            change.Consequences
        );
    }

    [Fact]
    public void Names_that_Jupiters_pods_lose_or_get_are_told_as_people_write_them()
    {
        var live = Sample.Converged(Desired(policies => policies with { AllowedDomains = ["*.solana.com", "api.jup.ag", "*.jup.ag"] }));

        Assert.Equal(
            [
                "blocks Jupiter API pods from reaching these DNS names: *.jup.ag, api.jup.ag",
                "allows Jupiter API pods to reach more DNS names: *.example.org",
            ],
            Changes("*.solana.com", "*.example.org")
        );
        // The other pattern has it still.
        Assert.Empty(Changes("*.solana.com", "*.jup.ag"));
        Assert.Equal(["allows Jupiter API pods to reach more DNS names: all others"], Changes("*.solana.com", "*.jup.ag", "*"));

        IReadOnlyList<string> Changes(params string[] domains) =>
            Assert.Single(PolicyPlanner.Plan(Desired(policies => policies with { AllowedDomains = domains }), live)).Consequences;
    }

    [Fact]
    public void While_packets_are_only_reported_nothing_is_closed()
    {
        var live = Sample.Converged(Desired(policies => policies with { RpcClients = [RpcClient.Nodes] }));
        live.Cluster.Release!.Values["policyAuditMode"] = JsonValue.Create(true);

        Assert.All(PolicyPlanner.Plan(Desired(policies => policies), live), action => Assert.Empty(action.Consequences));
    }

    [Fact]
    public void A_change_of_mode_says_which_names_Jupiters_pods_lose_or_get()
    {
        var (audited, enforced) = (Desired(policies => policies, audit: true), Desired(policies => policies));

        Assert.Equal(
            ["blocks Jupiter API pods from reaching all DNS names except: cluster-internal names, *.jup.ag, *.solana.com"],
            Assert.Single(PolicyPlanner.Plan(enforced, Sample.Converged(audited))).Consequences
        );
        Assert.Equal(
            ["allows Jupiter API pods to reach more DNS names: all others"],
            Assert.Single(PolicyPlanner.Plan(audited, Sample.Converged(enforced))).Consequences
        );
        Assert.Contains(Assert.Single(CiliumPlanner.Plan(audited, Sample.Converged(enforced))).Consequences, change =>
            change.Contains("is allowed again", StringComparison.Ordinal)
        );
    }

    /// <summary>A run that was refused, or somebody's hand, may have taken the names away.</summary>
    [Fact]
    public void In_audit_mode_lost_names_come_back_whatever_the_spec_wants_afterwards()
    {
        var enforced = Desired(policies => policies);
        var live = Sample.Converged(enforced);
        live.Cluster.Release!.Values["policyAuditMode"] = true;

        var change = Assert.Single(PolicyPlanner.Plan(enforced, live));

        Assert.EndsWith("/slipway-jupiter", change.Target, StringComparison.Ordinal);
        var pod = ClusterEnds.JupiterPod(enforced.Spec);
        Assert.False(new PolicySimulation(enforced.Policies).AllowsLookup(pod, "example.com"));
        Assert.True(new PolicySimulation(AuditedPolicies.For(enforced, live.Cluster).Policies).AllowsLookup(pod, "example.com"));
    }

    [Theory]
    [InlineData("1.16.19", true)]
    [InlineData("1.17.18", false)]
    public void Before_the_first_install_a_validator_is_told_what_a_newer_Cilium_is_good_for(string version, bool told)
    {
        var desired = Desired(policies => policies);
        var spec = desired.Spec with
        {
            Cilium = desired.Spec.Cilium with { Version = ReleaseVersion.Parse(version) },
            Nodes = [.. desired.Spec.Nodes.Select(node => node with { Profile = "agave" })],
        };

        var warnings = Planner.Plan(desired with { Spec = spec }, Sample.Blank(desired)).Warnings;

        Assert.Equal(told, warnings.Any(warning => warning.Contains("has no rate limit for its events", StringComparison.Ordinal)));
    }

    private static DesiredState Desired(Func<PolicySpec, PolicySpec> change, bool audit = false)
    {
        var desired = Sample.Desired();
        var spec = desired.Spec with { Policies = change(desired.Spec.Policies with { Audit = audit }) };
        return desired with { Spec = spec, CiliumValues = CiliumValues.For(spec), Policies = PolicySet.For(spec) };
    }
}
