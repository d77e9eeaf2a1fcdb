using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.Core.Spec;

namespace Slipway.Core.Validators;

/// <summary>The objects of a <see cref="ValidatorManifest"/> that an operator has applied.</summary>
/// <param name="Secret">
/// The Secret with its identity, which is never read and may not exist. Null when it is not this validator's alone: it has another name
/// than the manifest gives it, or another StatefulSet mounts it too.
/// </param>
public sealed record DeployedValidator(ManifestId StatefulSet, ManifestId? Secret)
{
    /// <summary>Finds them by what the manifests of all versions have in common, in any namespace and under any name.</summary>
    /// <param name="sets">All StatefulSets of the cluster.</param>
    internal static IReadOnlyList<DeployedValidator> Find(NodeSpec node, IReadOnlyList<Manifest> sets)
    {
        var keys = ValidatorManifest.KeysOf(node);
        var own = sets.Where(set => IsValidatorOf(node, set)).ToList();
        return
        [
            .. own.Select(set => new DeployedValidator(
                set.Id,
                Mounts(set, keys) && !sets.Except(own).Any(other => other.Id.Namespace == set.Id.Namespace && Mounts(other, keys))
                    ? new ManifestId("v1", "Secret", set.Id.Namespace, keys)
                    : null
            )),
        ];
    }

    private static bool IsValidatorOf(NodeSpec node, Manifest set) =>
        (string?)set.Content["metadata"]?["labels"]?[PolicyJson.ManagedBy] == "slipway"
        && (string?)Pod(set)?["nodeSelector"]?["kubernetes.io/hostname"] == node.Name;

    private static bool Mounts(Manifest set, string secret) =>
        (Pod(set)?["volumes"] as JsonArray ?? []).Any(volume => (string?)volume?["secret"]?["secretName"] == secret);

    private static JsonNode? Pod(Manifest set) => set.Content["spec"]?["template"]?["spec"];
}
