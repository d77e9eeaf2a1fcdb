using System.Text.RegularExpressions;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Replaces variables by their values in talenv.yaml or the environment (talhelper: pkg/substitute).</summary>
internal sealed partial class TalhelperVariables
{
    private static readonly string[] s_files = ["talenv.yaml", "talenv.sops.yaml", "talenv.yml", "talenv.sops.yml"];

    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    private readonly HashSet<string> _missing = new(StringComparer.Ordinal);

    private readonly Dictionary<string, string> _encrypted = new(StringComparer.Ordinal);
    private readonly IReadOnlyDictionary<string, string?> _substitutes;
    private readonly ToolDraft _draft;

    /// <param name="substitutes">Values to use instead of encrypted variables; null leaves a variable undefined.</param>
    public TalhelperVariables(ToolDraft draft, IReadOnlyDictionary<string, string?> substitutes)
    {
        _draft = draft;
        _substitutes = substitutes;
        foreach (var file in s_files)
        {
            var stored = draft.Folder.Read(file) ?? "";
            var findings = new List<Diagnostic>();
            var visible = ListEntries(SopsFile.ReadDocuments(stored));
            var plain = visible.Where(entry => !SopsFile.IsCiphertext(entry.Value)).Select(entry => entry.Name).ToHashSet();
            var text = draft.Decrypt(file, stored);
            if (text is { Length: > 0 })
            {
                draft.Output.VariableFiles.Add(new(file, text));
            }

            foreach (var (name, value) in text is null ? visible : ListEntries(YamlText.Load(file, text, findings)))
            {
                if (!SopsFile.IsCiphertext(value))
                {
                    _values[name] = value.Text() ?? "";
                }

                if (value.TextOrNothing().Contains("${", StringComparison.Ordinal))
                {
                    draft.Output.Note($"{file}: the value of {name} is imported literally; talhelper may have expanded a variable in it");
                }

                // Track the variable even without the decryption key: under 'sops exec-env', its value comes from the environment.
                if (!plain.Contains(name))
                {
                    _encrypted[name] = file;
                }
            }

            findings.ForEach(finding =>
                draft.Output.Note($"{file}:{finding.Line}: {finding.Message}, so its variables have no values here")
            );
        }
    }

    /// <summary>The encrypted variables whose values were substituted, each with its file.</summary>
    public Dictionary<string, string> UsedEncrypted { get; } = new(StringComparer.Ordinal);

    /// <summary>True if the environment has the variable with the same value as its file, as under 'sops exec-env'.</summary>
    public bool IsExported(string name) => _draft.Folder.Variable(name) is { } value && _values.GetValueOrDefault(name, value) == value;

    /// <summary>True for a variable that was used and has no value.</summary>
    public bool Lacks(string name) => _missing.Contains(name);

    /// <summary>Substitutes the variables in a text. An undefined variable is left unchanged and reported in a note.</summary>
    /// <param name="encryptedFile">
    /// The text's file, if it is encrypted with SOPS. Notes then omit variable names, because an apparent variable may be part of a
    /// password.
    /// </param>
    public string Expand(string text, string? encryptedFile = null) => Pattern().Replace(text, found => Replacement(found, encryptedFile));

    /// <summary>Inserts the content of an encrypted file through a variable, so that it is traced like other encrypted values.</summary>
    public string InsertEncrypted(string name, string content, string file)
    {
        _values[name] = content;
        _encrypted[name] = file;
        return Expand($"${{{name}}}");
    }

    private static List<(string Name, YamlNode Value)> ListEntries(IEnumerable<YamlNode> roots) =>
        [.. roots.OfType<YamlMappingNode>().SelectMany(map => map.Children).Select(entry => (entry.Key.KeyText(), entry.Value))];

    private string? FindValue(string name)
    {
        var value = _substitutes.GetValueOrDefault(name, _values.GetValueOrDefault(name) ?? _draft.Folder.Variable(name));
        if (value is not null && _encrypted.TryGetValue(name, out var file))
        {
            UsedEncrypted[name] = file;
        }

        return value;
    }

    private string Replacement(Match found, string? encryptedFile)
    {
        // Leave comments and Talos' $patch directive unchanged; the directive needs no escaping here.
        if (!found.Value.StartsWith('$') || found.Value == "$patch")
        {
            return found.Value;
        }

        if (found.Value == "$$")
        {
            return "$";
        }

        var name = found.Groups["name"].Value;
        if (name.Length > 0 && FindValue(name) is { Length: > 0 } value)
        {
            return value;
        }

        // Do not use the default for an encrypted variable: the variable has a value, even if that value cannot be read here.
        var source = _values.GetValueOrDefault(name) is "" ? null : _encrypted.GetValueOrDefault(name);
        if (source is null && found.Groups["default"] is { Success: true } otherwise)
        {
            return otherwise.Value;
        }

        _missing.UnionWith(Placeholders.Variables(found.Value));
        _draft.Output.NotePlaceholder(
            (source, encryptedFile) switch
            {
                (not null, _) when _substitutes.ContainsKey(name) =>
                    $"{found.Value} is encrypted, and cluster.yaml would show it in plain text. If that is acceptable, delete the written "
                        + $"files. Then move the variable to talenv.yaml and import again, or import inside 'sops exec-env {source}'",
                (not null, _) =>
                    $"{found.Value} is encrypted in {source}: delete the written files, and import again with sops and its key",
                (_, not null) => $"a variable in {encryptedFile} has no value in talenv.yaml: 'slipway validate' shows where",
                _ => $"{found.Value} has no value in talenv.yaml: replace it in cluster.yaml and patches",
            }
        );
        return found.Value;
    }

    /// <summary>
    /// Matches a comment line, an escaped $, or a variable. The last alternative matches variables with unsupported operators.
    /// </summary>
    [GeneratedRegex(
        @"^[ \t]*#.*$|\$\$|\$(?<name>\w+)|\$\{(?<name>\w+)(?::?[-=](?<default>[^}$]*))?\}|\$\{[^}]*\}",
        RegexOptions.CultureInvariant | RegexOptions.Multiline
    )]
    private static partial Regex Pattern();
}
