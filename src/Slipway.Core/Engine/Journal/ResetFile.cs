using System.ComponentModel;
using Slipway.Core.Journal;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// Reads and writes resets.json, which lists the machines that Slipway wiped. Without it, a resumed run could not distinguish them from
/// unrecognized machines, or would wipe them again after their reinstallation.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ResetFile(StateFolder folder)
{
    /// <summary>How long after a wipe Slipway still resumes the machine's unfinished reinstall.</summary>
    private static readonly TimeSpan s_remembered = TimeSpan.FromDays(1);

    /// <summary>Returns no records if the file is missing or unreadable. An operator must then confirm the fingerprints.</summary>
    public IReadOnlyDictionary<string, ResetRecord> Read() => NodeRecords.Read(folder.ResetRecord, StateJson.Default.Resets);

    public IReadOnlySet<string> FindUnfinished(DateTimeOffset now) =>
        Read().Where(pair => now - pair.Value.Wiped < s_remembered).Select(pair => pair.Key).ToHashSet();

    /// <summary>
    /// Records the nodes that are about to be wiped; call it before the first effect. An earlier wipe time is kept, because that node may
    /// be unreachable while it is reinstalled.
    /// </summary>
    public void Begin(IEnumerable<NodeSpec> nodes) =>
        Change(records =>
        {
            foreach (var node in nodes)
            {
                var former = records.GetValueOrDefault(node.Name);
                records[node.Name] = new ResetRecord(node.MaintenanceFingerprint ?? former?.Fingerprint, former?.Wiped)
                {
                    PoweredOffBoot = former?.PoweredOffBoot,
                };
            }
        });

    /// <param name="wiped">When the machine was observed to be blank; null once it has been reinstalled.</param>
    public void Note(string node, DateTimeOffset? wiped) =>
        Change(records => records[node] = new ResetRecord(records.GetValueOrDefault(node)?.Fingerprint, wiped));

    internal void NotePowerOff(string node, string? boot) =>
        Change(records => records[node] = (records.GetValueOrDefault(node) ?? new(null, null)) with { PoweredOffBoot = boot });

    internal Dictionary<string, string> FindPoweredOff() =>
        Read().Where(pair => pair.Value.PoweredOffBoot is not null).ToDictionary(pair => pair.Key, pair => pair.Value.PoweredOffBoot!);

    private void Change(Action<SortedDictionary<string, ResetRecord>> change) =>
        NodeRecords.Change(folder.ResetRecord, StateJson.Default.Resets, change);
}
