namespace Slipway.Core.Daemon;

/// <summary>The spec of this process, which may be older than that of the daemon that led before.</summary>
/// <param name="isEdited">True when it replaced another in this process: then it is wanted, even if it is an old one.</param>
internal sealed class OwnSpec(string checksum, bool isEdited)
{
    private bool _isEdited = isEdited;

    /// <summary>As it was when this spec was new, or last in force.</summary>
    private DaemonRecord? _known;

    public string Checksum => checksum;

    /// <summary>Holds this daemon as after an operator's 'up' with the other daemon's spec.</summary>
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
