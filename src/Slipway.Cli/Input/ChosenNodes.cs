using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Talos.Connections;

namespace Slipway.Cli.Input;

/// <summary>Selects nodes of a spec by name or address. Accepts comma-separated lists.</summary>
internal static class ChosenNodes
{
    /// <summary>Returns the nodes in the order of the spec, or all <paramref name="candidates"/> when none was named.</summary>
    /// <param name="option">The option that supplied the names.</param>
    /// <exception cref="BadInputException">The spec has no such node.</exception>
    public static IReadOnlyList<NodeSpec> Select(
        ClusterSpec spec,
        IReadOnlyList<NodeSpec> candidates,
        string[] names,
        string option = "--node"
    )
    {
        var wanted = ToNames(spec, names, option);
        var unknown = wanted.FirstOrDefault(name => spec.Nodes.All(node => node.Name != name));
        if (unknown is not null)
        {
            var source = spec.IsDescription ? "cluster" : "spec";
            throw TextFiles.Bad(option, $"the {source} has no node '{unknown}'", $"one of {ListNames(spec.Nodes)}, or its address");
        }

        return names.Length == 0 ? candidates : [.. spec.Nodes.Where(node => wanted.Contains(node.Name))];
    }

    /// <exception cref="BadInputException">The names do not select exactly one node of the spec.</exception>
    public static NodeSpec SelectOne(ClusterSpec spec, string[] names, string option = "--node") =>
        Select(spec, [], [ToName(spec, names, option)], option)[0];

    /// <summary>
    /// Converts addresses to node names, in the given order. Unknown names are kept, because the cluster may have nodes that the spec
    /// lacks.
    /// </summary>
    public static IReadOnlyList<string> ToNames(ClusterSpec spec, string[] names, string option) =>
        [.. AddressLists.Split(option, names).Select(text => FindNode(spec, text, option)?.Name ?? text).Distinct()];

    /// <summary>Like <see cref="ToNames"/>, for a command that accepts exactly one node.</summary>
    public static string ToName(ClusterSpec spec, string[] names, string option) =>
        ToNames(spec, names, option) is [var name]
            ? name
            : throw TextFiles.Bad(option, "this command accepts exactly one node", "a name or address");

    private static NodeSpec? FindNode(ClusterSpec spec, string nameOrAddress, string option)
    {
        if (spec.Nodes.FirstOrDefault(node => node.Name == nameOrAddress) is { } named)
        {
            return named;
        }

        var address = TalosEndpoint.Canonical(nameOrAddress.Trim('[', ']'));
        if (spec.Nodes.FirstOrDefault(node => TalosEndpoint.Canonical(node.Address) == address) is { } addressed)
        {
            return addressed;
        }

        return spec.NodesWith(address) switch
        {
            [] => null,
            [var only] => only,
            var several => throw TextFiles.Bad(option, $"several nodes have the address {address}", $"one of {ListNames(several)}"),
        };
    }

    private static string ListNames(IEnumerable<NodeSpec> nodes) => string.Join(", ", nodes.Select(node => node.Name).Take(20));
}
