namespace Slipway.Core.Maintenance.Effects;

/// <summary>Refuses a run before its first change if any planned action needs a maintenance window and none is open.</summary>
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
