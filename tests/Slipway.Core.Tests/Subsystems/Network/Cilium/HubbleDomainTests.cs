using Slipway.Core.Cilium;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Network.Cilium;

public sealed class HubbleDomainTests
{
    [Fact]
    public void The_relay_gets_the_DNS_domain_of_the_spec() =>
        Assert.Equal("k8s.internal", new ValueReader(Render("").CiliumValues).Text("hubble/peerService/clusterDomain"));

    [Theory]
    [InlineData("", 1)]
    [InlineData("bpf: {events: {trace: {enabled: false}}}", 1)]
    [InlineData("hubble: {peerService: {targetPort: 4244}}", 1)]
    [InlineData("hubble: {relay: {enabled: false}}", 0)]
    public void A_release_without_the_domain_is_not_changed(string values, int warnings)
    {
        var desired = Render(values);
        var observed = RunWithoutDomain(desired);

        Assert.Empty(CiliumPlanner.Plan(desired, observed));
        Assert.Equal(warnings, SingleWorker.FindWarnings(desired, observed, "clusterDomain").Count);
    }

    [Theory]
    [InlineData("hubble: {peerService: {clusterDomain: k8s.internal}}")]
    [InlineData("debug: {enabled: true}")]
    public void The_domain_is_set_on_request_or_with_another_change(string values)
    {
        var desired = Render(values);
        var observed = RunWithoutDomain(Render(""));

        Assert.Contains(Assert.Single(CiliumPlanner.Plan(desired, observed)).Changes, change => change.Path == "hubble.peerService");
        Assert.Empty(SingleWorker.FindWarnings(desired, observed, "clusterDomain"));
    }

    private static DesiredState Render(string values) =>
        SingleWorker.Render("", $"network: {{dnsDomain: k8s.internal}}\ncilium: {{version: v1.16.19, values: {{{values}}}}}");

    private static ObservedState RunWithoutDomain(DesiredState desired)
    {
        var observed = Sample.Converged(desired);
        var hubble = observed.Cluster.Release!.Values["hubble"]!.AsObject();
        var peerService = hubble["peerService"]?.AsObject() ?? [];
        peerService.Remove("clusterDomain");
        if (peerService.Count == 0)
        {
            hubble.Remove("peerService");
        }

        return observed;
    }
}
