using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;

namespace Slipway.MachineConfig.Documents;

/// <summary>
/// A patch of whole documents that many nodes share, parsed and validated once. Its documents are never modified; a later patch works on a
/// copy (<see cref="SourceMap.Own"/>).
/// </summary>
internal sealed class ParsedSharedPatch(PatchSource source)
{
    private readonly Dictionary<ReleaseVersion, IReadOnlyList<ConfigDocument>> _documents = [];

    /// <summary>
    /// Returns the documents as a Talos version decodes them. Empty if there is any finding, so that each node parses the text itself and
    /// reports the finding.
    /// </summary>
    public IReadOnlyList<ConfigDocument> Documents(ReleaseVersion talos)
    {
        if (!_documents.TryGetValue(talos, out var documents))
        {
            var findings = new List<Diagnostic>();
            var places = new SourceMap();
            var config = new ReadConfig(new PatchSource(source.Name, "") { IsGenerated = true });
            documents = ConfigPatcher.Apply(config, [source], talos, places, findings);
            findings.AddRange(documents.SelectMany(document => ConfigValidator.Check(source.Name, document, talos, places)));
            if (findings.Count != 0)
            {
                documents = [];
            }

            _documents.Add(talos, documents);
        }

        return documents;
    }
}
