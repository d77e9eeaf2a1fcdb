using System.ComponentModel;

namespace Slipway.Core.Secrets;

[EditorBrowsable(EditorBrowsableState.Never)]
public static class SecretsPlanner
{
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        // Nodes that run belong to a cluster, whose secrets are somewhere: new ones would fit none of them.
        observed.Local.HasSecrets || observed.Nodes.Values.Any(ForeignSecrets.IsForeign)
            ? []
            :
            [
                PlannedAction
                    .Create(desired.Spec.SecretsFile, "generate the cluster's secrets (certificate authorities, tokens, keys)")
                    .On(TargetKind.File),
            ];
}
