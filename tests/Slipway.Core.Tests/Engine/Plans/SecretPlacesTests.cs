using Slipway.Core.Planning;
using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.MachineConfig;

namespace Slipway.Core.Tests.Engine.Plans;

public sealed class SecretPlacesTests
{
    private const string Spec = """
        name: lab
        endpoint: https://192.0.2.11:6443
        talos: {version: v1.13.9}
        kubernetes: {version: v1.34.3}
        cilium: {version: v1.20.6, values: {cluster: {id: "${secret}", name: "${plain}"}}}
        policies: {gossip: 8000-8030}
        nodes:
          - {name: cp1, address: 192.0.2.11, role: controlplane, install: {disk: /dev/sda}}
          - {name: w1, address: 192.0.2.21, role: worker, install: {disk: /dev/sda}, profile: agave, disks: {ledger: {serial: A}}}
        validators:
          - {name: main, image: "registry.example/agave:v4.5.0", nodes: [w1], arguments: "--rpc-threads $secret --limit-ledger-size $plain"}
        """;

    private const string Link = "{apiVersion: v1alpha1, kind: LinkConfig, name: eth0, addresses: [{address: '${secret}'}]}";

    [Fact]
    public void A_number_in_helm_values_is_masked_by_its_origin()
    {
        var shown = FindPlaces("").Redact("values", "cluster: {id: 47}\nMTU: 9000");

        Assert.DoesNotContain("47", shown, StringComparison.Ordinal);
        Assert.Contains("9000", shown, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("machine: {nodeLabels: {a: 'x${secret}'}}", "v1alpha1", "machine.nodeLabels.a", true)]
    [InlineData("machine: {nodeLabels: {a: 'x${secret}'}}", "v1alpha1", "machine.nodeLabels", true)]
    [InlineData("machine: {nodeLabels: {a: 'x${secret}'}}", "v1alpha1", "machine.nodeLabels.ab", false)]
    [InlineData("machine: {nodeLabels: {a: '${plain}', b: '$${secret}'}}", "v1alpha1", "machine.nodeLabels", false)]
    [InlineData("machine: {nodeLabels: {'${plain}': '${secret}'}}", "v1alpha1", "machine.nodeLabels.a", true)]
    [InlineData("[{op: add, path: /machine/nodeLabels/a~1b, value: '${secret}'}]", "v1alpha1", "machine.nodeLabels.a/b", true)]
    [InlineData("[{op: add, path: /machine/time/servers/-, value: '${secret}'}]", "v1alpha1", "machine.time.servers[1]", true)]
    [InlineData(Link, "LinkConfig/eth0", "addresses[192.0.2.1/24]", true)]
    [InlineData(Link, "LinkConfig/eth0", "mtu", false)]
    [InlineData(Link, "LinkConfig/eth1", "", false)]
    [InlineData("", "values", "cluster.id", true)]
    [InlineData("", "values", "cluster.name", false)]
    [InlineData("", "validator", "arguments.--rpc-threads", true)]
    [InlineData("", "validator", "arguments.--limit-ledger-size", false)]
    public void Both_values_of_a_change_are_masked_by_their_origin(string patch, string document, string path, bool isMasked)
    {
        var change = new ConfigChange
        {
            Kind = ChangeKind.Changed,
            Document = document,
            Path = path,
            Before = "1",
            After = "2",
        };

        var shown = FindPlaces(patch).Mask(PlannedAction.Update("w1", "change") with { Changes = [change] }).Changes[0];

        Assert.Equal(isMasked ? ("***", "*** (changed)") : ("1", "2"), (shown.Before, shown.After));
    }

    private static SecretPlaces FindPlaces(string patch) =>
        new SecretPlaceFinder(new HashSet<string> { "secret" }).Find(
            SpecReader.Read("cluster.yaml", Spec).Spec!,
            [new PatchSource("patch.yaml", patch)]
        );
}
