using Slipway.MachineConfig.Schema;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Validation;

/// <summary>Checks whether a YAML node has the form that its field requires: a map, a list or a valid scalar.</summary>
internal static class FormCheck
{
    /// <summary>The first release whose YAML library rejects {} and [] in a scalar field.</summary>
    private static readonly ReleaseLine s_values = new(1, 13);

    /// <summary>The expected form, or null when the node fits.</summary>
    public static string? Expected(MergeType type, YamlNode node, ReleaseLine talos) =>
        type.Form switch
        {
            MergeForm.Struct or MergeForm.Map or MergeForm.Arguments or MergeForm.Pem => node is YamlMappingNode ? null : "a map",
            MergeForm.List or MergeForm.KeyedMerge or MergeForm.KeyedSwap => node is YamlSequenceNode ? null : "a list",
            MergeForm.Any or MergeForm.Unknown => null,
            _ when node is YamlScalarNode scalar => FieldValue.Expected(type, scalar, talos),
            _ when talos < s_values && IsNothing(type, node) => null,
            _ => "one value",
        };

    /// <summary>
    /// True for a collection that decodes to a scalar field's zero value: an empty map if the field's Go type is a struct, or an empty list
    /// if the field holds bytes.
    /// </summary>
    public static bool IsNothing(MergeType type, YamlNode node) =>
        node switch
        {
            YamlMappingNode { Children.Count: 0 } => type.Form == MergeForm.Always
                || type.Format is ScalarFormat.Address or ScalarFormat.AddressAndPort or ScalarFormat.Prefix or ScalarFormat.Size,
            YamlSequenceNode { Children.Count: 0 } => type.Format == ScalarFormat.Hex,
            _ => false,
        };
}
