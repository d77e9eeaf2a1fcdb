using System.Text.Json.Nodes;
using Slipway.Cli.Commands.Network;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Testing.Clusters;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Policies.Simulation;

/// <summary>Tests connections that do not end at a node's own address: those to its resolver, and those that go on to a pod.</summary>
public sealed class SimulatedPathsTests
{
    private const string Live = """
        [
          {"kind": "Service", "metadata": {"name": "web"}, "status": {"loadBalancer": {"ingress": [{"ip": "203.0.113.5"}]}},
           "spec": {"externalIPs": ["10.0.0.21"], "ports": [{"port": 443, "nodePort": 30443}]}},
          {"kind": "Service", "metadata": {"name": "udp"}, "spec": {"ports": [{"port": 99, "nodePort": 30099, "protocol": "UDP"}]}},
          {"kind": "Pod", "metadata": {"name": "a"}, "spec": {"nodeName": "val-1", "containers": [{"ports": [{"hostPort": 81}]}]}},
          {"kind": "Pod", "metadata": {"name": "b"}, "spec": {"nodeName": "cp-1", "containers": [{"ports": [{"hostPort": 82}]}]}},
          {"kind": "Pod", "metadata": {"name": "c"},
           "spec": {"nodeName": "val-1", "hostNetwork": true, "containers": [{"ports": [{"hostPort": 83}]}]}}
        ]
        """;

    [Theory]
    [InlineData("val-1", 30443, PolicyOutcome.Unknown)]
    [InlineData("val-1", 443, PolicyOutcome.Unknown)]
    [InlineData("203.0.113.5", 443, PolicyOutcome.Unknown)]
    [InlineData("val-1", 81, PolicyOutcome.Unknown)]
    [InlineData("val-1", 82, PolicyOutcome.Dropped)]
    [InlineData("val-1", 83, PolicyOutcome.Dropped)]
    [InlineData("val-1", 30099, PolicyOutcome.Dropped)]
    public void Host_policies_do_not_decide_a_forwarded_port(string to, int port, PolicyOutcome outcome)
    {
        var spec = Clusters.Usual;
        var live = JsonNode.Parse(Live)!.AsArray().Select(one => Manifest.Read(one!.AsObject()));
        var policies = new PolicySimulation(PolicySet.For(spec)) { Forwarded = new(spec, new([]), [.. live], name => name) };

        Assert.Equal(outcome, policies.Judge(ClusterEnds.Stranger(spec), NetworkEndArgument.Parse(spec, "--to", to), port).Outcome);
    }

    [Theory]
    [InlineData("val-1", PolicyOutcome.Allowed)]
    [InlineData("10.0.0.21", PolicyOutcome.Allowed)]
    [InlineData("198.51.100.21", PolicyOutcome.Dropped)]
    public void Jupiter_reaches_another_nodes_RPC_only_at_its_InternalIP(string to, PolicyOutcome outcome)
    {
        var hosted = Clusters.Usual.Nodes[^1] with
        {
            Address = "198.51.100.21",
            Interface = new() { Name = "eth0", Addresses = ["198.51.100.21/31"] },
            PrivateInterface = new() { Name = "eth1", Addresses = ["10.0.0.21/24"] },
        };
        var spec = Clusters.Usual with { Nodes = [Clusters.Usual.Nodes[0], hosted] };
        var policies = new PolicySimulation(PolicySet.For(spec));

        Assert.Equal(outcome, policies.Judge(ClusterEnds.JupiterPod(spec), NetworkEndArgument.Parse(spec, "--to", to), 8899).Outcome);
    }

    [Theory]
    [InlineData(18, false)]
    [InlineData(19, true)]
    public void A_policy_that_closes_a_nodes_resolver_cuts_control_traffic(int minor, bool isCut)
    {
        var spec = Clusters.Usual.With(cilium => cilium with { Version = new(1, minor, 0) });
        var deny = JsonNode.Parse("""{"nodeSelector": {}, "ingress": [{"toPorts": [{"ports": [{"port": "54", "endPort": 65535}]}]}]}""");
        var policies = new PolicySimulation([.. PolicySet.For(spec), PolicyJson.ClusterPolicy("mine", deny!.AsObject())]);

        var cut = ControlTraffic.FindCut(spec, policies).Select(line => line.Split(" from ")[0]);

        Assert.Equal(isCut ? ["DNS (53/udp) of cp-1 and 2 more"] : [], cut);
    }
}
