using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using Slipway.MachineConfig.Validation.Kinds;
using Slipway.MachineConfig.Validation.V1Alpha1;
using Slipway.MachineConfig.Versions;

namespace Slipway.MachineConfig;

/// <summary>
/// Finds what a given Talos version would reject, before the config is sent: Talos rejects a whole config for one unknown field. Checks
/// field names, version support and structure, and leaves checking values to the node.
/// </summary>
/// <example>
/// Finds a misspelled field, and prints the right one:
/// <code>
/// var config = "version: v1alpha1\nmachine: {type: worker, sysctl: {}}";
/// var findings = ConfigValidator.Validate("worker.yaml", config, ReleaseVersion.Parse("v1.13.0"));
/// foreach (var finding in findings) Console.WriteLine(finding); // sysctls
/// </code>
/// </example>
public static class ConfigValidator
{
    /// <summary>Returns all findings, sorted by line; empty if nothing was found that this Talos version rejects.</summary>
    public static IReadOnlyList<Diagnostic> Validate(string file, string config, ReleaseVersion talos)
    {
        var findings = new List<Diagnostic>();
        var documents = MachineConfigText.Parse(file, config, findings);
        if (documents.Count == 0 && findings.Count == 0)
        {
            // Talos: "config not found" (pkg/machinery/config/configloader).
            findings.Add(
                Diagnostic.AtLine(
                    file,
                    1,
                    1,
                    "the config has no documents, and a node does not accept an empty config",
                    "machine and cluster at the top, or documents with apiVersion and kind"
                )
            );
        }

        return Sorted(findings.Concat(Check(file, documents, talos)));
    }

    /// <summary>Validates documents that are already parsed.</summary>
    /// <param name="shared">The base config that several nodes share. Its unmodified documents are validated only once.</param>
    internal static IReadOnlyList<Diagnostic> Check(
        string file,
        IReadOnlyList<ConfigDocument> documents,
        ReleaseVersion talos,
        SourceMap? sources = null,
        ReadConfig? shared = null
    )
    {
        var findings = new List<Diagnostic>(shared?.Validate(talos, documents) ?? []);
        var context = new ValidationContext(file, documents, talos, findings, sources);
        var own = new ValidationContext(
            file,
            [.. documents.Where(document => shared?.Has(document) != true && sources?.IsShared(document) != true)],
            talos,
            findings,
            sources
        );
        // All rules run, even after a finding. Rules that check one document at a time skip documents that are already validated.
        KnownKindsRule.Check(own);
        KnownFieldsRule.Check(own);
        WholeConfigRules.CheckControlPlaneOnly(context);
        OldAndNewFormRule.Check(context);
        WholeConfigRules.CheckSharedNames(context);
        KindRules.Check(own);
        V1Alpha1Rules.Check(context);
        WholeConfigRules.Check(context);
        WholeConfigRules.CheckKubeProxy(context);
        RuntimeSpecRule.Check(context);
        ContainerLimitsRule.Check(context);
        TalosWarnings.Check(context);
        return Sorted(findings);
    }

    /// <summary>Validates one document independently of the rest of the config.</summary>
    internal static IReadOnlyList<Diagnostic> Check(string file, ConfigDocument document, ReleaseVersion talos, SourceMap sources)
    {
        var findings = new List<Diagnostic>();
        var context = new ValidationContext(file, [document], talos, findings, sources);
        KnownKindsRule.Check(context);
        KnownFieldsRule.Check(context);
        KindRules.Check(context);
        return findings;
    }

    private static IReadOnlyList<Diagnostic> Sorted(IEnumerable<Diagnostic> findings) =>
        [.. findings.OrderBy(finding => finding.Line).ThenBy(finding => finding.Column)];
}
