using Slipway.Core.Configs.Rendering;
using Slipway.Core.Filter;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Checks a node's fully patched config against the spec. A config that Talos accepts can still make the node unreachable or keep Cilium
/// from starting.
/// </summary>
internal static class FinalConfigCheck
{
    /// <summary>Each rule detects one way in which a patch or a base config can contradict the spec.</summary>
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
    /// <param name="file">The file name to use in findings that no user file caused.</param>
    /// <param name="sources">Maps each value to the file that it came from.</param>
    /// <param name="shared">The base config, whose unchanged documents were already checked for other nodes.</param>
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
            // A config for the wrong role breaks most other rules, and their findings would hide the real mistake.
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

    /// <summary>
    /// Adds a hint about configs.contract to a finding about the old config format. The hint is omitted for a user's base config, because
    /// configs.contract affects only generated configs.
    /// </summary>
    private static Diagnostic SuggestContract(Diagnostic finding, RenderRequest request)
    {
        var hasNewFormat = request is { BaseConfig: null, Spec.Configs.Contract: null } && request.Spec.Talos.IsAtLeast(1, 14);
        // No generated base config has this field, so 85-cri-limits.yaml writes the new document with either contract.
        var isFixedByOldFormat = finding.IsOldForm && finding.Path != "machine.baseRuntimeSpecOverrides";
        return isFixedByOldFormat && hasNewFormat
            ? finding with
            {
                Hint = $"{finding.Hint}, or keep the format of Talos 1.13 with 'configs: {{contract: v1.13}}' in the spec",
            }
            : finding;
    }

    /// <summary>
    /// True if a finding of Talos' validation only follows from an error that is already reported, and would mislead the user. For example,
    /// it may suggest another syntax for a setting that the spec forbids anyway, or blame a generated value that a patch contradicts.
    /// </summary>
    private static bool IsBehind(Diagnostic finding, Diagnostic mistake)
    {
        var isSamePlace = (finding.Line, finding.Column) == (mistake.Line, mistake.Column);
        var isAround = $"{mistake.Path}.".StartsWith($"{finding.Path}.", StringComparison.Ordinal);
        return mistake.Line > 0 && (finding.Line == 0 || (finding.File == mistake.File && (isSamePlace || isAround)));
    }
}
