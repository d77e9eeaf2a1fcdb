using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Patching;
using Slipway.MachineConfig.Versions;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Documents;

/// <summary>
/// A base config that many nodes share. It is parsed and validated once, because parsing dominates the cost of a large config. Its
/// documents are never modified; a patch works on a copy (<see cref="SourceMap.Own"/>).
/// </summary>
public sealed class ReadConfig
{
    private readonly Dictionary<ReleaseVersion, IReadOnlyList<Diagnostic>> _checks = [];

    /// <summary>Cached validation findings by Talos version and document root. Documents without findings are omitted.</summary>
    private readonly Dictionary<ReleaseVersion, Dictionary<YamlNode, IReadOnlyList<Diagnostic>>> _verdicts = [];

    public ReadConfig(PatchSource source)
    {
        var findings = new List<Diagnostic>();
        Source = source;
        Findings = findings;
        Documents = MachineConfigText.Parse(source.Name, source.Text, findings);
        foreach (var document in Documents)
        {
            Places.Add(source, document.Root);
        }
    }

    public PatchSource Source { get; }

    /// <summary>Errors in the text itself.</summary>
    public IReadOnlyList<Diagnostic> Findings { get; }

    internal IReadOnlyList<ConfigDocument> Documents { get; }

    internal SourceMap Places { get; } = new();

    /// <summary>Finds the parts that a Talos version cannot decode.</summary>
    internal IReadOnlyList<Diagnostic> Check(ReleaseVersion talos)
    {
        if (!_checks.TryGetValue(talos, out var found))
        {
            found = PatchCheck.Check(Source.Name, Documents, talos);
            _checks.Add(talos, found);
        }

        return found;
    }

    /// <summary>
    /// True if the document belongs to this config and is unmodified. Always false for a config that Slipway generated, because the check
    /// relies on source locations, which generated text lacks.
    /// </summary>
    internal bool Has(ConfigDocument document) => Places.Has(document.Root);

    /// <summary>Validates each document that is still unchanged.</summary>
    internal IEnumerable<Diagnostic> Validate(ReleaseVersion talos, IReadOnlyList<ConfigDocument> documents)
    {
        if (!_verdicts.TryGetValue(talos, out var verdicts))
        {
            verdicts = new Dictionary<YamlNode, IReadOnlyList<Diagnostic>>(ReferenceEqualityComparer.Instance);
            _verdicts.Add(talos, verdicts);
            foreach (var document in Documents.Where(Has))
            {
                if (ConfigValidator.Check(Source.Name, document, talos, Places) is { Count: > 0 } found)
                {
                    verdicts.Add(document.Root, found);
                }
            }
        }

        return verdicts.Count == 0 ? [] : documents.SelectMany(document => verdicts.GetValueOrDefault(document.Root, []));
    }
}
