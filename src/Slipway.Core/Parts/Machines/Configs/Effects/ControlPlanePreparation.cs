using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Configs.Effects;

/// <summary>Steps that run before control planes get their configs.</summary>
internal sealed class ControlPlanePreparation(
    ControlPlanePods pods,
    EtcdBackup backup,
    BootstrapFile file,
    DesiredState desired,
    FactStore latest
)
{
    public static ControlPlanePreparation For(RunContext run) =>
        new(ControlPlanePods.For(run), EtcdBackup.For(run), new(run.Folder), run.Wanted, run.Facts);

    /// <returns>The same actions in the order in which they are to be done.</returns>
    public async Task<IReadOnlyList<PlannedAction>> PrepareAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        NoteBlank();
        if (actions.Any(action => action.Cost != ActionCost.Install))
        {
            await backup.SaveAsync(cancellationToken);
        }

        return await pods.BrokenFirstAsync(actions, cancellationToken);
    }

    /// <summary>Once the first of them has a config, nothing else tells a new cluster from one that lost its etcd.</summary>
    private void NoteBlank()
    {
        if (latest.Local.Bootstrap is null && desired.Spec.Nodes.All(node => latest.Blank.Contains(node.Name)))
        {
            var record = new BootstrapRecord(Node: null, Confirmed: false);
            file.Write(record);
            latest.Local = latest.Local with { Bootstrap = record };
        }
    }
}
