using System.Globalization;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Maintenance.Effects;

/// <summary>Lets nothing disruptive begin outside the spec's maintenance windows. Work in progress is finished.</summary>
internal sealed class MaintenanceGate(IReadOnlyList<MaintenanceWindow> windows, RunClock clock)
{
    /// <exception cref="SlipwayException">Unsafe: the windows are closed.</exception>
    public void ThrowIfClosed(PlannedAction action)
    {
        if (
            !clock.Options.KeepsWindows
            || !Disruptions.IsDisruptive(action)
            || Disruptions.ClosedUntil(windows, clock.Time.GetUtcNow()) is not { } opens
        )
        {
            return;
        }

        var next = opens.ToString("ddd yyyy-MM-dd HH:mm zzz", CultureInfo.InvariantCulture);
        throw new SlipwayException(FailureReason.Unsafe, $"{action.Target}: not now: {action.Summary}")
        {
            Expected = $"a maintenance window: {string.Join("; ", windows)}",
            Found = $"the next one opens on {next}",
            Hint = "run the same command again then; --ignore-windows does it now",
        };
    }
}
