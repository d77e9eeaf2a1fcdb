using Slipway.Core.Cilium;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Refusals;

public sealed class AuditModeRefusalsTests
{
    private static readonly Manifest s_theirs = new(new("networking.k8s.io/v1", "NetworkPolicy", "default", "deny-ingress"), []);

    [Theory]
    [InlineData("{audit: false}", "{}", true)]
    [InlineData("{audit: false}", "{audit: true}", false)]
    [InlineData("{audit: false}", "{audit: false}", false)]
    [InlineData("{audit: true}", "{}", false)]
    public void Audit_mode_suspends_the_policies_of_others_only_on_request(string running, string wanted, bool isRefused)
    {
        var refusals = ChangeRefusals.Find(Desired(wanted), Observe(running, s_theirs));

        Assert.Equal(isRefused, refusals.Any(refusal => refusal.Message.Contains($"{s_theirs.Id}", StringComparison.Ordinal)));
    }

    [Fact]
    public void An_omitted_key_does_not_end_the_enforcement_of_Slipways_policies()
    {
        var refusal = Assert.Single(ChangeRefusals.Find(Desired("{}"), Observe("{audit: false}")));

        Assert.Contains("slipway-", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_cluster_without_policies_may_go_to_audit_mode() =>
        Assert.Empty(ChangeRefusals.Find(Desired("{}"), Observe("{enabled: false, audit: false}")));

    [Fact]
    public void Policies_are_suspended_by_the_release_or_by_switched_agents()
    {
        var enforced = Observe("{audit: false}", s_theirs).Cluster;

        Assert.Empty(SuspendedPolicies.Find(enforced));
        Assert.Equal([$"{s_theirs.Id}"], SuspendedPolicies.Find(enforced with { SwitchedToAudit = ["w1"] }));
        Assert.Equal([$"{s_theirs.Id}"], SuspendedPolicies.Find(Observe("{audit: true}", s_theirs).Cluster));
    }

    private static ObservedState Observe(string policies, params Manifest[] networkPolicies)
    {
        var live = Sample.Converged(Desired(policies));
        return live with { Cluster = live.Cluster with { NetworkPolicies = networkPolicies } };
    }

    private static DesiredState Desired(string policies)
    {
        var text = $$"""
            name: lab
            endpoint: https://10.0.0.11:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.33.5}
            policies: {{policies}}
            nodes: [{name: cp1, address: 10.0.0.11, role: controlplane, install: {disk: /dev/sda} }]
            """;
        var read = SpecReader.Read("cluster.yaml", text).Spec!;
        var desired = Sample.Desired();
        var spec = desired.Spec with { Policies = read.Policies, Places = read.Places };
        return desired with { Spec = spec, CiliumValues = CiliumValues.For(spec), Policies = PolicySet.For(spec) };
    }
}
