using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Rollbacks;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Refusals;

public sealed class MtuRefusalsTests
{
    private const string Refused = "refuses.*MTU 9000.*w1.*eth0.*1500";

    [Theory]
    [InlineData("", "", Refused + ".*interface: {name: eth0}")]
    [InlineData("patches: [{apiVersion: v1alpha1, kind: DHCPv4Config, name: eth0}]", "", Refused + ".*patch")]
    [InlineData("patches: [{machine: {network: {interfaces: [{deviceSelector: {physical: true}, dhcp: true}]}}}]", "", Refused)]
    [InlineData("interface: {name: eth0, mtu: 1500}", "cilium: {values: {MTU: 9000}}", Refused + ".*cilium.values")]
    [InlineData("patches: [{machine: {network: {interfaces: [{deviceSelector: {physical: true}, dhcp: true, mtu: 9000}]}}}]", "", "^$")]
    [InlineData("interface: {name: eth0}", "", "^$")]
    [InlineData("interface: {name: enx020000000021}", "", "^$")]
    [InlineData("interface: {name: bond0, bond: {members: [{name: eth0}, {name: eth1}]}}", "", "^$")]
    [InlineData("", "network: {mtu: 1500}", "^$")]
    [InlineData("", "cilium: {values: {MTU: 0}}", "^$")]
    public void Cilium_is_not_installed_with_a_larger_MTU_than_the_links_will_have(string workerKeys, string clusterKeys, string pattern)
    {
        var desired = SingleWorker.Render(workerKeys, clusterKeys);
        var running = Sample.Converged(desired);

        Assert.Matches(pattern, Plan(desired, Sample.Blank(desired)));
        Assert.Matches(pattern, Plan(desired, running with { Cluster = running.Cluster with { Release = null } }));
    }

    [Fact]
    public void The_MTU_of_a_running_Cilium_is_not_raised_above_the_links() =>
        Assert.Matches(Refused, Plan(SingleWorker.Render(""), Sample.Converged(SingleWorker.Render("", "network: {mtu: 1500}"))));

    [Fact]
    public void A_cluster_that_already_has_the_mismatch_only_gets_a_warning()
    {
        var running = Sample.Converged(SingleWorker.Render(""));
        var changed = SingleWorker.Render("", "cilium: {values: {debug: {enabled: true}}}");

        Assert.Matches("^Cilium's MTU 9000", Plan(changed, running));
        Assert.Matches("^Cilium's MTU 9000", Plan(changed, running with { Cluster = ClusterObservation.Nothing }));
    }

    [Fact]
    public void A_rollback_may_restore_a_release_with_the_mismatch()
    {
        var before = SingleWorker.Render("");
        var now = SingleWorker.Render("", "network: {mtu: 1500}");
        var running = Sample.Converged(now).WithWorker(worker => worker with { Links = [Subjects.Nic("eth0", "10.20.0.21", 1500)] });
        var former = new FormerState { Release = new FormerRelease(1, running.Cluster.Release!.Chart, before.CiliumValues) };

        Assert.Matches(Refused, Plan(RollbackTarget.Create(now, running, former), running));
        Assert.Empty(RollbackRefusals.Find(now, running, former));
    }

    [Fact]
    public void The_hint_does_not_cut_off_a_second_NIC()
    {
        var desired = SingleWorker.Render("");
        LinkObservation[] links = [Subjects.Nic("eth0", "10.20.0.21", 9000), Subjects.Nic("eth1", "10.10.0.21", 1500, index: 3)];
        var observed = Sample.Blank(desired).WithWorker(worker => worker with { Links = links });

        Assert.Matches("eth1: 1500.*any other link", Assert.Single(SingleWorker.FindWarnings(desired, observed, "Cilium's MTU")));
    }

    private static string Plan(DesiredState desired, ObservedState observed)
    {
        var nic = Subjects.Nic("eth0", "10.20.0.21", 1500) with { AltNames = ["enx020000000021"] };
        observed = observed.WithWorker(worker => worker with { Links = [nic] });
        return string.Concat(SingleWorker.FindWarnings(desired, observed, "Cilium's MTU"));
    }
}
