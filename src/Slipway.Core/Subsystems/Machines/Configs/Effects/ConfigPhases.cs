using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Rollouts;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Sends the control planes their machine configs one at a time. A running control plane must be healthy again before the next is changed.
/// </summary>
internal sealed class ControlPlanesPhase(
    NodeConnector connector,
    Rollout rollout,
    NodeConfigurer configurer,
    ControlPlanePods pods,
    BootstrapFile file,
    DesiredState desired,
    FactStore latest,
    RunOptions options
) : Phase
{
    public static ControlPlanesPhase For(RunContext run) =>
        new(
            NodeConnector.For(run),
            Rollout.For(run, ValidatorGate.For(run)),
            NodeConfigurer.For(run),
            ControlPlanePods.For(run),
            new(run.Folder),
            run.Wanted,
            run.Facts,
            run.Options
        );

    public override Task ObserveAsync(CancellationToken cancellationToken) =>
        connector.ReachAsync(desired.ActiveControlPlanes, cancellationToken);

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        ConfigDryRun.ThrowIfUntested(actions, options);
        NoteBlank();
        await rollout.RunAsync(await pods.BrokenFirstAsync(actions, cancellationToken), configurer, cancellationToken);
    }

    /// <summary>
    /// Records in the state directory that no machine had a config. Once a machine is configured, only this record distinguishes a new
    /// cluster from a cluster that lost its etcd data.
    /// </summary>
    private void NoteBlank()
    {
        if (latest.Local.Bootstrap is null && desired.ActiveNodes.All(node => latest.Blank.Contains(node.Name)))
        {
            var record = new BootstrapRecord(Node: null, Confirmed: false);
            file.Write(record);
            latest.Local = latest.Local with { Bootstrap = record };
        }
    }
}

/// <summary>Sends workers their machine configs.</summary>
internal sealed class WorkersPhase(
    NodeConnector connector,
    Rollout rollout,
    NodeConfigurer configurer,
    ValidatorFacts validators,
    DesiredState desired,
    IFacts latest,
    RunOptions options
) : Phase
{
    public static WorkersPhase For(RunContext run) =>
        new(
            NodeConnector.For(run),
            Rollout.For(run, ValidatorGate.For(run)),
            NodeConfigurer.For(run),
            ValidatorFacts.For(run),
            run.Wanted,
            run.Facts,
            run.Options
        );

    public override ObjectFacts Objects => validators;

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        var observed = latest.Snapshot();
        var workers = desired.ActiveWorkers.Where(node => !EtcdBootstrap.MayBeWaitingForBootstrap(desired.Spec, node, observed));
        return connector.ReachAsync(workers, cancellationToken);
    }

    public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        ConfigDryRun.ThrowIfUntested(actions, options);
        return rollout.RunAsync(actions, configurer, cancellationToken);
    }
}
