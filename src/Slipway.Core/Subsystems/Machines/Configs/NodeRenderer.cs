using System.ComponentModel;
using Slipway.Core.Configs.Final;
using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Patching;

namespace Slipway.Core.Configs.Rendering;

/// <summary>
/// Renders one node's machine config from, in order: a base config, Slipway's patches for every node (talos-patches), the node's settings
/// in the spec, and the user's patches. It never starts from a live config, because Talos' patches append to lists.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NodeRenderer
{
    public static ConfigResult Render(RenderRequest request)
    {
        var findings = new List<Diagnostic>();
        var rendered = Render(request, findings);
        var text = HasErrors(findings) ? null : MachineConfigText.Write(rendered);
        if (text is not null && ReportedConfig.FindExcess(text) is { } excess)
        {
            findings.Add(TooLarge(request, excess));
            text = null;
        }

        return new ConfigResult(text is null ? null : new Sensitive(text), [.. findings.Distinct()]);
    }

    /// <summary>Returns only the findings, without serializing the config, which costs time and memory for a large config.</summary>
    public static IReadOnlyList<Diagnostic> Check(RenderRequest request)
    {
        var findings = new List<Diagnostic>();
        if (ReportedConfig.FindExcess(Render(request, findings).Count) is { } excess)
        {
            findings.Add(TooLarge(request, excess));
        }

        return [.. findings.Distinct()];
    }

    /// <summary>Renders the config without validating it, for an import that adds more patches. Null if a patch fails.</summary>
    internal static Sensitive? RenderUnchecked(RenderRequest request)
    {
        var findings = new List<Diagnostic>();
        var rendered = Render(request, findings, isChecked: false);
        return HasErrors(findings) ? null : new Sensitive(MachineConfigText.Write(rendered));
    }

    /// <summary>Renders the config's documents. The result is unusable if the findings contain an error.</summary>
    private static List<ConfigDocument> Render(RenderRequest request, List<Diagnostic> findings, bool isChecked = true)
    {
        var read = request.ReadBase
            ?? new ReadConfig(
                request.BaseConfig
                    ?? new PatchSource($"generated for {request.Node.Name}", ConfigGenerator.Generate(Generation(request)))
                    {
                        IsGenerated = true,
                    }
            );
        findings.AddRange(read.Findings);
        if (HasErrors(findings))
        {
            return [];
        }

        var config = new BaseConfig(request.Spec.Talos, read.Documents);
        findings.AddRange(BaseConfigRules.Check(read.Source.Name, config, request));
        if (HasErrors(findings))
        {
            return [];
        }

        var sources = new SourceMap(read.Places);
        var rendered = Patch(read, request, sources, findings).ToList();
        if (!HasErrors(findings))
        {
            PatchedKernelSettings.Enforce(rendered, sources);
            ListDuplicates.Remove(rendered);
        }

        if (isChecked && !HasErrors(findings))
        {
            // Validate the patched config: a node rejects the whole config if one document was written for another Talos version.
            findings.AddRange(FinalConfigCheck.Check($"rendered for {request.Node.Name}", rendered, request, sources, read));
        }

        return rendered;
    }

    /// <summary>Applies Slipway's patches and the user's to a base config.</summary>
    internal static IReadOnlyList<ConfigDocument> Patch(
        ReadConfig read,
        RenderRequest request,
        SourceMap sources,
        List<Diagnostic> findings
    )
    {
        var config = new BaseConfig(request.Spec.Talos, read.Documents);
        var firewall = (request.Firewall ?? new FirewallPatches()).For(request.Spec, request.Node);
        List<PatchSource> patches =
        [
            .. TalosPatches.For(config, request),
            .. NodePatches.For(config, request),
            .. firewall,
            .. request.Patches,
        ];
        if (request.Node.Role == NodeRole.ControlPlane && request.Spec.PreviousEndpoints.Count > 0)
        {
            // Add the patches for previous endpoints last, because the patches of an imported cluster may delete the certificate names that
            // they add.
            var patched = ConfigPatcher.Apply(read, patches, request.Spec.Talos, new SourceMap(read.Places), new List<Diagnostic>());
            patches.AddRange(PreviousEndpointPatches.For(new BaseConfig(request.Spec.Talos, patched), request.Spec));
        }

        var documents = ConfigPatcher.Apply(read, patches, request.Spec.Talos, sources, findings).ToList();
        FirewallMerge.Apply(documents, request, sources);
        return documents;
    }

    private static Diagnostic TooLarge(RenderRequest request, string excess) =>
        Diagnostic.ForFile(
            $"rendered for {request.Node.Name}",
            $"Slipway could not read this machine config back from its node: {excess}",
            hint: "make the node's patches and base config smaller"
        );

    private static bool HasErrors(List<Diagnostic> findings) => findings.Exists(finding => finding.ClosesFile);

    internal static GenerateRequest Generation(RenderRequest request) =>
        new()
        {
            Talos = request.Spec.Configs.Contract is { } contract && contract < request.Spec.Talos ? contract : request.Spec.Talos,
            Role = request.Node.Role,
            ClusterName = request.Spec.Name,
            Endpoint = request.Spec.Endpoint,
            Kubernetes = request.Spec.Kubernetes,
            Network = request.Spec.Network,
            Secrets = request.Secrets,
        };
}
