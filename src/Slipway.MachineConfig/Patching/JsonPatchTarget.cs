using System.Globalization;
using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>
/// The document that RFC 6902 operations modify. As in the library that Talos uses, a negative index counts from the end of a list, and a
/// test for null passes for a missing value.
/// </summary>
internal sealed class JsonPatchTarget(YamlNode root, MapEdits edits)
{
    public YamlNode Root { get; private set; } = root;

    /// <summary>Runs one operation. Returns null on success, or the reason for the failure.</summary>
    public string? Run(string operation, string path, string? from, YamlNode? value) =>
        operation switch
        {
            "add" => Add(path, value!),
            "remove" => Remove(path),
            "replace" => Replace(path, value!),
            "test" => Test(path, value!),
            "copy" => Get(from!, out var copied) ?? Add(path, Flushed(copied!).Copy()),
            _ => Move(from!, path),
        };

    private string? Move(string from, string path)
    {
        if (path.StartsWith(from + "/", StringComparison.Ordinal))
        {
            return $"{from} cannot be moved into itself";
        }

        return Get(from, out var moved) ?? Remove(from) ?? Add(path, moved!);
    }

    private string? Test(string path, YamlNode expected)
    {
        if (Get(path, out var found) is { } missing)
        {
            return expected.IsNil() ? null : missing;
        }

        // The found value may be a secret: it is not printed.
        return NodeComparer.Same(Flushed(found!), expected) ? null : $"the value at {path} is different";
    }

    /// <summary>Flushes pending edits before a map or list is read as a whole.</summary>
    private YamlNode Flushed(YamlNode node)
    {
        if (node is not YamlScalarNode)
        {
            edits.Flush();
        }

        return node;
    }

    private string? Add(string path, YamlNode value)
    {
        if (path.Length == 0)
        {
            Root = value;
            return null;
        }

        if (Parent(path, out var parent, out var last) is { } error)
        {
            return error;
        }

        switch (parent)
        {
            case YamlMappingNode map:
                edits.Put(map, last, value);
                return null;
            case YamlSequenceNode list:
                var count = list.Children.Count;
                if (last == "-")
                {
                    list.Add(value);
                    return null;
                }

                if (Index(last, count + 1) is not { } index)
                {
                    return $"the list has {count} elements, so nothing can be added at index {last}";
                }

                list.Children.Insert(index, value);
                return null;
            default:
                return $"nothing can be added below {parent!.FormName()}";
        }
    }

    private string? Remove(string path) => path.Length == 0 ? "the whole config cannot be removed" : Replace(path, null);

    /// <param name="value">The new value, or null to remove the old value.</param>
    private string? Replace(string path, YamlNode? value)
    {
        if (path.Length == 0)
        {
            Root = value!;
            return null;
        }

        if (Get(path, out _) is { } missing)
        {
            return missing;
        }

        _ = Parent(path, out var parent, out var last);
        if (parent is YamlMappingNode map)
        {
            edits.Put(map, last, value);
        }
        else if (parent is YamlSequenceNode list && Index(last, list.Children.Count) is { } index)
        {
            list.Children.RemoveAt(index);
            if (value is not null)
            {
                list.Children.Insert(index, value);
            }
        }

        return null;
    }

    private string? Get(string path, out YamlNode? node)
    {
        node = Root;
        return path.Length == 0 ? null : Parent(path, out var parent, out var last) ?? Child(parent!, last, path, out node);
    }

    private string? Parent(string path, out YamlNode? parent, out string last)
    {
        parent = Root;
        last = "";
        if (path[0] != '/')
        {
            return $"'{path}' is not a JSON pointer: it does not start with /";
        }

        var steps = path[1..]
            .Split('/')
            .Select(step => step.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal))
            .ToArray();
        foreach (var step in steps[..^1])
        {
            if (Child(parent!, step, path, out parent) is { } error)
            {
                return error;
            }
        }

        last = steps[^1];
        return null;
    }

    private string? Child(YamlNode parent, string step, string path, out YamlNode? child)
    {
        child = parent switch
        {
            YamlMappingNode map => edits.Find(map, step),
            YamlSequenceNode list when Index(step, list.Children.Count) is { } index => list.Children[index],
            _ => null,
        };
        return child is null ? $"there is no {path} ('{step}' is missing)" : null;
    }

    private static int? Index(string text, int count)
    {
        if (!int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var index))
        {
            return null;
        }

        if (index < 0)
        {
            index += count;
        }

        return index >= 0 && index < count ? index : null;
    }
}
