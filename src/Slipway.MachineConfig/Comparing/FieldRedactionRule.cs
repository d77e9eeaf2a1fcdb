using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Comparing;

/// <summary>
/// The redaction rule for one field of a machine config or of Helm values. Values are secret by default. Numbers, booleans, enumerations,
/// addresses and sizes are shown because of their type, and text only in fields known to be harmless. Files, environments and unknown
/// fields are masked. Empty values are shown, so that a missing key can be noticed.
/// </summary>
/// <param name="Name">The key of the value. List items have the key of their list.</param>
/// <param name="IsHidden">True if all nested values are masked, regardless of their type.</param>
internal readonly record struct FieldRedactionRule(MergeType Type, string Name, bool IsHidden)
{
    /// <summary>The XDP agent's configuration, which Slipway generates. Its only possible secret is the path of an RPC URL.</summary>
    private const string AgentFile = "/usr/local/etc/slipway/xdp.json";

    /// <summary>Returns the redaction rule for the root of a document of this kind.</summary>
    public static FieldRedactionRule Document(string kind) => new(TalosTypes.Talos.Document(kind), "", IsHidden: false);

    /// <summary>The redaction rule for the root of untyped YAML, such as Helm chart values.</summary>
    public static FieldRedactionRule Untyped { get; } = new(MergeType.Any, "", IsHidden: false);

    public FieldRedactionRule Element() => this with { Type = DecodedValue.Element(Type) };

    /// <param name="siblings">The map that contains the key.</param>
    public FieldRedactionRule Child(string key, YamlMappingNode? siblings = null)
    {
        if (key == "content" && siblings?.Find("mountPath").Text() == AgentFile)
        {
            return new FieldRedactionRule(MergeType.Any, AgentFile, IsHidden);
        }

        // The user chooses the keys of a map, so the name of the map decides whether its values are harmless.
        var isMap = Type.Form is MergeForm.Map && Type.Of.Form is MergeForm.Text;
        var child = DecodedValue.Child(Type, key);
        return new FieldRedactionRule(
            child,
            isMap && HarmlessFields.IsHarmlessMap(Name) ? Name : key,
            IsHidden || HarmlessFields.SoundsSecret(key) || (isMap && !HarmlessFields.IsHarmlessMap(Name))
        );
    }

    /// <summary>A copy of the value with everything masked that is not known to be harmless.</summary>
    public YamlNode Mask(YamlNode node) =>
        node switch
        {
            YamlMappingNode map => MaskMap(map),
            YamlSequenceNode list => new YamlSequenceNode(list.Children.Select(Element().Mask)) { Style = list.Style },
            YamlScalarNode scalar => MaskScalar(scalar),
            _ => node,
        };

    private YamlMappingNode MaskMap(YamlMappingNode map)
    {
        var copy = new YamlMappingNode { Style = map.Style };
        foreach (var (key, value) in map.Children)
        {
            var name = key.KeyText();
            var shownName = SecretText.Mask(name);
            var shownKey = shownName == name ? key : new YamlScalarNode(shownName) { Style = ScalarStyle.DoubleQuoted };
            var isDeletion = name == "$patch" && value.Text() == "delete";
            copy.Add(shownKey, isDeletion ? value : Child(name, map).Mask(value));
        }

        return copy;
    }

    private YamlScalarNode MaskScalar(YamlScalarNode scalar)
    {
        if (FindReplacement(scalar) is not { } shown)
        {
            return scalar;
        }

        var needsQuotes = scalar.Style is ScalarStyle.Plain or ScalarStyle.Any || shown == Sensitive.Mask;
        return new YamlScalarNode(shown) { Style = needsQuotes ? ScalarStyle.DoubleQuoted : scalar.Style };
    }

    /// <summary>Returns the masked text, or null if the value may be shown unchanged.</summary>
    private string? FindReplacement(YamlScalarNode scalar)
    {
        if (scalar.IsNil() || scalar.Value is "")
        {
            return null;
        }

        var shown = Text(scalar);
        return shown == scalar.Value ? null : shown;
    }

    /// <summary>Lists every value in a node that must be masked, together with its masked form.</summary>
    public IEnumerable<(YamlScalarNode Value, string Shown)> Masked(YamlNode node)
    {
        var field = this;
        return node switch
        {
            YamlMappingNode map => map.Children.SelectMany(pair => field.Child(pair.Key.KeyText(), map).Masked(pair.Value)),
            YamlSequenceNode list => list.Children.SelectMany(field.Element().Masked),
            YamlScalarNode { Value.Length: > 0 } scalar when FindReplacement(scalar) is { } shown => [(scalar, shown)],
            _ => [],
        };
    }

    /// <summary>The displayable form of a non-empty value.</summary>
    public string Text(YamlScalarNode scalar)
    {
        var text = scalar.Value!;
        if (IsHidden)
        {
            return Sensitive.Mask;
        }

        if (Name == AgentFile)
        {
            return AgentText(text);
        }

        if (Name == "rpc" && text.Contains("://", StringComparison.Ordinal))
        {
            return SecretText.MaskAfterHost(text);
        }

        if (HarmlessFields.IsKernelArguments(Name) && Type.Form is MergeForm.Text)
        {
            return KernelArgumentText.Mask(text);
        }

        var isUntyped = Type.Form is MergeForm.Any or MergeForm.Unknown or MergeForm.Arguments;
        if (isUntyped && HarmlessText.IsPlain(text))
        {
            return text;
        }

        var harmless = Type.Form switch
        {
            MergeForm.Text => HarmlessFields.IsHarmlessText(Name),
            MergeForm.Url or MergeForm.Always => true,
            _ when isUntyped => HarmlessFields.IsHarmlessUntyped(Name) || HarmlessText.IsNumberOrBoolean(scalar),
            // The scalar appears where a map or list is expected.
            MergeForm.Struct or MergeForm.Map or MergeForm.Pem or MergeForm.List or MergeForm.KeyedMerge or MergeForm.KeyedSwap =>
                text.Length == 0 || Scalars.TypeOf(scalar) == YamlScalarKind.Null,
            _ => HarmlessText.IsWord(text),
        };
        return harmless || HarmlessText.IsCertificate(text) ? SecretText.Mask(text)
            : Name == "environment" ? SecretText.MaskAssignment(text)
            : Sensitive.Mask;
    }

    /// <summary>
    /// Parses the node if it is the XDP agent's config file, so that a diff can compare it setting by setting. Returns null for any other
    /// value.
    /// </summary>
    public YamlMappingNode? AgentSettings(YamlNode node) =>
        !IsHidden && Name == AgentFile && node is YamlScalarNode { Value: { } json } ? AgentSettings(json) : null;

    private static YamlMappingNode? AgentSettings(string json) =>
        MachineConfigText.Roots(AgentFile, json, new List<Diagnostics.Diagnostic>()) is [YamlMappingNode root] ? root : null;

    private static string AgentText(string json) =>
        AgentSettings(json) is { } root ? ConfigWriter.WriteFlow(Untyped.Mask(root)) : Sensitive.Mask;
}
