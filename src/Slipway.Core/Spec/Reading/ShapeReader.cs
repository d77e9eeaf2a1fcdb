using System.Globalization;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Reading;

/// <summary>
/// Validates YAML nodes against their shapes, and returns the valid input as a <see cref="SpecValue"/>. It reports every mismatch as a
/// finding, and does not stop at the first error.
/// </summary>
internal sealed partial class ShapeReader(SpecFindings findings, MisplacedKeyHints places)
{
    /// <summary>Returns the value, or reports a finding and returns null if the node does not match the shape.</summary>
    public SpecValue? Read(string path, YamlNode node, ValueShape shape)
    {
        if (HasForeignTag(node))
        {
            findings.Error(
                path,
                node,
                $"has the tag {Excerpt.Quote(node.Tag.Value)}",
                shape.Kind,
                "remove the tag; the key determines the type"
            );
            return null;
        }

        if (YamlText.IsEmpty(node) && shape is MappingShape { MayBeEmpty: true })
        {
            return new SpecValue(path, shape, node);
        }

        if (YamlText.IsEmpty(node))
        {
            findings.Error(path, node, "has no value", shape.Kind, "set a value or remove the key");
            return null;
        }

        return shape switch
        {
            MappingShape mapping => ReadMapping(path, node, mapping),
            MapShape map => ReadMap(path, node, map),
            ListShape list => ReadList(path, node, list),
            FreeShape free => node is YamlMappingNode ? new SpecValue(path, free, node) : WrongKind(path, node, free),
            EitherShape either => Read(path, node, node is YamlMappingNode ? either.Mapping : either.Text),
            CommandLineShape line when node is YamlSequenceNode => ReadList(path, node, line.Words),
            CommandLineShape when node is YamlScalarNode => new SpecValue(path, shape, node),
            _ when node is YamlScalarNode scalar => ReadScalar(path, scalar, shape),
            TextShape text when node is YamlSequenceNode list => WrongKind(path, node, shape, HintForText(list, text.Format)),
            _ => WrongKind(path, node, shape),
        };
    }

    private SpecValue? ReadMapping(string path, YamlNode node, MappingShape shape)
    {
        if (node is not YamlMappingNode mapping)
        {
            return WrongKind(path, node, shape);
        }

        var value = new SpecValue(path, shape, node);
        foreach (var (keyNode, childNode) in mapping.Children)
        {
            var name = KeyText(keyNode);
            if (shape.Find(name) is not { } key)
            {
                UnknownKey(path, keyNode, childNode, shape);
                value.LeftOut();
            }
            else if (Read(Join(path, name), childNode, key.Shape) is { } child)
            {
                value.Add(name, child);
            }
            else
            {
                value.LeftOut();
            }
        }

        var given = mapping.Children.Keys.Select(KeyText).ToHashSet(StringComparer.Ordinal);
        foreach (var missing in shape.Keys.Where(key => key.Required && !given.Contains(key.Name)))
        {
            findings.Error(
                path,
                node,
                $"key '{missing.Name}' is missing",
                missing.Shape.Kind,
                missing.Shape is TextShape text ? $"such as {missing.Name}: {text.Format.Example}" : null
            );
        }

        CheckExactlyOne(value, mapping, shape, given);
        return value;
    }

    private void CheckExactlyOne(SpecValue value, YamlMappingNode mapping, MappingShape shape, HashSet<string> given)
    {
        if (shape.ExactlyOne.Count == 0)
        {
            return;
        }

        var names = string.Join(", ", shape.ExactlyOne.SkipLast(1)) + " and " + shape.ExactlyOne[^1];
        var chosen = mapping.Children.Keys.Where(key => shape.ExactlyOne.Contains(KeyText(key))).ToList();
        if (chosen.Count == 0)
        {
            // Report nothing if an unknown key was already reported, because that key is probably a misspelling of one of these keys.
            if (given.All(name => shape.Find(name) is not null))
            {
                findings.Error(value.Path, mapping, $"none of {names} is set", "exactly one of them");
            }
        }
        else if (chosen.Count > 1)
        {
            findings.Error(
                value.Path,
                chosen[1],
                $"both {KeyText(chosen[0])} and {KeyText(chosen[1])} are set",
                $"exactly one of {names}",
                "keep only one"
            );
        }
    }

    private SpecValue? ReadMap(string path, YamlNode node, MapShape shape)
    {
        if (node is not YamlMappingNode mapping)
        {
            return WrongKind(path, node, shape);
        }

        var value = new SpecValue(path, shape, node);
        foreach (var (keyNode, childNode) in mapping.Children)
        {
            var name = KeyText(keyNode);
            if (!shape.Key.IsValid(name))
            {
                findings.Error(
                    path,
                    keyNode,
                    $"key {Excerpt.Quote(name)} is not {shape.Key.Name}",
                    shape.Key.Expected,
                    shape.Key.Hint(name)
                );
            }
            else if (Read(Join(path, name), childNode, shape.Value) is { } child)
            {
                value.Add(name, child);
                continue;
            }

            value.LeftOut();
        }

        return value;
    }

    private SpecValue? ReadList(string path, YamlNode node, ListShape shape)
    {
        if (node is not YamlSequenceNode list)
        {
            var hint = shape.Item is TextShape item && node is YamlScalarNode scalar ? HintForList(scalar.Value ?? "", item.Format) : null;
            return WrongKind(path, node, shape, hint);
        }

        if (list.Children.Count < shape.Least || list.Children.Count > shape.Most)
        {
            var expected = list.Children.Count < shape.Least ? $"at least {shape.Least}" : $"at most {shape.Most}";
            findings.Error(path, node, $"has {list.Children.Count} entries", expected);
            return null;
        }

        var value = new SpecValue(path, shape, node);
        for (var i = 0; i < list.Children.Count; i++)
        {
            if (Read(string.Create(CultureInfo.InvariantCulture, $"{path}[{i}]"), list.Children[i], shape.Item) is { } item)
            {
                value.Add(item);
            }
            else
            {
                value.LeftOut();
            }
        }

        return value;
    }

    /// <summary>
    /// True if the node has a tag that changes its type, such as <c>!!binary</c>. The standard tags for strings, mappings and lists are
    /// harmless.
    /// </summary>
    private static bool HasForeignTag(YamlNode node) =>
        !node.Tag.IsEmpty
        && !node.Tag.IsNonSpecific
        && node.Tag.Value is not ("tag:yaml.org,2002:str" or "tag:yaml.org,2002:map" or "tag:yaml.org,2002:seq");

    private void UnknownKey(string path, YamlNode keyNode, YamlNode value, MappingShape shape)
    {
        var name = KeyText(keyNode);
        var hint = DidYouMean.Suggest(name, shape.Keys.Select(key => key.Name)) is { } similar
            ? $"did you mean '{similar}'?"
            : places.Hint(name);
        findings.Error(
            path,
            keyNode,
            $"unknown key {Excerpt.Quote(name)}",
            $"one of {string.Join(", ", shape.Keys.Select(key => key.Name))}",
            shape.HintForKey?.Invoke(name)
                ?? hint
                ?? (
                    value.Anchor.IsEmpty
                        ? null
                        : "a spec cannot have a key that only holds anchors: put the anchor where the value is first used"
                )
        );
    }

    private SpecValue? WrongKind(string path, YamlNode node, ValueShape shape, string? hint = null)
    {
        var found = node switch
        {
            YamlMappingNode => "a mapping",
            YamlSequenceNode => "a list",
            YamlScalarNode scalar => Excerpt.Quote(scalar.Value),
            _ => "something else",
        };
        findings.Error(path, node, $"found {found}", shape.Kind, hint);
        return null;
    }

    private static string KeyText(YamlNode key) => (key as YamlScalarNode)?.Value ?? "";

    private static string Join(string path, string key) => path.Length == 0 ? key : $"{path}.{key}";
}
