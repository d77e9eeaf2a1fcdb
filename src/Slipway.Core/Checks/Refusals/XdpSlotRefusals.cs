using System.Text.RegularExpressions;
using Slipway.Core.Layouts;

namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses to let the XDP filter take a NIC's XDP slot that it currently leaves free, unless the spec sets xdpSlot explicitly. A validator
/// with zero copy cannot start while the filter holds the slot, and this shows only at the node's next boot.
/// </summary>
internal static partial class XdpSlotRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        from node in desired.ActiveNodes
        where
            node is { Client: ValidatorClient.AgaveXdp, Layout: null or { XdpSlot: null } } && AgentConfigJson.IsWanted(desired.Spec, node)
        let live = observed.Nodes.GetValueOrDefault(node.Name)?.Config
        where live is not null && Follows().IsMatch(live.Reveal()) && !Follows().IsMatch(desired.Configs[node.Name].Reveal())
        select new ChangeRefusal(
            [node.Name],
            "the XDP filter would take the XDP slot, and Agave with --xdp-zero-copy would then not start",
            $"profiles.{node.Profile}.xdpSlot",
            "a filter that leaves the slot free, and no xdpSlot in the spec",
            $"in profiles.{node.Profile}, write 'xdpSlot: follow' to change nothing, or 'xdpSlot: own' if Agave runs without zero copy"
        );

    // The quotes may be escaped, because the agent's config file is embedded as either a YAML block or a quoted string.
    [GeneratedRegex("""slot\\?"\s*:\s*\\?"follow""")]
    private static partial Regex Follows();
}
