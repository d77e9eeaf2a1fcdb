using System.Globalization;

namespace Slipway.Core.Maintenance.Effects;

/// <summary>Prevents disruptive actions from starting outside the spec's maintenance windows. Work in progress is finished.</summary>
internal sealed class MaintenanceGate(IReadOnlyList<MaintenanceWindow> windows, RunClock clock)
{
    public static MaintenanceGate For(RunContext run) => new(run.Desired.Spec.MaintenanceWindows, run.Clock);

    /// <returns>The refusal of a plan that has to wait for a window; null when it may begin now.</returns>
    public SlipwayException? FindRefusal(Plan plan)
    {
        var refusal = plan.Actions.Select(FindRefusal).FirstOrDefault(found => found is not null);
        refusal?.Phase = PhaseIds.Preflight;
        return refusal;
    }

    /// <returns>An Unsafe error if the action must wait for a maintenance window; otherwise null.</returns>
    public SlipwayException? FindRefusal(PlannedAction action)
    {
        if (
            !clock.Options.KeepsWindows
            || !Disruptions.IsDisruptive(action)
            || Disruptions.ClosedUntil(windows, clock.Time.GetUtcNow()) is not { } opens
        )
        {
            return null;
        }

        var next = opens.ToString("ddd yyyy-MM-dd HH:mm zzz", CultureInfo.InvariantCulture);
        return new SlipwayException(FailureReason.Unsafe, $"{action.Target}: not now: {action.Summary}")
        {
            Expected = $"a maintenance window: {string.Join("; ", windows)}",
            Found = $"the next one opens on {next}",
            Hint = "run the same command again then; --ignore-windows does it now",
        };
    }
}
