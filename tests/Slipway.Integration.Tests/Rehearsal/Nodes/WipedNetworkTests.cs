using System.Text;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Integration.Tests.Rehearsal.Nodes;

public sealed class WipedNetworkTests
{
    private const string Static =
        "kind: LinkConfig\nname: enp1s0f0np0\naddresses: [{address: 10.5.0.21/32}]\n"
        + "routes: [{destination: 10.5.0.1/32}, {gateway: 10.5.0.1}]";

    private const string Vlan =
        "kind: VLANConfig\nname: enp1s0f0np0.7\nparent: enp1s0f0np0\nvlanID: 7\naddresses: [{address: 10.5.0.21/32}]";

    private const string Address = "addresses: [{address: 10.5.0.21/32, linkName: enp1s0f0np0, flags: permanent}]\n";

    private const string Routes =
        "routes: [{dst: 10.5.0.1/32, outLinkName: enp1s0f0np0, table: main, scope: link}, "
        + "{gateway: 10.5.0.1, outLinkName: enp1s0f0np0, table: main}]\n";

    [Theory]
    [InlineData("kind: DHCPv4Config\nname: enp1s0f0np0", null, true)]
    [InlineData(Static, null, false)]
    [InlineData(Static, Address, false)]
    [InlineData(Static, Address + Routes, true)]
    [InlineData(Static, "addresses: [{address: 10.5.0.21/32, linkName: enp1s0f0np0}]\n" + Routes, false)]
    [InlineData(Vlan, Address, false)]
    public async Task A_wiped_machine_without_DHCP_answers_only_if_META_has_its_whole_network(string document, string? key, bool answers)
    {
        using var bench = new NodeBench("v1.13.9");
        await bench.Configure(bench.Node, ConfigText.ControlPlane("n1") + $"\n---\napiVersion: v1alpha1\n{document}\n");
        if (key is not null)
        {
            bench.Node.WriteMeta(0x0a, Encoding.UTF8.GetBytes(key));
        }

        var boots = bench.Count(LedgerKind.Booted);
        bench.Node.Reset(graceful: false, reboot: true, ["STATE", "EPHEMERAL"]);
        await bench.Until(() => bench.Count(LedgerKind.Booted) > boots);

        Assert.Equal(answers ? NodeApiMode.Maintenance : NodeApiMode.Away, bench.Node.Api);
    }
}
