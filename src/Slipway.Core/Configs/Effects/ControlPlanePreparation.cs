using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;

namespace Slipway.Core.Configs.Effects;

/// <summary>Steps that run before control planes get their configs.</summary>
internal sealed class ControlPlanePreparation(ControlPlanePods pods, EtcdBackup backup, BootstrapFile file, RunState state)
{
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
        if (state.Local.Bootstrap is null && state.Spec.Nodes.All(node => state.Blank.Contains(node.Name)))
        {
            var record = new BootstrapRecord(Node: null, Confirmed: false);
            file.Write(record);
            state.Local = state.Local with { Bootstrap = record };
        }
    }
}
