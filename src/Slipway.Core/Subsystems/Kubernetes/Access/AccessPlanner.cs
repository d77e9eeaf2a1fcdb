using System.ComponentModel;
using Slipway.Core.Secrets;

namespace Slipway.Core.Access;

[EditorBrowsable(EditorBrowsableState.Never)]
public static class AccessPlanner
{
    /// <summary>The target of the action that writes the talosconfig file.</summary>
    internal const string Talosconfig = "talosconfig";

    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed)
    {
        // Files made from another cluster's secrets would grant no access.
        if (ForeignSecrets.Problem(desired, observed) is not null)
        {
            return [];
        }

        var actions = new List<PlannedAction>();
        if (!observed.Local.HasTalosconfig)
        {
            actions.Add(Write(Talosconfig, observed.Local.TalosconfigProblem));
        }

        if (!observed.Local.HasKubeconfig)
        {
            actions.Add(Write("kubeconfig", observed.Local.KubeconfigProblem));
        }

        return actions;
    }

    private static PlannedAction Write(string file, string? problem) =>
        (
            problem is null
                ? PlannedAction.Create(file, $"write a {file} for the operator")
                : PlannedAction.Update(file, $"replace the {file}: {problem}")
        ).On(TargetKind.File);
}
