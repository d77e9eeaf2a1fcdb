using System.ComponentModel;
using Slipway.Core.Spec.Keys;
using Slipway.Core.Spec.Reading;
using Slipway.Core.Spec.Rules;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>Reads cluster.yaml: strictly, and with every finding at once, each with its line and column.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SpecReader
{
    /// <summary>A spec of 5,000 nodes with much to say of each has some 200,000 values; more is not a spec.</summary>
    internal static readonly YamlLimits Limits = new() { Characters = 8 * 1024 * 1024, Nodes = 250_000 };

    /// <param name="file">The name that findings carry; relative paths in the spec are not resolved.</param>
    /// <param name="text">The whole file. A byte order mark and CRLF are fine.</param>
    public static SpecResult Read(string file, string text) => Open(Read(file, text, SpecRules.All));

    /// <summary>For making installers with the filter, which the spec can name only once they are made.</summary>
    public static SpecResult ReadForInstallers(string file, string text) =>
        Open(
            Read(
                file,
                text,
                SpecRules.All.Where(rule => rule != ExtensionRules.CheckExtension && rule != VersionRules.CheckInstallerArchive)
            )
        );

    /// <summary>Reads a spec to check it: an error that stops only one change is still reported as an error.</summary>
    internal static SpecResult ReadForValidation(string file, string text) => Read(file, text, SpecRules.All);

    /// <summary>For a cluster that runs although it breaks a rule: its configs must still be compared with the spec.</summary>
    internal static SpecResult ReadWithoutRules(string file, string text) => Read(file, text, []);

    /// <summary>In a spec that opens, an error that stops only one change is a warning until that change is planned.</summary>
    private static SpecResult Open(SpecResult read) =>
        read.Spec is null
            ? read
            : read with
            {
                Findings = [.. read.Findings.Select(finding => finding with { Severity = Severity.Warning })],
            };

    private static SpecResult Read(string file, string text, IEnumerable<SpecRule> rules)
    {
        var result = ReadAsWritten(file, text, rules);
        return text.Length > Limits.Characters
            ? result
            : result with
            {
                Findings = TypedText.Explain(file, text, result.Findings, mended => ReadAsWritten(file, mended, rules).Findings),
            };
    }

    private static SpecResult ReadAsWritten(string file, string text, IEnumerable<SpecRule> rules)
    {
        var findings = new SpecFindings(file);
        if (
            Root(text, file, findings) is not { } root
            || new ShapeReader(findings, new KeyPlaces(ClusterKeys.Root.Shape)).Read("", root, ClusterKeys.Root.Shape) is not { } value
        )
        {
            return new SpecResult(null, findings.Sorted);
        }

        foreach (var rule in rules)
        {
            rule(value, findings);
        }

        return new SpecResult(findings.ClosesFile ? null : ClusterKeys.Read(value), findings.Sorted);
    }

    private static YamlNode? Root(string text, string file, SpecFindings findings)
    {
        var roots = YamlText.LoadLeniently(file, text, findings.Sink, Limits);
        if (roots.Count > 1)
        {
            findings.Error("", roots[1], "unexpected second YAML document", "one document", "use one file for each cluster");
        }
        else if (roots.Count == 0 && !findings.HasErrors)
        {
            findings.WholeFile(
                "the file is empty",
                "a cluster spec",
                "'slipway init' creates one; 'slipway schema' prints the supported keys"
            );
        }

        return roots.Count > 0 ? MergeKeys.Resolve(file, roots[0], findings.Sink) : null;
    }
}

/// <summary>A spec that can be used, and everything that was found in it.</summary>
/// <param name="Spec">Null when <paramref name="Findings"/> has an error.</param>
/// <param name="Findings">In the order of the file; warnings too.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SpecResult(ClusterSpec? Spec, IReadOnlyList<Diagnostic> Findings)
{
    public bool HasErrors => Findings.Any(finding => finding.Severity == Severity.Error);
}
