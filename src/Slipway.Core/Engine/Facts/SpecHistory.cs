using Slipway.Core.Filter;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Observing;

/// <summary>The specs most recently applied to a cluster, oldest first. Each checkout compares its own spec with them.</summary>
internal sealed record SpecHistory(IReadOnlyList<SpecRevision> Revisions)
{
    private const int MaxRevisions = 20;

    private const int MaxCheckouts = 20;

    public static SpecHistory Empty { get; } = new([]);

    /// <summary>The last use of the XDP filter's emergency switch. It applies no spec, and works with an outdated one or none.</summary>
    public FilterSwitchRecord? FilterSwitch { get; init; }

    /// <summary>Records that a run has applied a spec, or has found it applied.</summary>
    /// <param name="revision">The applied revision. Its list of checkouts must contain this run's state directory.</param>
    /// <param name="changesCluster">False for a run without changes, which does not show that its spec is newer than the last one.</param>
    public SpecHistory With(SpecRevision revision, bool changesCluster)
    {
        if (Revisions is [.., var last] && last.Checksum == revision.Checksum)
        {
            var checkouts = last.Checkouts.Union(revision.Checkouts).TakeLast(MaxCheckouts);
            return this with { Revisions = [.. Revisions.SkipLast(1), last with { Checkouts = [.. checkouts] }] };
        }

        return changesCluster || Revisions.Count == 0
            ? this with
            {
                Revisions = [.. Revisions.TakeLast(MaxRevisions - 1), revision],
            }
            : this;
    }

    /// <summary>True if the spec was applied and later replaced by another spec.</summary>
    public bool IsSuperseded(string checksum) =>
        Revisions is [.., var last] && last.Checksum != checksum && Revisions.Any(revision => revision.Checksum == checksum);

    /// <summary>
    /// Returns a notice if another spec was applied last and the operator of this checkout may not have seen it; otherwise null.
    /// </summary>
    /// <param name="checksum">The checksum of the checkout's spec.</param>
    public string? DescribeUnseen(string checksum, string checkout)
    {
        if (Revisions is not [.., var last] || last.Checksum == checksum)
        {
            return null;
        }

        const string Advice = "get the current spec before you change the cluster, unless you mean to undo those changes";
        var applied = DescribeAuthor(last.By, last.Time);
        var checksums = Revisions.Select(revision => revision.Checksum).ToList();
        if (checksums.IndexOf(checksum) > checksums.IndexOf(last.Checksum))
        {
            return $"an older spec than this one was applied again {applied}; find out whether that was intended";
        }

        if (IsSuperseded(checksum))
        {
            return $"this spec is out of date: a newer spec was applied {applied}; {Advice}";
        }

        return last.Checkouts.Contains(checkout)
            ? null
            : $"another spec was applied {applied}, and this checkout has not run it; if your spec lacks its changes, {Advice}";
    }

    /// <summary>Returns a notice if the changes undo the <see cref="FilterSwitch"/>; otherwise null.</summary>
    public string? DescribeUndoneSwitch(IEnumerable<ConfigChange> changes) =>
        FilterSwitch is { } last && changes.Any(last.IsUndoneBy)
            ? $"the XDP filter was switched to mode {last.Mode} {DescribeAuthor(last.By, last.Time)}; write 'mode: {last.Mode}' under "
                + "'xdp' in your spec, unless you mean to undo that"
            : null;

    private static string DescribeAuthor(string by, DateTimeOffset time) =>
        FormattableString.Invariant($"by {Excerpt.Clean(by, 100)} at {time.UtcDateTime:yyyy-MM-dd HH:mm}Z");
}

/// <param name="By">Who first applied the spec, as user@machine.</param>
/// <param name="Checkouts">The state directories from which it was run, each with the name of its machine.</param>
internal sealed record SpecRevision(string Checksum, string By, DateTimeOffset Time, IReadOnlyList<string> Checkouts);

/// <param name="By">Who switched, as user@machine.</param>
internal sealed record FilterSwitchRecord(string Mode, string By, DateTimeOffset Time)
{
    public bool IsUndoneBy(ConfigChange change) =>
        change.Path == $"configFiles[{FilterExtension.ConfigFile}].content.mode" && change.Before == $"\"{Mode}\"";
}
