using System.Net;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Network.Policies.Simulation;

/// <summary>Who gets in under the policies that Slipway makes of a spec.</summary>
public sealed class GuardedTrafficTests
{
    private static readonly NetworkEnd s_operator = NetworkEnd.Outside(IPAddress.Parse("192.0.2.7"));
    private static readonly NetworkEnd s_stranger = NetworkEnd.Outside(IPAddress.Parse("198.51.100.7"));
    private static readonly NetworkEnd s_node = NetworkEnd.Node("val-2", new Dictionary<string, string>(), hasKubernetesApi: false);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_validator_in_a_pod_is_guarded_like_one_in_the_nodes_network(bool inPod)
    {
        var validator = inPod ? ClusterEnds.ValidatorPod(Clusters.Usual)! : ClusterEnds.Node(Clusters.Usual.Nodes[3]);
        var policies = Simulate(policies => policies);

        Assert.True(policies.Judge(s_stranger, validator, 8001, Transport.Udp).GetsThrough);
        Assert.False(policies.Judge(s_stranger, validator, 8899).GetsThrough);
        Assert.False(policies.Judge(s_operator, validator, 8899).GetsThrough);
        Assert.False(policies.Judge(s_node, validator, 8899).GetsThrough);
        Assert.False(policies.Judge(s_stranger, validator, 9100).GetsThrough);
        Assert.True(policies.Judge(ClusterEnds.JupiterPod(Clusters.Usual), validator, 8899).GetsThrough);
        Assert.False(policies.Judge(NetworkEnd.Pod("jupiter", new Dictionary<string, string>()), validator, 8899).GetsThrough);
    }

    [Fact]
    public void Agaves_whole_range_of_ports_opens_neither_RPC_nor_metrics()
    {
        var validator = ClusterEnds.Node(Clusters.Usual.Nodes[3]);
        var policies = Simulate(policies => policies with { Gossip = new PortRange(8000, 10000) });

        Assert.True(policies.Judge(s_stranger, validator, 8899, Transport.Udp).GetsThrough);
        Assert.Equal(
            [8000, 8898, 8901, 9961, 9968, 10000],
            ((int[])[8000, 8898, 8899, 8900, 8901, 9961, 9962, 9967, 9968, 10000, 10001]).Where(port =>
                policies.Judge(s_stranger, validator, port).GetsThrough
            )
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Operators_and_nodes_reach_RPC_where_the_spec_says_so(bool inPod)
    {
        var validator = inPod ? ClusterEnds.ValidatorPod(Clusters.Usual)! : ClusterEnds.Node(Clusters.Usual.Nodes[3]);

        var operators = Simulate(policies => policies with { RpcClients = [RpcClient.Operators] });
        var nodes = Simulate(policies => policies with { RpcClients = [RpcClient.Nodes] });

        Assert.Equal(
            (true, false),
            (operators.Judge(s_operator, validator, 8899).GetsThrough, operators.Judge(s_node, validator, 8899).GetsThrough)
        );
        Assert.Equal(
            (false, true),
            (nodes.Judge(s_operator, validator, 8899).GetsThrough, nodes.Judge(s_node, validator, 8899).GetsThrough)
        );
        Assert.False(operators.Judge(s_stranger, validator, 8899).GetsThrough);
    }

    [Fact]
    public void Jupiters_pods_are_reached_by_whom_the_spec_names()
    {
        var pod = ClusterEnds.JupiterPod(Clusters.Usual);
        var policies = Simulate(policies => policies with { JupiterClients = ["ingress-nginx", "198.51.100.0/24"] });

        Assert.True(policies.Judge(NetworkEnd.Pod("ingress-nginx", new Dictionary<string, string>()), pod, 8080).GetsThrough);
        Assert.True(policies.Judge(s_stranger, pod, 8080).GetsThrough);
        Assert.True(policies.Judge(s_node, pod, 8080).GetsThrough);
        Assert.False(policies.Judge(ClusterEnds.OtherPod(), pod, 8080).GetsThrough);
        Assert.False(Simulate(policies => policies).Judge(s_stranger, pod, 8080).GetsThrough);
    }

    [Fact]
    public void A_denied_source_reaches_no_node_and_no_pod_and_nobody_else_is_shut_out()
    {
        var spec = Clusters.Usual.WithPolicies(policies => policies with { DenyCidrs = ["198.51.100.0/24"] });
        var policies = new PolicySimulation(PolicySet.For(spec));

        foreach (var end in (NetworkEnd[])[.. spec.Nodes.Select(ClusterEnds.Node), ClusterEnds.JupiterPod(spec), ClusterEnds.OtherPod()])
        {
            Assert.False(policies.Judge(s_stranger, end, 6443).GetsThrough, end.Name);
        }

        Assert.True(policies.Judge(NetworkEnd.Outside(IPAddress.Parse("203.0.113.7")), ClusterEnds.Node(spec.Nodes[0]), 6443).GetsThrough);
    }

    [Theory]
    [InlineData("api.mainnet-beta.solana.com", true)]
    [InlineData("status.solana.com", true)]
    [InlineData("solana.com.example.org", false)]
    public void Jupiter_reaches_Solanas_hosts_by_name(string name, bool open) =>
        Assert.Equal(
            open,
            Simulate(policies => policies).Judge(ClusterEnds.JupiterPod(Clusters.Usual), NetworkEnd.Outside(name), 443).GetsThrough
        );

    private static PolicySimulation Simulate(Func<PolicySpec, PolicySpec> change) =>
        new(PolicySet.For(Clusters.Usual.WithPolicies(change)));
}
