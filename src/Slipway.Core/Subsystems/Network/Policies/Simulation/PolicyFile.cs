using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Reads user-written Cilium policies from YAML or JSON.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PolicyFile
{
    /// <summary>
    /// Returns the policies and CIDR groups in the file, and adds a finding for everything that Cilium's agents would reject.
    /// </summary>
    /// <param name="file">The file name to report in findings.</param>
    /// <param name="cilium">The Cilium version that must accept the policies.</param>
    public static IReadOnlyList<Manifest> Read(string file, string text, ReleaseVersion cilium, ICollection<Diagnostic> findings) =>
        Read(file, text, cilium, null, findings);

    /// <param name="values">The helm values of the release; null if they are unknown.</param>
    internal static IReadOnlyList<Manifest> Read(
        string file,
        string text,
        ReleaseVersion cilium,
        JsonObject? values,
        ICollection<Diagnostic> findings
    )
    {
        var manifests = YamlValues
            .ReadAll(file, text, findings)
            .SelectMany(root => root["items"] is JsonArray items ? items.OfType<JsonObject>() : [root])
            .Select(Manifest.Read)
            .ToList();
        foreach (var manifest in manifests.Where(manifest => !PolicySet.IsPolicy(manifest.Id) && manifest.Id.Kind != CidrGroups.Kind))
        {
            findings.Add(
                Diagnostic.ForFile(
                    file,
                    $"'{manifest.Id.Kind}' of '{manifest.Id.ApiVersion}' is not a Cilium policy",
                    $"{string.Join(" or ", PolicySet.Kinds.Select(kind => kind.Kind))} of {PolicySet.Kinds[0].ApiVersion}"
                )
            );
        }

        if (manifests.Count == 0 && findings.Count == 0)
        {
            findings.Add(Diagnostic.ForFile(file, "the file has no policy", "one or more Cilium policies"));
        }

        foreach (var finding in manifests.SelectMany(manifest => PolicyRules.Check(manifest, cilium, values)))
        {
            findings.Add(finding with { File = file, Path = $"{finding.File} {finding.Path}".TrimEnd() });
        }

        return manifests;
    }
}
