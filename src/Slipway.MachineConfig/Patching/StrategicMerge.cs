using System.Text.RegularExpressions;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>
/// Implements Talos' strategic merge (pkg/machinery/config/merge/merge.go) on YAML nodes. Talos merges decoded structs, so this class looks
/// up each node's Go type in the type table. Everything else stays as it was written.
/// </summary>
internal sealed partial class StrategicMerge(ReleaseLine talos, PatchFindings findings)
{
    /// <summary>
    /// True from Talos 1.12, where an explicit zero in a pointer field overrides the existing value. Earlier versions ignore it like any
    /// other zero.
    /// </summary>
    private readonly bool _zeroesOverride = talos >= new ReleaseLine(1, 12);

    /// <summary>The patch document, used as the location of findings about fields that the patch omits.</summary>
    private YamlNode? _patch;

    /// <summary>Merges a patch document into its counterpart, in place.</summary>
    public void Document(ConfigDocument left, YamlMappingNode right)
    {
        _patch = right;
        if (TalosTypes.For(talos).OfKind(left.Kind) is { } type)
        {
            Struct(type, left.Root, right, "");
        }
        else
        {
            Unknown(left.Root, right);
        }
    }

    /// <summary>Merges two values, where null means absent. If <paramref name="left"/> is a collection, it is modified in place.</summary>
    /// <param name="overwrite">
    /// True for the value of a pointer field on Talos 1.12 or later, where an explicit zero overrides the existing value.
    /// </param>
    private YamlNode? Value(MergeType type, YamlNode? left, YamlNode? right, string path, bool overwrite = false)
    {
        if (type.Pointer)
        {
            if (right.IsNil())
            {
                return left;
            }

            return left.IsNil() ? right : Value(type with { Pointer = false }, left, right, path, overwrite: _zeroesOverride);
        }

        return type.Form switch
        {
            MergeForm.Boolean or MergeForm.Always => right.IsNil() ? Lost(type, left, path) : right,
            MergeForm.Struct => StructValue(type.Struct!, left, right, path),
            _ when right.IsNil() => left,
            MergeForm.Text or MergeForm.Integer or MergeForm.Amount or MergeForm.Duration or MergeForm.Enumeration => MergeScalar(
                type,
                left,
                right!,
                overwrite
            ),
            MergeForm.Bytes => right,
            MergeForm.Url => UrlMerge.Merge(left, right!),
            MergeForm.Fixed => Fixed(left, right!, path),
            MergeForm.Any => left.IsNil() ? right : Dynamic(left!, right!, path),
            MergeForm.Map or MergeForm.Arguments => Map(type, left, right!, path),
            MergeForm.List => List(type, left, right!, path),
            MergeForm.KeyedMerge or MergeForm.KeyedSwap => Keyed(type, left, right!, path),
            MergeForm.Pem => Pem(type, left, right!, path),
            _ => Unknown(left, right!),
        };
    }

    private static YamlNode MergeScalar(MergeType type, YamlNode? left, YamlNode right, bool overwrite)
    {
        // Talos stores a size in two fields, bytes and a percentage. When both are set, the bytes win.
        var isSize = type.Form == MergeForm.Text && type.Format == ScalarFormat.Size;
        if (isSize && IsPercentage(right) && left is YamlScalarNode { Value.Length: > 0 } && !IsPercentage(left))
        {
            return left;
        }

        return IsZero(type, right) && !overwrite ? left ?? right : right;
    }

    private static bool IsPercentage(YamlNode? node) => node.Text()?.Contains('%', StringComparison.Ordinal) == true;

    private static bool IsZero(MergeType type, YamlNode node)
    {
        var text = node.Text();
        return text is not null
            && type.Form switch
            {
                MergeForm.Integer or MergeForm.Amount => Scalars.IsZeroNumber(text),
                MergeForm.Duration => Scalars.IsZeroDuration(text),
                MergeForm.Enumeration => text.Equals(type.Zero, StringComparison.OrdinalIgnoreCase),
                _ => text.Length == 0,
            };
    }

    /// <summary>
    /// Drops a value and warns about it, because Talos clears this field when a patch contains its struct but omits the field.
    /// </summary>
    private YamlNode? Lost(MergeType type, YamlNode? left, string path)
    {
        if (left.IsNil() || (type.Form == MergeForm.Boolean && left.Text() is "false" or "False" or "FALSE"))
        {
            return left;
        }

        findings.Warning(
            _patch,
            path,
            "the value is lost: Talos clears it when a patch of this document does not repeat it",
            "repeat the value in the patch"
        );
        return null;
    }

    private YamlNode? StructValue(MergeStruct type, YamlNode? left, YamlNode? right, string path)
    {
        if (right.IsNil())
        {
            // In Go, a non-pointer struct exists even if the patch omits it. Its zero values are merged, which can clear fields in the
            // config.
            if (left is YamlMappingNode present && type.Losing.Count > 0)
            {
                Struct(type, present, new YamlMappingNode(), path);
            }

            return left;
        }

        if (right is not YamlMappingNode rightMap)
        {
            return WrongForm(left, right!, path, "a map");
        }

        if (left.IsNil())
        {
            return right;
        }

        if (left is not YamlMappingNode leftMap)
        {
            return WrongForm(left, right!, path, left!.FormName());
        }

        Struct(type, leftMap, rightMap, path);
        return left;
    }

    private void Struct(MergeStruct type, YamlMappingNode left, YamlMappingNode right, string path)
    {
        foreach (var (key, value) in right.Children)
        {
            var name = key.KeyText();
            if (type.Fields.TryGetValue(name, out var field))
            {
                Field(key, field, left, value, path);
            }
            else
            {
                left.Put(key, value.IsNil() ? left.Find(name) ?? value : Unknown(left.Find(name), value));
            }
        }

        foreach (var (name, field) in type.Losing)
        {
            if (right.Find(name) is null)
            {
                Field(NodeExtensions.Key(name), field, left, null, path);
            }
        }
    }

    private void Field(YamlNode key, MergeType type, YamlMappingNode left, YamlNode? right, string path)
    {
        var name = key.KeyText();
        var before = left.Find(name);
        var after = Value(type, before, right, Join(path, name));
        if (!ReferenceEquals(before, after))
        {
            left.Put(key, after);
        }
    }

    private YamlNode? Fixed(YamlNode? left, YamlNode right, string path)
    {
        if (left.IsNil())
        {
            return right;
        }

        findings.Error(
            right,
            path,
            "Talos cannot merge this value with the existing value",
            hint: "delete the old one first, in a separate patch with $patch: delete"
        );
        return left;
    }

    private YamlNode? WrongForm(YamlNode? left, YamlNode right, string path, string expected)
    {
        findings.Error(right, path, $"{right.FormName()} cannot be merged here", expected);
        return left;
    }

    private static string Join(string path, string key) => path.Length == 0 ? key : $"{path}.{key}";
}

/// <summary>
/// Merges URLs as Talos does. Talos decodes an endpoint into Go's url.URL, so scheme, host, path, query and fragment each override only
/// when the patch has them. For example, patching <c>https://127.0.0.1:6443/</c> with <c>https://10.0.0.1</c> gives
/// <c>https://10.0.0.1/</c>. URLs are split as in RFC 3986, appendix B.
/// </summary>
internal static partial class UrlMerge
{
    public static YamlNode Merge(YamlNode? left, YamlNode right)
    {
        if (left.IsNil() || left is not YamlScalarNode { Value.Length: > 0 } old || right is not YamlScalarNode patch)
        {
            return right;
        }

        var merged = Merge(old.Value!, patch.Value ?? "");
        return merged == patch.Value ? right : new YamlScalarNode(merged) { Style = patch.Style };
    }

    public static string Merge(string left, string right)
    {
        var a = Pattern().Match(left);
        var b = Pattern().Match(right);
        var scheme = Pick(a, b, "scheme");
        var host = Pick(a, b, "host");
        var user = Pick(a, b, "user");
        var path = Pick(a, b, "path");
        var query = Pick(a, b, "query");
        var fragment = Pick(a, b, "fragment");
        if (host.Length > 0 && path.Length > 0 && path[0] != '/')
        {
            path = $"/{path}";
        }

        var hasAuthority = host.Length + user.Length > 0 || a.Groups["slashes"].Success || b.Groups["slashes"].Success;
        var authority = hasAuthority ? $"//{WithSuffix(user, '@')}{host}" : "";
        return WithSuffix(scheme, ':') + authority + path + WithPrefix('?', query) + WithPrefix('#', fragment);

        static string WithPrefix(char prefix, string part) => part.Length > 0 ? prefix + part : "";
        static string WithSuffix(string part, char suffix) => part.Length > 0 ? part + suffix : "";
    }

    private static string Pick(Match left, Match right, string part) =>
        right.Groups[part].Length > 0 ? right.Groups[part].Value : left.Groups[part].Value;

    [GeneratedRegex(
        @"^((?<scheme>[A-Za-z][A-Za-z0-9+.-]*):)?((?<slashes>//)((?<user>[^/?#@]*)@)?(?<host>[^/?#]*))?(?<path>[^?#]*)(\?"
            + @"(?<query>[^#]*))?(#(?<fragment>.*))?$",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.Singleline
    )]
    private static partial Regex Pattern();
}
