using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Network.Policies.Simulation;

public sealed class ControlTrafficTests
{
    [Theory]
    [InlineData("50000/tcp", "val-1", "operators")]
    [InlineData("50000/tcp", "val-1", "cp-1")]
    [InlineData("10250/tcp", "val-1", "cp-1")]
    [InlineData("4240/tcp", "cp-1", "val-1")]
    [InlineData("4244/tcp", "val-1", "pod kube-system")]
    [InlineData("6443/tcp", "cp-1", "operators")]
    [InlineData("6443/tcp", "cp-1", "val-1")]
    [InlineData("6443/tcp", "cp-1", "pod kube-system")]
    [InlineData("50001/tcp", "cp-1", "val-1")]
    [InlineData("2379/tcp", "cp-1", "a node like cp-1")]
    [InlineData("2380/tcp", "cp-1", "a node like cp-1")]
    [InlineData("8472/udp", "cp-1", "val-1")]
    [InlineData("53/udp", "name servers", "cp-1")]
    [InlineData("123/udp", "time servers", "cp-1")]
    [InlineData("8001/udp", "other validators", "val-1")]
    public void A_policy_that_denies_everything_is_reported_for_each_essential_connection(string port, string to, string from)
    {
        const string DenyAll =
            """{"nodeSelector": {}, "ingressDeny": [{"fromEntities": ["all"]}], "egressDeny": [{"toEntities": ["all"]}]}""";
        var spec = Clusters.Usual with { Network = Clusters.Usual.Network with { Tunnel = TunnelProtocol.Vxlan } };
        var policy = PolicyJson.ClusterPolicy("deny-all", JsonNode.Parse(DenyAll)!.AsObject());

        var blocked = ControlTraffic.FindCut(spec, new PolicySimulation([policy]));

        Assert.Matches($@"\({port}\) of {to}.* from {from}", string.Join('\n', blocked));
        Assert.Equal(blocked, ControlTraffic.FindCut(spec, new PolicySimulation([policy], audit: true)));
    }

    [Theory]
    [InlineData("192.0.2.0/24")] // Operators
    [InlineData("10.244.0.0/16")] // Pods
    [InlineData("10.96.0.0/12")] // Services
    [InlineData("10.0.0.21/32")] // A node
    [InlineData("10.0.0.10/32")] // The endpoint
    public void Denied_networks_never_include_the_cluster_or_its_operators(string range)
    {
        var spec = Clusters.Usual.WithPolicies(policies => policies with { DenyCidrs = ["0.0.0.0/0", range] });

        Assert.Contains(range, Assert.Single(DenyPolicies.Denied(spec)).Except);
    }
}
