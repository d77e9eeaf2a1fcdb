namespace Slipway.Core.Maintenance;

/// <summary>Identifies the actions that may start only in a maintenance window.</summary>
internal static class Disruptions
{
    /// <summary>
    /// True if the action takes a node or its validator down, or upgrades Kubernetes or Cilium. Installing a blank machine is not
    /// disruptive.
    /// </summary>
    public static bool IsDisruptive(PlannedAction action) =>
        action.Cost is ActionCost.Reboot or ActionCost.Upgrade
        || action.Phase is PhaseIds.Kubernetes or PhaseIds.ValidatorRestart or PhaseIds.ValidatorStop
        || action.Risks.HasFlag(Risks.Upgrade);

    /// <returns>The start of the next window, or null if a window is open or the spec has no windows.</returns>
    public static DateTimeOffset? ClosedUntil(IReadOnlyList<MaintenanceWindow> windows, DateTimeOffset now) =>
        windows.Count == 0 || windows.Any(window => window.Contains(now)) ? null : windows.Min(window => window.NextStart(now));
}
