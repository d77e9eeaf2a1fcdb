using System.Globalization;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Validation;

/// <summary>
/// Reports fields that the Talos version does not know, and values of the wrong form. Uses two tables: the schemas record when a field was
/// added but omit deprecated fields, which Talos' Go types still contain.
/// </summary>
internal static class KnownFieldsRule
{
    private static readonly MergeType s_text = new(MergeForm.Text) { Format = ScalarFormat.Text };

    /// <summary>
    /// The placeholder that talosctl writes for a redacted key and also accepts as input (github.com/siderolabs/crypto/x509).
    /// </summary>
    private const string RedactedKey = "******";

    public static void Check(ValidationContext context)
    {
        foreach (var document in context.Documents)
        {
            var kind = FieldCatalog.Talos.Kinds.GetValueOrDefault(document.Kind);
            if (kind is null || kind.Since > context.Talos)
            {
                continue;
            }

            var type = TalosTypes.For(context.Talos).Document(document.Kind);
            Walk(context, kind, type, document.Root, "");
        }
    }

    private static void Walk(ValidationContext context, CatalogField? field, MergeType type, YamlNode node, string path)
    {
        if (node.IsNil())
        {
            return;
        }

        if (FormCheck.Expected(type, node, context.Talos) is { } expected)
        {
            context.Error(node, path, $"{Shown(type, node)} is not allowed here", expected);
            return;
        }

        switch (node)
        {
            case YamlMappingNode map when type.Form is MergeForm.Map:
                foreach (var (key, value) in map.Children)
                {
                    Walk(context, field?.Children.GetValueOrDefault("*"), type.Of, value, $"{path}.{key.KeyText()}");
                }

                break;
            case YamlMappingNode map when type.Form is MergeForm.Arguments:
                foreach (var (key, value) in map.Children.Where(pair => !IsArgument(pair.Value, context.Talos)))
                {
                    context.Error(
                        value,
                        $"{path}.{key.KeyText()}",
                        $"{value.FormName()} is not allowed here",
                        "a string, or a list of strings"
                    );
                }

                break;
            case YamlMappingNode map when type.Form is MergeForm.Struct or MergeForm.Pem:
                Fields(context, field, type, map, path);
                break;
            case YamlSequenceNode list when type.Form is MergeForm.List or MergeForm.KeyedMerge or MergeForm.KeyedSwap:
                for (var i = 0; i < list.Children.Count; i++)
                {
                    Walk(
                        context,
                        field?.Children.GetValueOrDefault("-"),
                        type.Of,
                        list.Children[i],
                        string.Create(CultureInfo.InvariantCulture, $"{path}[{i}]")
                    );
                }

                break;
        }
    }

    private static bool IsArgument(YamlNode node, ReleaseLine talos) =>
        node switch
        {
            YamlScalarNode scalar => FieldValue.Expected(s_text, scalar, talos) is null,
            YamlSequenceNode list => list.Children.All(item =>
                item is YamlScalarNode scalar && FieldValue.Expected(s_text, scalar, talos) is null
            ),
            _ => false,
        };

    /// <summary>Describes a value for a message. Includes its text only if it cannot be a secret.</summary>
    private static string Shown(MergeType type, YamlNode node) =>
        type.Format is ScalarFormat.Any or ScalarFormat.Text or ScalarFormat.Base64 or ScalarFormat.Url or ScalarFormat.Hex
        || node is not YamlScalarNode { Value: { Length: > 0 and < 60 } text }
            ? node.FormName()
            : $"{node.FormName()} '{text}'";

    private static void Fields(ValidationContext context, CatalogField? field, MergeType type, YamlMappingNode map, string path)
    {
        foreach (var (key, value) in map.Children)
        {
            var name = key.KeyText();
            var below = path.Length == 0 ? name : $"{path}.{name}";
            var known = field?.Children.GetValueOrDefault(name);
            var child = type.Struct?.Fields.GetValueOrDefault(name)
                ?? (type.Names.Contains(name) ? new MergeType(MergeForm.Text) { Format = ScalarFormat.Base64 } : null);
            if (known is not null && known.Since > context.Talos)
            {
                context.Error(key, below, $"{name} needs Talos {known.Since}; this config is for {context.Talos}");
            }
            else if (known is null && child is null)
            {
                context.Unknown(key, below, $"unknown field {name}", DidYouMean.Hint(name, Names(context, field, type)));
            }
            else if (type.Form is not MergeForm.Pem || name != "key" || value.Text() != RedactedKey)
            {
                Walk(context, known, child ?? MergeType.Unknown, value, below);
            }
        }
    }

    private static IEnumerable<string> Names(ValidationContext context, CatalogField? field, MergeType type)
    {
        var documented = field?.Children.Values.Where(child => child.Since <= context.Talos).Select(child => child.Name) ?? [];
        var hidden = type.Struct?.Fields.Keys.Where(name => field?.Children.ContainsKey(name) != true) ?? [];
        return documented.Concat(hidden).Concat(type.Names).Distinct(StringComparer.Ordinal);
    }
}
