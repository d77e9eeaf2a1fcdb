using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;

namespace Slipway.MachineConfig.Validation;

/// <summary>Reports document kinds that the Talos version does not know, because Talos then rejects the whole config.</summary>
internal static class KnownKindsRule
{
    public static void Check(ValidationContext context)
    {
        foreach (var document in context.Documents)
        {
            if (!FieldCatalog.Talos.Kinds.TryGetValue(document.Kind, out var kind))
            {
                context.Unknown(
                    document.Root,
                    "kind",
                    $"unknown kind {document.Kind}",
                    DidYouMean.Hint(document.Kind, FieldCatalog.Talos.Kinds.Keys)
                );
            }
            else if (kind.Since > context.Talos)
            {
                context.Error(
                    document.Root,
                    "kind",
                    $"{document.Label} needs Talos {kind.Since}; this config is for {context.Talos}",
                    hint: OlderForm(document)
                );
            }
            else if (!document.IsLegacy && document.ApiVersion != "v1alpha1")
            {
                context.Error(document.Root, "apiVersion", $"unknown apiVersion {document.ApiVersion} of {document.Kind}", "v1alpha1");
            }
        }
    }

    private static string OlderForm(ConfigDocument document) =>
        LegacyFieldMapping.FindPaths(document) is { Count: > 0 } paths
            ? $"on earlier versions, use {string.Join(" and ", paths)} of the v1alpha1 document"
            : "the v1alpha1 document has no such setting: leave it out for nodes of this version, or upgrade them";
}
