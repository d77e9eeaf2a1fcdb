using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>
/// Replaces <c>${name}</c> in a patch that is already parsed, so a variable's value is never parsed as YAML. A reference that makes up a
/// whole value takes the variable's type. A reference inside a longer text or a key becomes text. Unknown names are left
/// unchanged.
/// </summary>
internal sealed class Substitution(IReadOnlyDictionary<string, YamlNode> values)
{
    /// <summary>
    /// The nodes already processed. A YAML alias leads to the same node again, and an inserted value must not be searched for references.
    /// </summary>
    private readonly HashSet<YamlNode> _visited = new(ReferenceEqualityComparer.Instance);

    /// <summary>Lists the names that a text refers to without an escape.</summary>
    public static IEnumerable<string> ListNames(string text) =>
        VariableReference.List(text).Select(reference => reference.Name).Where(Variable.IsName);

    /// <summary>Changes the node in place, so that its parts keep their lines and columns.</summary>
    /// <returns>The node, or the list or mapping that replaces it.</returns>
    public YamlNode Apply(YamlNode node)
    {
        if (!_visited.Add(node))
        {
            return node;
        }

        switch (node)
        {
            case YamlScalarNode scalar:
                return ApplyToValue(scalar);
            case YamlSequenceNode list:
                for (var index = 0; index < list.Children.Count; index++)
                {
                    list.Children[index] = Apply(list.Children[index]);
                }

                break;
            case YamlMappingNode map:
                ApplyToEntries(map);
                break;
        }

        return node;
    }

    private void ApplyToEntries(YamlMappingNode map)
    {
        foreach (var (key, value) in map.Children.ToList())
        {
            map.Children[key] = Apply(value);
        }

        // Change the keys last, because the mapping can no longer look up an entry whose key has changed.
        foreach (var (key, _) in map.Children)
        {
            if (key is YamlScalarNode name && _visited.Add(name))
            {
                Interpolate(name);
            }
        }
    }

    private YamlNode ApplyToValue(YamlScalarNode scalar)
    {
        if (scalar.Value is not ['$', '{', .. var name, '}'] || !values.TryGetValue(name, out var value))
        {
            Interpolate(scalar);
            return scalar;
        }

        if (value is not YamlScalarNode replacement)
        {
            return value.Copy();
        }

        scalar.Value = replacement.Value;
        scalar.Style = replacement.Style;
        return scalar;
    }

    private void Interpolate(YamlScalarNode scalar)
    {
        if (scalar.Value is not { } text || !VariableReference.MayBeIn(text))
        {
            return;
        }

        scalar.Value = VariableReference.Fill(text, name => (values.GetValueOrDefault(name) as YamlScalarNode)?.Value);
        if (scalar.Value != text && scalar.Style is not (ScalarStyle.Literal or ScalarStyle.Folded))
        {
            // The result stays text, even if it looks like a number.
            scalar.Style = ScalarStyle.DoubleQuoted;
        }
    }
}
