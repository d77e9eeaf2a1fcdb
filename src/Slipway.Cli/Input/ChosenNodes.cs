using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Input;

/// <summary>Selects the nodes given by --node.</summary>
internal static class ChosenNodes
{
    /// <summary>Returns all <paramref name="candidates"/> when --node was not given.</summary>
    /// <param name="option">The option that supplied the names.</param>
    /// <exception cref="BadInputException">The spec has no node of that name.</exception>
    public static IReadOnlyList<NodeSpec> Select(
        ClusterSpec spec,
        IReadOnlyList<NodeSpec> candidates,
        string[] names,
        string option = "--node"
    )
    {
        var unknown = names.FirstOrDefault(name => spec.Nodes.All(node => node.Name != name));
        return unknown is not null
                ? throw TextFiles.Bad(
                    option,
                    $"the spec has no node '{unknown}'",
                    $"one of {string.Join(", ", spec.Nodes.Select(node => node.Name).Take(20))}"
                )
            : names.Length == 0 ? candidates
            : [.. spec.Nodes.Where(node => names.Contains(node.Name))];
    }
}
