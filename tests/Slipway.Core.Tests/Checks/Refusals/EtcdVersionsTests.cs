using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Refusals;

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
        var messages = ChangeRefusals.Find(Pin(wanted), Observe(runs)).Select(found => found.Message);

        Assert.Equal(refusal, messages.FirstOrDefault(message => message.Contains("etcd 3", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(null, "latest", 3)]
    [InlineData("latest", null, 3)]
    [InlineData("latest", "latest", 0)]
    [InlineData(null, "v3.6.5@sha256:0123", 0)]
    public void A_change_from_or_to_a_pin_without_a_version_is_called_unknown(string? runs, string? wanted, int warnings) =>
        Assert.Equal(warnings, EtcdVersions.Warnings(Pin(wanted), Observe(runs)).Count());

    private static ObservedState Observe(string? tag)
    {
        var seen = Sample.Converged(Pin(tag));
        return seen with { Nodes = seen.Nodes.ToDictionary(node => node.Key, node => node.Value with { EtcdMemberId = node.Key }) };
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
