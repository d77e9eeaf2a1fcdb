namespace Slipway.Core.Maintenance.Effects;

/// <summary>Ends a run before its first change when it would have to stop at a closed maintenance window later.</summary>
internal sealed class MaintenanceCheck(MaintenanceGate gate, DesiredState desired, IFacts latest) : IPreflightCheck
{
    public static MaintenanceCheck For(RunContext run) => new(MaintenanceGate.For(run), run.Wanted, run.Facts);

    public Task RunAsync(CancellationToken cancellationToken)
    {
        ThrowIfRefused();
        return Task.CompletedTask;
    }

    public void ThrowIfRefused()
    {
        if (gate.FindRefusal(Planner.Plan(desired, latest.Snapshot())) is { } closed)
        {
            throw closed;
        }
    }
}
