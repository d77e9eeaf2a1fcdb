using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Reboots;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Plans;

public sealed class SwitchAnnouncementTests
{
    [Theory]
    [InlineData(NodeMode.Maintenance, true, "w2 is in maintenance mode")]
    [InlineData(NodeMode.Unreachable, true, "w2 is unreachable")]
    [InlineData(NodeMode.Configured, false, "w2 is not ready")]
    public void A_departure_promises_no_switch_to_a_spare_that_is_down(NodeMode mode, bool isReady, string problem)
    {
        var desired = CreateDesired();
        var converged = Sample.Converged(Sample.Desired());
        var machines = converged.Nodes.ToDictionary();
        machines["w2"] = machines["w2"] with { Mode = mode, Fingerprint = null };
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

    [Fact]
    public void A_departure_promises_no_switch_to_a_spare_without_a_StatefulSet()
    {
        var desired = CreateDesired();
        var departure = new Departure(desired.Spec.Workers.First()) { Returns = true };

        var plan = LeavingPlan.Create([departure], desired, desired, ObserveStatefulSets(["w1"]), goesOn: false).Plan;

        var drain = Assert.Single(plan.Actions, action => action.Phase == DeparturePlanner.DrainId);
        var consequences = string.Join('\n', drain.Consequences);
        Assert.Contains("w2 has no StatefulSet of main", consequences, StringComparison.Ordinal);
        Assert.DoesNotContain("the identity first moves", consequences, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RebootPlanner.Phase, "w1", false)]
    [InlineData(RebootPlanner.Phase, "w1 w2", true)]
    [InlineData(PhaseIds.Workers, "w1", false)]
    [InlineData(PhaseIds.ValidatorRestart, "w1", true)]
    public void A_phase_promises_a_switch_only_if_the_spare_has_a_StatefulSet_by_then(string id, string deployed, bool promisesSwitch)
    {
        var phase = new PhaseDefinition(
            id,
            "Stop w1",
            (desired, observed) => RebootPlanner.Plan(["w1"], entry: null, drains: true, desired, observed),
            _ => throw new NotSupportedException()
        )
        {
            FollowsStatefulSetCreation = UpPhases.Phases.Any(phase => phase.Id == id && phase.FollowsStatefulSetCreation),
        };

        var action = Assert.Single(phase.Plan(CreateDesired(), ObserveStatefulSets(deployed.Split(' '))));

        var consequences = string.Join('\n', action.Consequences);
        Assert.Equal(promisesSwitch, consequences.Contains("the identity first moves to w2", StringComparison.Ordinal));
        Assert.Equal(!promisesSwitch, consequences.Contains("no node votes while this node is down", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(NodeMode.Unreachable, "w2 is unreachable now")]
    [InlineData(NodeMode.Maintenance, "w2 is in maintenance mode now")]
    [InlineData(null, "the identity first moves to w2")]
    public void A_phase_reports_a_spare_as_down_only_if_it_was_observed_to_be(NodeMode? spareMode, string expected)
    {
        var observed = ObserveStatefulSets(["w1", "w2"]);
        var machines = observed.Nodes.ToDictionary();
        if (spareMode is { } mode)
        {
            machines["w2"] = machines["w2"] with { Mode = mode, Fingerprint = null };
        }
        else
        {
            machines.Remove("w2");
        }

        var action = PlanPhase(PlannedAction.Update("w1", "upgrade", ActionCost.Upgrade), observed with { Nodes = machines });

        Assert.Contains(expected, action.Consequences[0], StringComparison.Ordinal);
    }

    [Fact]
    public void The_upgrade_of_a_blank_machine_does_not_warn_about_its_blank_spare()
    {
        var machines = CreateDesired().Spec.Nodes.ToDictionary(node => node.Name, node => Sample.Maintenance(node));
        var observed = ObserveStatefulSets([]) with { Nodes = machines };

        var action = PlanPhase(PlannedAction.Update("w1", "upgrade", ActionCost.Upgrade), observed);

        Assert.EndsWith("the identity first moves to w2", Assert.Single(action.Consequences), StringComparison.Ordinal);
    }

    private static PlannedAction PlanPhase(PlannedAction action, ObservedState observed)
    {
        var phase = new PhaseDefinition(PhaseIds.Workers, "Stop w1", (_, _) => [action], _ => throw new NotSupportedException());
        return Assert.Single(phase.Plan(CreateDesired(), observed));
    }

    private static DesiredState CreateDesired()
    {
        var pair = new ValidatorSpec
        {
            Name = "main",
            Image = "agave",
            Nodes = ["w1", "w2"],
        };
        var sample = Sample.Desired();
        return sample with { Spec = sample.Spec with { Validators = [pair] } };
    }

    private static ObservedState ObserveStatefulSets(string[] nodes)
    {
        var members = nodes.Select(node =>
        {
            var id = new ManifestId("apps/v1", "StatefulSet", "validators", node);
            return new PairMember(node, new Manifest(id, []), PodObject: null);
        });
        var pair = new PairObservation("main", "validators", VoteAccount: null, [.. members]);
        var converged = Sample.Converged(Sample.Desired());
        return converged with { Cluster = converged.Cluster with { Pairs = [pair] } };
    }
}
