namespace Slipway.Core.Daemon;

/// <summary>Tracks this process's spec, which may be older than the previous leader's.</summary>
/// <param name="isEdited">
/// True if the spec replaced another while this process was running. It then counts as intended, even if it is an old spec.
/// </param>
internal sealed class DaemonSpecTracker(string checksum, bool isEdited)
{
    private bool _isEdited = isEdited;

    /// <summary>The daemon record as it was when it last named this spec. If it never has, the first record that was read.</summary>
    private DaemonRecord? _known;

    public string Checksum => checksum;

    /// <summary>
    /// Puts this daemon on hold, which stops its repairs, if another daemon has used a newer spec. The effect is the same as if an operator
    /// had run 'up' with that spec.
    /// </summary>
    public DaemonRecord HoldIfOutdated(DaemonRecord record, DateTimeOffset now)
    {
        if (record.Spec == checksum)
        {
            _known = record;
            _isEdited = false;
            return record;
        }

        _known ??= record;
        var missedUp = record.LastApplied is { } last && last != _known.LastApplied;
        var isReplaced = !_isEdited && record.FormerSpecs.Contains(checksum);
        return record is { Applied: null, Spec: { } newer } && (missedUp || isReplaced)
            ? record with
            {
                Applied = new(newer, "", new("a daemon has worked with a newer spec than this one's", "slipway serve", now)),
            }
            : record;
    }
}
