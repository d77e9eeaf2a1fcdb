using Slipway.Core.Observing;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Refusals;

public sealed class ImageRefusalsTests
{
    [Theory]
    [InlineData("v1.13.9", "0.3.0", true)]
    [InlineData("v1.13.9", "0.3.1", false)]
    [InlineData("v1.13.9-xdp0.3.1-1a2b3c4d", "0.3.0", false)]
    [InlineData("v1.13.9-xdp0.3.0-1a2b3c4d", "0.3.1", true)]
    public void The_quarantine_is_refused_for_an_agent_that_would_refuse_it(string tag, string running, bool isRefused)
    {
        var desired = Sample.Desired(1, 1);
        var worker = desired.Spec.Nodes[1] with { Profile = "agave" };
        var xdp = new XdpSpec { Mode = FilterMode.Guard, Quarantine = true };
        desired = desired with { Spec = desired.Spec with { Nodes = [worker], Xdp = xdp, InstallerImage = $"registry.example/i:{tag}" } };

        Assert.Equal(isRefused, ImageRefusals.Find(desired, Running(worker, "slipway-xdp", running)).Any());
    }

    [Theory]
    [InlineData("slipway-xdp", true)]
    [InlineData("intel-ice-firmware", false)]
    public void A_plan_names_the_firmware_that_a_running_node_lacks(string extension, bool warns)
    {
        var desired = Sample.Desired(1, 1);
        var worker = desired.Spec.Nodes[1] with { Interface = new() { Name = "eth0" } };
        desired = desired with { Spec = desired.Spec with { Nodes = [worker] } };

        Assert.Equal(warns, ImageRefusals.Warnings(desired, Running(worker, extension, "1.0.0")).Any());
    }

    private static ObservedState Running(NodeSpec node, string extension, string version)
    {
        var seen = new NodeObservation
        {
            Name = node.Name,
            Mode = NodeMode.Configured,
            Links = [Subjects.Nic("eth0", null, 1500, driver: "ice")],
            Boot = new() { Extensions = [new(extension, version)] },
        };
        return ObservedState.Nothing with { Nodes = new Dictionary<string, NodeObservation> { [node.Name] = seen } };
    }
}
