using System.ComponentModel;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Support;

/// <summary>Masks an operator's files, which may hold secrets of any form in chart values, config patches and node files.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class OperatorFiles
{
    /// <inheritdoc cref="SpecSecrets.Shown"/>
    public static string CleanSpec(string yaml) => new SpecSecrets(yaml).Shown;

    /// <summary>Returns the values that <paramref name="masked"/> hides. Output from nodes and pods may repeat them anywhere.</summary>
    /// <param name="masked">The same YAML, masked by <see cref="ConfigRedactor"/>.</param>
    public static IReadOnlyList<Sensitive> FindHidden(string yaml, string masked) =>
        [
            .. Texts(yaml)
                .Zip(Texts(masked))
                .Where(pair => pair.First != pair.Second)
                .Select(pair => pair.First)
                .Distinct()
                .Select(text => new Sensitive(text)),
        ];

    private static IEnumerable<string> Texts(string yaml) =>
        Load(yaml).SelectMany(root => root.AllNodes).OfType<YamlScalarNode>().Select(scalar => scalar.Value ?? "");

    private static IReadOnlyList<YamlNode> Load(string yaml) => YamlText.Load("", yaml, new List<Diagnostic>());
}
