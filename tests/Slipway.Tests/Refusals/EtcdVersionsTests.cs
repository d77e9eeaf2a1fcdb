using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.MachineConfig;
using Slipway.Tests.Planning;

namespace Slipway.Tests.Refusals;

/// <summary>The sample's Talos has etcd 3.6.</summary>
public sealed class EtcdVersionsTests
{
    [Theory]
    [InlineData(null, "v3.5.21", "etcd 3.5 does not start on the data of etcd 3.6")]
    [InlineData("v3.7.1", null, "etcd 3.6 does not start on the data of etcd 3.7")]
    [InlineData("v3.6.9", "v3.6.5", null)]
    [InlineData("v3.5.21", null, null)]
    [InlineData(null, "latest", null)]
    public void No_pin_makes_etcd_older(string? runs, string? wanted, string? refusal)
    {
        var seen = Sample.Converged(Pin(runs));
        var members = seen.Nodes.ToDictionary(node => node.Key, node => node.Value with { EtcdMemberId = node.Key });

        var messages = ChangeRefusals.Find(Pin(wanted), seen with { Nodes = members }).Select(found => found.Message);

        Assert.Equal(refusal, messages.FirstOrDefault(message => message.Contains("etcd 3", StringComparison.Ordinal)));
    }

    private static DesiredState Pin(string? tag)
    {
        var desired = Sample.Desired(3, 0);
        var etcd = tag is null ? "" : $", etcd: {{image: 'registry.example/etcd:{tag}'}}";
        return desired with
        {
            Configs = desired.Spec.Nodes.ToDictionary(
                node => node.Name,
                node => new Sensitive($"cluster: {{clusterName: sample{etcd}}}\n{Sample.Config(node)}")
            ),
        };
    }
}
