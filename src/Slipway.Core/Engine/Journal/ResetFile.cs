using System.ComponentModel;
using Slipway.Core.Journal;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// resets.json: machines that Slipway wiped. Without it, a run that was cut off after the wipe could not tell them from strangers, and one
/// that was cut off later would wipe them again.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ResetFile(StateFolder folder)
{
    /// <summary>A reset that began longer ago is not resumed.</summary>
    private static readonly TimeSpan s_remembered = TimeSpan.FromDays(1);

    /// <summary>Empty as well when the file cannot be read: then an operator has to confirm fingerprints.</summary>
    public IReadOnlyDictionary<string, ResetRecord> Read() => NodeRecords.Read(folder.ResetRecord, StateJson.Default.Resets);

    public IReadOnlySet<string> FindUnfinished(DateTimeOffset now) =>
        Read().Where(pair => now - pair.Value.Wiped < s_remembered).Select(pair => pair.Key).ToHashSet();

    /// <summary>
    /// Before the first effect, for nodes of this cluster that are to be wiped. One that was wiped already may be silent because it is
    /// being installed again: that stays known.
    /// </summary>
    public void Begin(IEnumerable<NodeSpec> nodes) =>
        Change(records =>
        {
            foreach (var node in nodes)
            {
                var former = records.GetValueOrDefault(node.Name);
                records[node.Name] = new ResetRecord(node.MaintenanceFingerprint ?? former?.Fingerprint, former?.Wiped);
            }
        });

    /// <param name="wiped">When the machine was seen to be blank; null once it is a node again.</param>
    public void Note(string node, DateTimeOffset? wiped) =>
        Change(records => records[node] = new ResetRecord(records.GetValueOrDefault(node)?.Fingerprint, wiped));

    private void Change(Action<SortedDictionary<string, ResetRecord>> change) =>
        NodeRecords.Change(folder.ResetRecord, StateJson.Default.Resets, change);
}
