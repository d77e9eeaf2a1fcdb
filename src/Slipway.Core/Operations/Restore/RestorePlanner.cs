using Slipway.Core.Cilium;
using Slipway.Core.Leaving;

namespace Slipway.Core.Etcd;

/// <summary>
/// Plans a new etcd cluster from a snapshot. Every control plane's etcd data is wiped, because a member that kept its data would form a
/// second cluster.
/// </summary>
internal static class RestorePlanner
{
    public const string Phase = PhaseIds.Restore;

    /// <summary>The step to suggest for a failure after etcd has started.</summary>
    public static NextStep Resume { get; } = new("then finish the restore with", AdvisedCommand.ResumeRestore([]));

    private const string Target = "etcd";

    public static IReadOnlyList<PlannedAction> Plan(RestoreRequest request, DesiredState desired, ObservedState observed) =>
        [
            .. request.Mode == RestoreMode.FinishOnly ? [] : PlanWipesAndStart(request, desired, observed),
            .. desired.ActiveWorkers.Select(worker =>
                Action(worker.Name, ActionCost.Live, "restart kubelet so that it picks up the restored cluster state")
            ),
        ];

    private static List<PlannedAction> PlanWipesAndStart(RestoreRequest request, DesiredState desired, ObservedState observed)
    {
        var wiped = desired.ActiveControlPlanes.Where(node => request.Mode == RestoreMode.Full && !request.Installed.Contains(node.Name));
        return [.. wiped.Select(node => PlanWipe(request, node, observed)), PlanStart(request)];
    }

    private static PlannedAction PlanWipe(RestoreRequest request, NodeSpec node, ObservedState observed)
    {
        var seen = observed.Nodes[node.Name];
        var isSaved = request.Survivors.Contains(node.Name) && !request.HadQuorum;
        string[] saving = isSaved ? ["its etcd data is saved in the state directory first"] : [];
        var wipe = Action(
            node.Name,
            ActionCost.Reboot,
            "delete etcd's data (the partition EPHEMERAL, and ETCD if there is one), and reboot",
            [
                .. saving,
                "images, logs and emptyDir volumes on this node are lost too",
                .. DefaultBootEntry.DescribeReboot(seen, observed.Local),
            ]
        );
        return wipe with
        {
            Machine = PlannedMachine.From(seen),
            Disks = PlannedDisk.ForWipe(node, seen, "data of pods and etcd (EPHEMERAL)"),
        };
    }

    private static PlannedAction PlanStart(RestoreRequest request)
    {
        var start = Action(
            Target,
            ActionCost.Live,
            $"start etcd on {request.StartNode} with {DescribeSource(request)}",
            "all later changes in Kubernetes are lost, including objects, Secrets and pod placement",
            "volumes keep their data, but Kubernetes no longer knows about volumes that were created later"
        );
        var loss = request.File is { } file
            ? $"all changes to Kubernetes' objects and Secrets since the snapshot ({file.Age})"
            : "the last changes to Kubernetes' objects and Secrets that no survivor has in its database";
        return start.On(TargetKind.Etcd) with { Loss = loss };
    }

    public static IReadOnlyList<PlannedAction> PlanCiliumRestart() =>
        [
            Action(
                    CiliumPlanner.Target,
                    ActionCost.Live,
                    "restart Cilium's operator, then its agents one at a time, so that they pick up the restored cluster state",
                    "agents that 'slipway policy audit' put into audit mode enforce network policies again"
                )
                .On(TargetKind.Release),
        ];

    private static string DescribeSource(RestoreRequest request)
    {
        string[] saved = request.Unfinished is { } earlier ? [$"an unfinished restore ({earlier.Age})"] : [];
        return request.File is { } file
            ? $"the data of {file.Age}"
            : $"the newest data of {string.Join(", ", request.Survivors.Concat(saved))}";
    }

    private static PlannedAction Action(string target, ActionCost cost, string summary, params string[] consequences) =>
        PlannedAction.Execute(target, summary, cost) with
        {
            Consequences = consequences,
        };
}
