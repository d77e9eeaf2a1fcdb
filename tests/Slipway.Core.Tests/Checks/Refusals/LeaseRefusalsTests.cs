using Slipway.Core.Configs;
using Slipway.Core.Failures;
using Slipway.Core.Identity;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Refusals;

public sealed class LeaseRefusalsTests
{
    private const string Lease = "10.9.0.143";

    [Theory]
    [InlineData("10.9.0.21/24", @"\A\z")]
    [InlineData("10.9.0.31/24", $"set 'address: 10.9.0.31' and 'maintenanceAddress: {Lease}'")]
    [InlineData(null, "write 'addresses' and 'gateway'")]
    public void A_machine_at_its_lease_is_installed_only_if_its_config_has_its_address(string? configured, string hint)
    {
        var (desired, observed) = AtLease(1, new() { Name = "eth0", Addresses = configured is null ? [] : [configured] });

        Assert.Matches(hint, string.Concat(LeaseRefusals.Find(desired, observed).Select(refusal => refusal.Hint)));
    }

    [Fact]
    public void A_control_plane_does_not_give_up_the_lease_that_is_the_endpoint()
    {
        var (desired, observed) = AtLease(1, new() { Name = "eth0", Addresses = ["10.9.0.21/24"] });
        desired = desired with { Spec = desired.Spec with { Endpoint = new($"https://{Lease}:6443") } };

        var refusal = Assert.Single(LeaseRefusals.Find(desired, observed));
        Assert.Contains(ChangeRefusals.Find(desired, observed), other => other.Message == refusal.Message);

        Assert.Equal(new ManualStep.EditSpec(Node: null, "endpoint", "https://10.9.0.21:6443"), refusal.Step!.Manual);
    }

    [Fact]
    public void A_node_that_runs_at_its_lease_gets_its_static_address_by_a_reset()
    {
        var (desired, observed) = AtLease(1, new() { Name = "eth0", Addresses = ["10.9.0.21/24"] });

        var step = new NodeFixes(desired.Spec, desired.Spec.Nodes[0], observed).FollowTo(Lease);

        Assert.Equal(AdvisedCommand.ResetNode("cp1"), Assert.Single(step.Options).Command);
    }

    [Fact]
    public void One_machine_does_not_become_two_nodes()
    {
        var (desired, observed) = AtLease(2, new() { Name = "eth0", Addresses = ["10.9.0.21/24"] });

        Assert.Equal(["cp1", "w1"], Assert.Single(LeaseRefusals.Find(desired, observed)).Nodes);
    }

    [Fact]
    public void A_silent_lease_is_named_with_its_reason()
    {
        var spec = AtLease(1, new() { Name = "eth0" }).Desired.Spec;
        var failure = new NodeFailure(FailureReason.Unreachable, "too slow");
        var seen = new NodeObservation
        {
            Name = "cp1",
            Mode = NodeMode.Unreachable,
            Failure = failure,
            LeaseFailure = failure,
        };

        Assert.Contains(
            $"{Lease} (too slow)",
            MaintenanceAddressCheck.AddStep("", spec, spec.Nodes[0], seen).Text,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("0-1", 0)]
    [InlineData("1-2", 1)]
    public void RPS_on_a_CPU_that_the_blank_machine_lacks_is_only_a_warning(string cpus, int warnings)
    {
        var (desired, observed) = AtLease(1, new() { Name = "eth0", RpsCpus = CpuSet.Parse(cpus) });

        Assert.Equal(warnings, ConfigWarnings.Find(desired, observed).Count());
    }

    private static (DesiredState Desired, ObservedState Observed) AtLease(int count, InterfaceSpec link)
    {
        var sample = Sample.Desired(controlPlanes: 1, workers: count - 1);
        var nodes = sample
            .Spec.Nodes.Select(node => node with { Address = "10.9.0.21", MaintenanceAddress = Lease, Interface = link })
            .ToList();
        var desired = sample with { Spec = sample.Spec with { Nodes = nodes } };
        var seen = nodes.ToDictionary(node => node.Name, node => Sample.Maintenance(node) with { Lease = Lease, Threads = 2 });
        return (desired, Sample.Blank(desired) with { Nodes = seen });
    }
}
