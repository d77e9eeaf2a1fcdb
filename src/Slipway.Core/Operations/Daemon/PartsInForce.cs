using System.Collections.Concurrent;

namespace Slipway.Core.Daemon;

/// <summary>
/// Learns what the last applied spec says, from the <see cref="SpecParts"/> that a check finds in force. The record gets their checksums.
/// The configs have secrets, so they stay in this process.
/// </summary>
internal sealed class PartsInForce
{
    private readonly ConcurrentDictionary<string, (string Checksum, Sensitive? Config)> _seen = [];

    /// <param name="pending">Of a check that saw the whole cluster, except for silent nodes.</param>
    public DaemonRecord Learn(DaemonRecord record, DesiredState spec, Plan pending)
    {
        var open = pending.Actions.Select(SpecParts.Find).Concat(pending.Unknown.Select(part => part.Node)).ToHashSet();
        var known = new Dictionary<string, string>();
        foreach (var (part, checksum) in SpecParts.Hash(spec))
        {
            // What this process saw before it led counts until a leader has written something.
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

    /// <returns>The node's config by the last applied spec; null when this process has never had that spec.</returns>
    public Sensitive? FindConfig(DaemonRecord record, string node) =>
        _seen.TryGetValue(node, out var seen) && seen.Checksum == record.FindApplied(node) ? seen.Config : null;

    public void Forget() => _seen.Clear();
}
