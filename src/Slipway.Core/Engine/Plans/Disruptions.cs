namespace Slipway.Core.Maintenance;

/// <summary>Actions that may begin only in a maintenance window.</summary>
internal static class Disruptions
{
    /// <summary>Takes a node or its validator down, or replaces Kubernetes or Cilium. Installing a blank machine disturbs nobody.</summary>
    public static bool IsDisruptive(PlannedAction action) =>
        action.Cost is ActionCost.Reboot or ActionCost.Upgrade
        || action.Phase is PhaseIds.Kubernetes or PhaseIds.ValidatorRestart or PhaseIds.ValidatorStop
        || action.Risks.HasFlag(Risks.Upgrade);

    /// <returns>Null while a window is open, and where the spec has none; else when the next one opens.</returns>
    public static DateTimeOffset? ClosedUntil(IReadOnlyList<MaintenanceWindow> windows, DateTimeOffset now) =>
        windows.Count == 0 || windows.Any(window => window.Contains(now)) ? null : windows.Min(window => window.NextStart(now));
}
