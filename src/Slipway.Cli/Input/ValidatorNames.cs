using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Input;

/// <summary>
/// Lets the 'validator' commands accept a validator's name in place of its nodes, and a node's name in place of its validator.
/// </summary>
internal static class ValidatorNames
{
    /// <summary>Expands each validator name to its nodes. A name that matches both a node and a validator means the node.</summary>
    /// <exception cref="BadInputException">The spec has validators, and a name is neither a validator's nor a node's.</exception>
    public static string[] ToNodes(ClusterSpec spec, string[] names, string option)
    {
        return [.. ChosenNodes.ToNames(spec, names, option).SelectMany(Expand)];

        IReadOnlyList<string> Expand(string name)
        {
            if (spec.Validators.Count == 0 || spec.Nodes.Any(node => node.Name == name))
            {
                return [name];
            }

            var known = spec.Validators.SelectMany(validator => validator.Nodes.Prepend(validator.Name));
            return spec.Validators.FirstOrDefault(validator => validator.Name == name)?.Nodes
                ?? throw TextFiles.Bad(
                    option,
                    $"the spec has no node or validator '{name}'",
                    $"one of {string.Join(", ", known.Take(20))}"
                );
        }
    }

    /// <summary>Returns the name of the single selected node.</summary>
    /// <exception cref="BadInputException">The names select no node, or more than one.</exception>
    public static string ToNode(ClusterSpec spec, string[] names, string option)
    {
        var nodes = ToNodes(spec, names, option);
        return nodes.Distinct().Count() > 1
            ? throw TextFiles.Bad(option, "this command accepts exactly one node", string.Join(" or ", nodes.Distinct()))
            : ChosenNodes.ToName(spec, nodes, option);
    }

    /// <summary>Finds the validator with this name, or else the validator on the node with this name or address.</summary>
    public static ValidatorSpec? Find(ClusterSpec spec, string name, string option) =>
        spec.Validators.FirstOrDefault(validator => validator.Name == name) ?? spec.ValidatorOn(ChosenNodes.ToName(spec, [name], option));
}
