using System.ComponentModel;
using Slipway.Core.Spec.Keys;
using Slipway.Core.Spec.Reading;
using Slipway.Core.Spec.Rules;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>Parses cluster.yaml strictly, and reports all findings at once, each with its line and column.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SpecReader
{
    /// <summary>
    /// Limits on the size of cluster.yaml. They leave room for a detailed spec of 5,000 nodes, which has about 200,000 values.
    /// </summary>
    internal static readonly YamlLimits Limits = new() { Characters = 8 * 1024 * 1024, Nodes = 250_000 };

    /// <param name="file">The file name to show in findings. Relative paths in the spec are not resolved.</param>
    /// <param name="text">The whole file. A byte order mark and CRLF are fine.</param>
    public static SpecResult Read(string file, string text) => Open(Read(file, text, SpecRules.All));

    /// <summary>
    /// Reads a spec in order to build installers. Skips the rules that require an installer with the filter, which does not exist yet.
    /// </summary>
    public static SpecResult ReadForInstallers(string file, string text) =>
        Open(
            Read(
                file,
                text,
                SpecRules.All.Where(rule => rule != ExtensionRules.CheckExtension && rule != VersionRules.CheckInstallerArchive)
            )
        );

    /// <summary>Reads a spec for validation. An error that blocks only one change is still reported as an error.</summary>
    internal static SpecResult ReadForValidation(string file, string text) => Read(file, text, SpecRules.All);

    /// <summary>
    /// Reads a spec without running the rules, so that a running cluster that violates a rule can still be compared with the spec.
    /// </summary>
    internal static SpecResult ReadWithoutRules(string file, string text) => Read(file, text, []);

    /// <summary>
    /// Downgrades the findings of a usable spec to warnings. An error that blocks only one kind of change is raised later, if such a change
    /// is planned.
    /// </summary>
    private static SpecResult Open(SpecResult read) =>
        read.Spec is null ? read : read with { Findings = [.. read.Findings.Select(finding => finding.AsWarning())] };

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
            || new ShapeReader(findings, new MisplacedKeyHints(ClusterKeys.Root.Shape)).Read("", root, ClusterKeys.Root.Shape)
                is not { } value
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

/// <summary>The result of reading a spec: the spec, if it is usable, and all findings.</summary>
/// <param name="Spec">Null if an error in <paramref name="Findings"/> makes the whole spec unusable.</param>
/// <param name="Findings">The errors and warnings, in file order.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SpecResult(ClusterSpec? Spec, IReadOnlyList<Diagnostic> Findings)
{
    public bool HasErrors => Findings.Any(finding => finding.Severity == Severity.Error);
}
