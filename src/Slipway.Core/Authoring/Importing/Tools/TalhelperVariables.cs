using System.Text.RegularExpressions;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Replaces variables in talhelper's files by their values in talenv.yaml (talhelper: pkg/substitute/envsubst.go).</summary>
internal sealed partial class TalhelperVariables
{
    private static readonly string[] s_files = ["talenv.yaml", "talenv.sops.yaml", "talenv.yml", "talenv.sops.yml"];

    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    private readonly List<string> _notes;

    public TalhelperVariables(IToolFolder folder, List<string> notes)
    {
        _notes = notes;
        foreach (var file in s_files)
        {
            var findings = new List<Diagnostic>();
            var maps = YamlText.Load(file, folder.Read(file) ?? "", findings).OfType<YamlMappingNode>();
            foreach (var (key, value) in maps.SelectMany(map => map.Children))
            {
                _values[key.KeyText()] = value.Text() ?? "";
            }

            notes.AddRange(findings.Select(finding => $"{finding.Message}, so its variables have no values here"));
        }
    }

    /// <summary>A variable without a value stays as it is, with a note.</summary>
    public string Expand(string text) => Pattern().Replace(text, Replacement);

    private string Replacement(Match found)
    {
        if (!found.Value.StartsWith('$'))
        {
            return found.Value;
        }

        if (found.Value == "$$")
        {
            return "$";
        }

        if (_values.GetValueOrDefault(found.Groups["name"].Value) is { Length: > 0 } value)
        {
            return value;
        }

        if (found.Groups["default"] is { Success: true } otherwise)
        {
            return otherwise.Value;
        }

        _notes.Add($"{found.Value} has no value in talenv.yaml: replace it in cluster.yaml and patches");
        return found.Value;
    }

    /// <summary>A line of comment, an escaped $, or a variable; the last form is for operators that are not known here.</summary>
    [GeneratedRegex(
        @"^[ \t]*#.*$|\$\$|\$(?<name>\w+)|\$\{(?<name>\w+)(?::?[-=](?<default>[^}$]*))?\}|\$\{[^}]*\}",
        RegexOptions.CultureInvariant | RegexOptions.Multiline
    )]
    private static partial Regex Pattern();
}
