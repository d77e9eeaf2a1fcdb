using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;

namespace Slipway.MachineConfig.Documents;

/// <summary>
/// A patch of whole documents that many nodes get, read and judged once. Its documents are never changed; a later patch gets a copy
/// (<see cref="SourceMap.Own"/>).
/// </summary>
internal sealed class ReadPatch(PatchSource source)
{
    private readonly Dictionary<ReleaseVersion, IReadOnlyList<ConfigDocument>> _documents = [];

    /// <summary>As a Talos version decodes them. None when one has a fault: each node then reads the text and says so.</summary>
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
