using Slipway.Core.Importing;
using Slipway.Core.Spec;

namespace Slipway.Core.Tests.Authoring.Importing;

public sealed partial class ClusterImportTests
{
    [Theory]
    [InlineData("", null)]
    [InlineData(", hostFirewall: true", true)]
    public void The_firewall_gets_its_key_only_when_more_than_the_validators_have_it(string key, bool? imported)
    {
        var text = Uniform("v1.13.9", "{name: eth0, addresses: [10.0.0.N/24], gateway: 10.0.0.1}");
        var (_, living) = CreateFrom($"{text}\npolicies: {{audit: false, gossip: 8000-8030{key}}}", "eth0", "");
        Assert.Contains(living.Nodes, node => node.Read.Named("NetworkRuleConfig", "slipway-talos") is not null);

        var result = ClusterImport.Create(living);

        Assert.Equal(imported, SpecReader.Read("cluster.yaml", result.Text).Spec!.Policies.HostFirewall);
        Assert.DoesNotContain(result.Files, file => file.Value.Reveal().Contains("NetworkRuleConfig", StringComparison.Ordinal));
    }
}
