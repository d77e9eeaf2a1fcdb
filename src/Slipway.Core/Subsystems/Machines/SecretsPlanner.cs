using System.ComponentModel;

namespace Slipway.Core.Secrets;

[EditorBrowsable(EditorBrowsableState.Never)]
public static class SecretsPlanner
{
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        // Never generate secrets if a node already belongs to a cluster: its secrets exist elsewhere, and new ones would not match.
        observed.Local.HasSecrets || observed.Nodes.Values.Any(ForeignSecrets.IsForeign)
            ? []
            :
            [
                PlannedAction
                    .Create(desired.Spec.SecretsFile, "generate the cluster's secrets (certificate authorities, tokens, keys)")
                    .On(TargetKind.File),
            ];
}
