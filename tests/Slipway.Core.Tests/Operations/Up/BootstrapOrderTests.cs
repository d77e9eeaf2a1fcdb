using Slipway.Core.Planning;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Operations.Up;

public sealed class BootstrapOrderTests
{
    private readonly DesiredState _desired = Sample.Desired(controlPlanes: 1);

    [Fact]
    public void A_wiped_worker_is_awaited_before_the_bootstrap()
    {
        var blank = Sample.Blank(_desired);
        var observed = blank with { Local = blank.Local with { Wiped = new HashSet<string> { "w1" } } };

        Assert.Equal(["cp1", "w1"], BootstrapOrder.NodesBefore(_desired, observed).Select(node => node.Name));
    }

    [Fact]
    public void A_worker_whose_network_Slipway_kept_is_awaited_before_the_bootstrap()
    {
        var blank = Sample.Blank(_desired);
        var nodes = blank.Nodes.ToDictionary();
        nodes["w1"] = nodes["w1"] with { NetworkKey = "# Written by Slipway before a wipe; 'slipway up' deletes it." };
        nodes["w2"] = nodes["w2"] with { NetworkKey = "addresses: []" };

        Assert.Equal(["cp1", "w1"], BootstrapOrder.NodesBefore(_desired, blank with { Nodes = nodes }).Select(node => node.Name));
    }
}
