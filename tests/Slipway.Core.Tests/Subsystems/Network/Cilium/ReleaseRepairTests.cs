using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Network.Cilium;

public sealed class ReleaseRepairTests
{
    [Fact]
    public void The_repair_of_an_interrupted_change_of_the_audit_mode_announces_the_restart_of_the_agents()
    {
        var sample = Sample.Desired();
        var spec = sample.Spec with { Cilium = sample.Spec.Cilium with { Defaults = CiliumDefaults.Chart } };
        var desired = sample with
        {
            Spec = spec,
            CiliumValues = new JsonObject { ["policyAuditMode"] = true },
        };
        var converged = Sample.Converged(desired);
        var deployed = converged.Cluster.Release! with { Values = new JsonObject { ["policyAuditMode"] = false } };
        var pendingValues = AuditModeAnnotation.AddIfNeeded(deployed.Values, desired.CiliumValues);
        var pending = deployed with { Status = "pending-upgrade", Values = pendingValues, LastDeployed = deployed };

        var actions = CiliumPlanner.Plan(desired, converged with { Cluster = converged.Cluster with { Release = pending } });

        Assert.Contains(Assert.Single(actions).Consequences, line =>
            line.StartsWith("each node's agent restarts", StringComparison.Ordinal)
        );
    }
}
