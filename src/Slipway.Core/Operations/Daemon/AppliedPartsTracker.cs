using System.Collections.Concurrent;

namespace Slipway.Core.Daemon;

/// <summary>
/// Tracks which version of each of the <see cref="SpecParts"/> was applied last. A part counts as applied when a check finds no pending
/// change for it. Checksums are stored in the daemon record; machine configs contain secrets and are kept only in memory.
/// </summary>
internal sealed class AppliedPartsTracker
{
    private readonly ConcurrentDictionary<string, (string Checksum, Sensitive? Config)> _seen = [];

    /// <param name="pending">The plan from a check that observed the whole cluster, except for unreachable nodes.</param>
    public DaemonRecord Learn(DaemonRecord record, DesiredState spec, Plan pending)
    {
        var open = pending.Actions.Select(SpecParts.Find).Concat(pending.Unknown.Select(part => part.Node)).ToHashSet();
        var known = new Dictionary<string, string>();
        foreach (var (part, checksum) in SpecParts.Hash(spec))
        {
            // If no leader has recorded the part yet, use what this process observed before it became the leader.
            var applied = open.Contains(part) ? record.FindApplied(part) ?? _seen.GetValueOrDefault(part).Checksum : checksum;
            if (applied == checksum)
            {
                _seen[part] = (checksum, spec.Configs.GetValueOrDefault(part));
            }

            if (applied is not null)
            {
                known[part] = applied;
            }
        }

        return record.WithApplied(known);
    }

    /// <returns>The node's config from the last applied spec; null if this process has never had that spec.</returns>
    public Sensitive? FindConfig(DaemonRecord record, string node) =>
        _seen.TryGetValue(node, out var seen) && seen.Checksum == record.FindApplied(node) ? seen.Config : null;

    public void Forget() => _seen.Clear();
}
