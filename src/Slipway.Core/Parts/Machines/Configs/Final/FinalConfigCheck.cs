using Slipway.Core.Configs.Rendering;
using Slipway.Core.Filter;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Compares what a node would be sent, all patches applied, with the spec. A config can be right by itself and still break the
/// cluster: Talos takes it, and the node is lost or Cilium never starts.
/// </summary>
internal static class FinalConfigCheck
{
    /// <summary>Each is one way in which a patch or a base config can contradict the spec.</summary>
    private static readonly Action<ValidationContext, RenderRequest>[] s_rules =
    [
        MachineRules.CheckInstall,
        MachineRules.CheckHostname,
        ClusterNetworkRules.CheckClusterNetwork,
        RangeSizeRules.CheckPodRanges,
        RangeSizeRules.CheckServiceRanges,
        ClusterNetworkRules.CheckEndpoint,
        KubernetesRules.CheckImageVersions,
        KubernetesRules.CheckDeniedFlags,
        ClusterNetworkRules.CheckKubePrism,
        ClusterNetworkRules.CheckTalosNetworking,
        ManifestRules.CheckNetworkPlugins,
        AddressRules.CheckNodeAddress,
        FinalLinkRules.Check,
        KubernetesRules.CheckKubeletCpus,
        KubernetesRules.CheckKubeletCertificate,
        KubernetesRules.CheckLabels,
        SystemDiskRule.Check,
        DiskKeyRules.CheckTpm,
        DiskKeyRules.CheckNodeId,
        MachineRules.CheckFiles,
        FirewallRule.Check,
        AddressRules.CheckAddressFilters,
        AddressRules.CheckOverlayNetworks,
        NodeIpRule.Check,
        LeaseServersRule.Check,
        PrerequisiteRules.CheckServiceDocuments,
        PrerequisiteRules.CheckCrds,
        (config, _) => OverriddenSettings.Check(config),
        (config, request) => PatchedFilterMode.Check(config, request.Spec, request.Node),
    ];

    /// <summary>Validates the config against Talos' rules and the spec. All rules run; none stops at the first finding.</summary>
    /// <param name="file">The config's name in findings that no user file caused.</param>
    /// <param name="sources">Where the values come from.</param>
    /// <param name="shared">The base config, whose unchanged documents were judged for other nodes already.</param>
    public static IReadOnlyList<Diagnostic> Check(
        string file,
        IReadOnlyList<ConfigDocument> documents,
        RenderRequest request,
        SourceMap sources,
        ReadConfig? shared = null
    )
    {
        var findings = new List<Diagnostic>();
        var context = new ValidationContext(file, documents, request.Spec.Talos, findings, sources);
        MachineRules.CheckRole(context, request);
        if (findings.Count > 0)
        {
            // A config of the other role breaks most rules of its own: they would hide the one mistake.
            return findings;
        }

        foreach (var rule in s_rules)
        {
            rule(context, request);
        }

        var mistakes = findings.Where(finding => finding.Severity == Severity.Error).ToList();
        var others = ConfigValidator
            .Check(file, documents, request.Spec.Talos, sources, shared)
            .Select(finding => SuggestContract(finding, request));
        return [.. findings, .. others.Where(finding => !mistakes.Exists(mistake => IsBehind(finding, mistake)))];
    }

    /// <summary>The contract decides the format of a generated base config only.</summary>
    private static Diagnostic SuggestContract(Diagnostic finding, RenderRequest request)
    {
        var hasNewFormat = request is { BaseConfig: null, Spec.Configs.Contract: null } && request.Spec.Talos.IsAtLeast(1, 14);
        return finding.IsOldForm && hasNewFormat
            ? finding with
            {
                Hint = $"{finding.Hint}, or keep the format of Talos 1.13 with 'configs: {{contract: v1.13}}' in the spec",
            }
            : finding;
    }

    /// <summary>
    /// Talos' rules would say how to write in another form what the spec does not allow in any, or blame a value of ours that a patch
    /// contradicts.
    /// </summary>
    private static bool IsBehind(Diagnostic finding, Diagnostic mistake)
    {
        var isSamePlace = (finding.Line, finding.Column) == (mistake.Line, mistake.Column);
        var isAround = $"{mistake.Path}.".StartsWith($"{finding.Path}.", StringComparison.Ordinal);
        return mistake.Line > 0 && (finding.Line == 0 || (finding.File == mistake.File && (isSamePlace || isAround)));
    }
}
