using Slipway.Core.Cilium;
using Slipway.Core.Policies;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Rehearsal.Configs;

/// <summary>A manifest in a machine config, whose objects Talos creates at the bootstrap.</summary>
/// <param name="Objects">Null if Talos cannot parse the manifest. It then only logs an error (controllers/k8s/extra_manifest.go).</param>
internal sealed record InlineManifest(string Name, IReadOnlyList<Manifest>? Objects)
{
    public static InlineManifest Parse(string? name, string? text)
    {
        var errors = new List<Diagnostic>();
        var documents = YamlValues.ReadAll("inline manifest", text ?? "", errors).ToList();
        var isValid = errors.Count == 0 && documents.TrueForAll(document => document.ContainsKey("kind"));
        return new(name ?? "", isValid ? [.. documents.Select(Manifest.Read)] : null);
    }
}
