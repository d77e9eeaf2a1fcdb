using Slipway.Core.Failures;
using Slipway.Core.Operating;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.NodeLifecycle;

public sealed class EndpointWipeTests : RunTestBase
{
    [Theory]
    [InlineData("true", true, false)]
    [InlineData("true", false, true)]
    [InlineData("false", true, true)]
    [InlineData("true", true, true, "10.0.0.1")]
    public async Task The_endpoint_is_wiped_only_if_nodes_find_another_control_plane(
        string kubePrism,
        bool hasDiscovery,
        bool isRefused,
        string ciliumApiHost = "localhost"
    )
    {
        await UpAsync();
        var spec = Fake.Desired.Spec;
        var endpoint = $"https://{spec.Nodes[0].Address}:6443";
        Fake.Desired = Fake.Desired with { Spec = spec with { Endpoint = new Uri(endpoint) } };
        Fake.Desired.CiliumValues["k8sServiceHost"] = ciliumApiHost;
        var settings = $$"""
            cluster: {controlPlane: {endpoint: "{{endpoint}}"} }
            machine:
                features: {kubePrism: {enabled: {{kubePrism}} } }
            """;
        foreach (var node in Fake.Nodes.Values)
        {
            node.Config = new Sensitive(node.Config!.Reveal().Replace("machine:", settings, StringComparison.Ordinal));
            node.Discovered = hasDiscovery ? [.. spec.ControlPlanes.Select(other => other.Name)] : [];
        }

        var proposal = await Fake.Operations().PlanAsync(NodeOperations.Reset("cp1"), Cancel);

        var move = new ManualStep.EditSpec(null, "endpoint", $"https://{spec.Nodes[1].Address}:6443");
        Assert.Equal(isRefused ? move : null, proposal.Refusal?.Step!.Options[0].Manual);
    }
}
