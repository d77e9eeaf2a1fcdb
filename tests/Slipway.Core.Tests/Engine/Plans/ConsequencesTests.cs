using System.Text.Json.Nodes;
using Slipway.Core.Planning;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Plans;

/// <summary>A plan names what is lost, what cannot be taken back, and when policies begin to drop.</summary>
public sealed class ConsequencesTests
{
    [Fact]
    public void An_install_names_the_disk_that_is_overwritten_and_the_bootstrap_that_it_is_final()
    {
        var desired = Sample.Desired();
        var plan = Planner.Plan(desired, Sample.Blank(desired));
        Assert.Equal(
            ["disk /dev/sda, serial Sw1: all data is overwritten"],
            plan.Actions.Single(action => action.Target == "w1").Consequences
        );
        Assert.StartsWith(
            "cannot be undone",
            Assert.Single(plan.Actions.Single(action => action.Phase == PhaseIds.Bootstrap).Consequences),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, true, false)]
    public void The_end_of_the_audit_has_a_line_of_its_own(bool before, bool after, bool named)
    {
        var desired = Sample.Desired() with { CiliumValues = new JsonObject { ["policyAuditMode"] = before } };
        var observed = Sample.Converged(desired);
        var plan = Planner.Plan(desired with { CiliumValues = new JsonObject { ["policyAuditMode"] = after } }, observed);
        Assert.Equal(
            named,
            Assert.Single(plan.Actions).Consequences.Any(line => line.StartsWith("policies.audit: true -> false", StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("v1.34.1", "v1.35.0", true)]
    [InlineData("v1.34.1", "v1.34.3", false)]
    public void A_new_minor_of_Kubernetes_cannot_be_taken_back(string before, string after, bool final)
    {
        var desired = Sample.Desired();
        var observed = Sample.Converged(Version(before));
        var update = Planner.Plan(Version(after), observed).Actions.Single(action => action.Target == "cp1");
        Assert.Equal(final, update.Consequences.Any(line => line.Contains($"Kubernetes {before} -> {after}", StringComparison.Ordinal)));

        DesiredState Version(string version) =>
            desired with
            {
                Configs = desired.Spec.Nodes.ToDictionary(
                    node => node.Name,
                    node => new Sensitive(
                        $"{Sample.Config(node)}---\napiVersion: v1alpha1\nkind: KubeAPIServerConfig\nimage: "
                            + $"registry.k8s.io/kube-apiserver:{version}\n"
                    )
                ),
            };
    }
}
