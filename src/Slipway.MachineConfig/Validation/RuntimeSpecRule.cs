using System.Globalization;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Validation;

/// <summary>
/// Checks value types in overrides of the container runtime spec. Talos converts the overrides to JSON and decodes that
/// (cri/base_runtime_spec.go), so a quoted number is a string and fails.
/// </summary>
internal static class RuntimeSpecRule
{
    private static readonly MergeType s_spec = new TalosTypes(
        EmbeddedTable.Lines("runtime-spec.txt"),
        new ReleaseLine(int.MaxValue, 0)
    ).Document("RuntimeSpec");

    public static void Check(ValidationContext context)
    {
        Check(context, "machine.baseRuntimeSpecOverrides", s_spec, context.Find("machine.baseRuntimeSpecOverrides"));
        foreach (var document in context.Documents.Where(document => document.Kind == "CRIBaseRuntimeSpecConfig"))
        {
            Check(context, "overrides", s_spec, document.Root.Find("overrides"));
        }
    }

    private static void Check(ValidationContext context, string path, MergeType type, YamlNode? node)
    {
        if (node is null || node is YamlScalarNode scalar && YamlScalars.KindOf(scalar) == YamlScalarKind.Null)
        {
            return;
        }

        if (Expected(type, node) is { } expected)
        {
            context.Error(node, path, "the container runtime cannot read this value", expected);
            return;
        }

        if (node is YamlSequenceNode list)
        {
            foreach (var (index, item) in list.Children.Index())
            {
                Check(context, $"{path}[{index}]", type.Of, item);
            }
        }
        else if (node is YamlMappingNode map)
        {
            foreach (var (key, value) in map.Children)
            {
                var name = key.KeyText();
                var field = type.Struct is null ? type.Of : type.Struct.Fields.GetValueOrDefault(name);
                Check(context, $"{path}.{name}", field ?? MergeType.Unknown, value);
            }
        }
    }

    private static string? Expected(MergeType type, YamlNode node) =>
        type.Form switch
        {
            MergeForm.Unknown => null,
            MergeForm.Struct or MergeForm.Map => node is YamlMappingNode ? null : "a map",
            MergeForm.List => node is YamlSequenceNode ? null : "a list",
            MergeForm.Text => KindOf(node) == YamlScalarKind.Text ? null : "a string in quotes",
            MergeForm.Boolean => KindOf(node) == YamlScalarKind.Boolean ? null : "true or false, without quotes",
            _ => KindOf(node) is YamlScalarKind.Integer or YamlScalarKind.Float && IsWithin(type, node)
                ? null
                : $"a whole number of at least {type.Least.ToString(CultureInfo.InvariantCulture)}, without quotes",
        };

    private static YamlScalarKind? KindOf(YamlNode node) => node is YamlScalarNode scalar ? YamlScalars.KindOf(scalar) : null;

    /// <summary>Checks that a decimal number is an integer within the field's range. Other notations are left to Talos.</summary>
    private static bool IsWithin(MergeType type, YamlNode node) =>
        !decimal.TryParse(node.Text(), NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        || (number >= type.Least && number <= type.Most && decimal.Truncate(number) == number);
}
