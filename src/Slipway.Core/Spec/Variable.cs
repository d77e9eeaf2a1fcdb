using System.Text.RegularExpressions;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>The value of a variable for config patches.</summary>
/// <param name="IsText">False for a number or a boolean.</param>
internal sealed partial record Variable(string Text, bool IsText)
{
    public const string NamePattern = "[A-Za-z_][A-Za-z0-9_]*";

    public static bool IsName(string text) => Name().IsMatch(text);

    public static Variable Read(YamlScalarNode scalar) =>
        new(
            scalar.Value ?? "",
            YamlScalars.KindOf(scalar) is not (YamlScalarKind.Boolean or YamlScalarKind.Integer or YamlScalarKind.Float)
        );

    public YamlScalarNode ToYaml() => IsText ? YamlOutput.Text(Text) : new(Text) { Style = ScalarStyle.Plain };

    [GeneratedRegex($@"^{NamePattern}\z", RegexOptions.CultureInvariant)]
    private static partial Regex Name();
}
