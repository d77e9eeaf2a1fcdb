namespace Slipway.Core.Leaving.Effects;

/// <summary>The fingerprints in the spec that the departures invalidate: a wiped machine has a new one.</summary>
/// <param name="wiped">The nodes that the plan wipes.</param>
/// <param name="staleEntries">The spec's entries whose fingerprint is already stale, or will be after the wipe.</param>
internal sealed class StaleFingerprints(IReadOnlyList<NodeSpec> wiped, IReadOnlyList<NodeSpec> staleEntries)
{
    public static StaleFingerprints Find(IReadOnlyList<Departure> departures, Plan plan)
    {
        var wipedNodes = departures.Where(departure => IsWiped(departure, plan)).Select(departure => departure.Node).ToList();
        var entries = departures.Select(departure => FindStaleEntry(departure, plan)).OfType<NodeSpec>().ToList();
        return new(wipedNodes, entries);
    }

    /// <summary>Removes the fingerprints of the wiped machines, so that this run does not expect them.</summary>
    public DesiredState RemoveFrom(DesiredState desired)
    {
        var stale = wiped.ToDictionary(node => node.Name, node => new ResetRecord(node.MaintenanceFingerprint, null));
        return desired with { Spec = ResetRecord.WithoutStale(desired.Spec, stale) };
    }

    /// <summary>Records the stale fingerprints, so that they do not block a resumed run.</summary>
    public void RecordIn(ResetFile resets) => resets.Begin(staleEntries);

    private static bool IsWiped(Departure departure, Plan plan) =>
        plan.Actions.Any(action => action.Phase == DeparturePlanner.ResetId && action.Target == departure.Node.Name);

    private static NodeSpec? FindStaleEntry(Departure departure, Plan plan)
    {
        if (departure.StaleEntry is { } alreadyStale)
        {
            return alreadyStale;
        }

        return IsWiped(departure, plan) ? departure.Node : null;
    }
}
