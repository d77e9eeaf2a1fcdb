using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Core.Tests.Spec;

/// <summary>What the emergency switches read of a spec.</summary>
public sealed class SpecAccessTests
{
    private const string Good = """
        name: prod
        endpoint: https://10.0.0.10:6443
        talos: {version: v1.13.9}
        kubernetes: {version: v1.34.1}
        secrets: keys.yaml
        nodes:
        - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: A}}

        # A validator.
        - name: w1
          address: 10.0.0.21
          port: 50001
          role: worker
          install: {serial: B}
        xdp: {mode: observe}

        """;

    [Theory]
    [InlineData("xdp: {mode: observe}", "policies: {audti: true}")]
    [InlineData("xdp: {mode: observe}", "xdp: {mode: sometimes}")]
    [InlineData("xdp: {mode: observe}", "xdp: {mode: observe}\nxdp: {mode: off}")]
    [InlineData("xdp: {mode: observe}", "xdp: {mode: observe")]
    [InlineData("xdp: {mode: observe}", "xdp:\n\tmode: observe")]
    [InlineData("xdp: {mode: observe}", "xdp: *nowhere")]
    [InlineData("xdp: {mode: observe}", "<<<<<<< HEAD\nxdp: {}\n=======\nxdp: {mode: off}\n>>>>>>> other")]
    [InlineData("xdp: {mode: observe}", "---\nxdp: {}")]
    [InlineData("{version: v1.13.9}", "{version: \"v1.13.9}")]
    [InlineData("talos: {version: v1.13.9}", "")]
    [InlineData("install: {serial: B}", "instal: {serial: B}\n  profile: nothing")]
    public void A_mistake_in_the_rest_does_not_hide_how_to_reach_the_cluster(string old, string mistake)
    {
        foreach (
            var text in new[] { "\n", "\r\n" }.Select(end => Good.Replace(old, mistake, StringComparison.Ordinal).ReplaceLineEndings(end))
        )
        {
            Assert.Null(SpecReader.Read("cluster.yaml", text).Spec);

            List<Diagnostic> unread = [];
            var spec = SpecAccess.Read("cluster.yaml", text, unread);

            Assert.Empty(unread);
            Assert.Equal(("prod", "10.0.0.10:6443", "keys.yaml"), (spec.Name, spec.Endpoint.Authority, spec.SecretsFile));
            Assert.Equal(
                [("cp1", "10.0.0.11", 50000, NodeRole.ControlPlane), ("w1", "10.0.0.21", 50001, NodeRole.Worker)],
                spec.Nodes.Select(node => (node.Name, node.Address, node.Port, node.Role))
            );
        }
    }

    [Theory]
    [InlineData("address: 10.0.0.21", "adress: 10.0.0.21", "address", "cp1")]
    [InlineData("role: worker", "role: wroker", "wroker", "cp1")]
    [InlineData("role: worker", "role: [worker", "not valid YAML", "cp1")]
    [InlineData("  port: 50001", "\tport: 50001", "cluster.yaml:", "cp1")]
    [InlineData("{serial: A}}", "{serial: A}", "not valid YAML", "w1")]
    [InlineData("name: w1", "name: cp1", "two nodes are named cp1", "")]
    [InlineData("nodes:", "ndoes:", "no node can be read", "")]
    public void A_mistake_in_a_node_leaves_out_that_node_alone(string old, string mistake, string named, string left)
    {
        List<Diagnostic> unread = [];

        var spec = SpecAccess.Read("cluster.yaml", Good.Replace(old, mistake, StringComparison.Ordinal), unread);

        Assert.Equal(left, string.Join(' ', spec.Nodes.Select(node => node.Name)));
        Assert.Contains(named, string.Join('\n', unread), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("xdp: {mode: observe}", "xdp: {mode: observe", "main test")]
    [InlineData("image: a", "imgae: a, variables: {1: []}", "main test")]
    [InlineData("audit: true", "audit: maybe", "main test")]
    [InlineData("nodes: [w3]", "nodes: [w3", "main")]
    [InlineData("name: test", "nmae: test", "main")]
    public void A_rescue_finds_its_validator_beside_any_other_mistake(string old, string mistake, string names)
    {
        const string Validators = """
            policies: {audit: true, rpc: 9899-9900}
            validators:
            - {name: main, image: a, nodes: [w1, w2], voteAccount: Vote111111111111111111111111111111111111111, namespace: own}
            - {name: test, image: b, nodes: [w3]}
            """;
        List<Diagnostic> unread = [];

        var spec = SpecAccess.ReadWithValidators(
            "cluster.yaml",
            (Good + Validators).Replace(old, mistake, StringComparison.Ordinal),
            unread
        );

        Assert.Equal(names, string.Join(' ', spec.Validators.Select(validator => validator.Name)));
        Assert.Equal(("own", 9899, 2), (spec.Validators[0].Namespace, spec.Policies.Rpc.First, spec.Nodes.Count));
        Assert.Equal(names == "main", unread.Count > 0);
    }

    [Fact]
    public void A_mistake_in_the_endpoint_is_an_error()
    {
        var error = Assert.Throws<BadInputException>(() =>
            SpecAccess.Read("cluster.yaml", Good.Replace("endpoint:", "endpiont:", StringComparison.Ordinal), [])
        );

        Assert.Contains("endpoint", string.Join('\n', error.Diagnostics), StringComparison.Ordinal);
    }
}
