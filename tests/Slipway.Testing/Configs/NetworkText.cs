using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;

namespace Slipway.Testing.Configs;

/// <summary>Reads a node's network from a machine config, and describes it as text.</summary>
internal static class NetworkText
{
    public static IEnumerable<string> Describe(NodeNetwork network) =>
        network
            .Links.Select(link =>
                string.Join(
                    ' ',
                    [
                        $"{link.Name} {link.Kind} {link.Mtu}{(link.UsesDhcp ? " dhcp" : "")}",
                        .. link.Addresses.Select(address => $"{address}"),
                        .. link.Routes.Select(route => $"{route.Destination}>{route.Gateway}"),
                    ]
                )
            )
            .Order(StringComparer.Ordinal);

    public static NodeNetwork Read(string config, string address = "203.0.113.11")
    {
        var findings = new List<Diagnostic>();
        var documents = MachineConfigText.Parse("config", config, findings);
        Assert.Empty(findings);
        return NodeNetworkReader.Read(documents, address);
    }
}
