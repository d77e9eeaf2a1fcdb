using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Tests.Planning;

namespace Slipway.Tests.Leaving;

public sealed class SwitchAnnouncementTests
{
    [Theory]
    [InlineData(NodeMode.Maintenance, true, "w2 is in maintenance mode")]
    [InlineData(NodeMode.Unreachable, true, "w2 is unreachable")]
    [InlineData(NodeMode.Configured, false, "w2 is not ready")]
    public void A_departure_promises_no_switch_to_a_spare_that_is_down(NodeMode mode, bool isReady, string problem)
    {
        var pair = new ValidatorSpec
        {
            Name = "main",
            Image = "agave",
            Nodes = ["w1", "w2"],
        };
        var sample = Sample.Desired();
        var desired = sample with { Spec = sample.Spec with { Validators = [pair] } };
        var converged = Sample.Converged(sample);
        var machines = converged.Nodes.ToDictionary();
        machines["w2"] = machines["w2"] with { Mode = mode };
        var nodes = converged.Cluster.Nodes!.Select(node => node.Name == "w2" ? node with { Ready = isReady } : node);
        var observed = converged with { Nodes = machines, Cluster = converged.Cluster with { Nodes = [.. nodes] } };
        var departure = new Departure(desired.Spec.Workers.First()) { Returns = true };

        var plan = LeavingPlan.Create([departure], desired, desired, observed, goesOn: false).Plan;

        var drain = Assert.Single(plan.Actions, action => action.Phase == DeparturePlanner.DrainId);
        var consequences = string.Join('\n', drain.Consequences);
        Assert.StartsWith(problem, consequences, StringComparison.Ordinal);
        Assert.Contains("the run fails without stopping the validator", consequences, StringComparison.Ordinal);
        Assert.Contains("--skip-catch-up", consequences, StringComparison.Ordinal);
    }
}
