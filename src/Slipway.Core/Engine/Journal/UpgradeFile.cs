using System.Text.Json;
using Slipway.Core.Journal;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>
/// Reads and writes upgrades.json, which records the image that each node was last upgraded to. A node reports neither the name nor the
/// content of an image that does not come from an image factory. The file also has a copy of each <see cref="UpgradeMark"/>, for use while
/// Kubernetes is unreachable.
/// </summary>
internal sealed class UpgradeFile(StateFolder folder)
{
    private static readonly Lock s_gate = new();

    /// <summary>
    /// Returns no records if the file is missing or unreadable. The marks on the Kubernetes Nodes are still available then.
    /// </summary>
    public IReadOnlyDictionary<string, UpgradeRecord> Read() =>
        NodeRecords
            .Read(folder.UpgradeRecord, StateJson.Default.Upgrades)
            .ToDictionary(
                pair => pair.Key,
                pair => pair.Value?.Mark is { } mark && !UpgradeMarkJson.IsValid(mark) ? pair.Value with { Mark = null } : pair.Value!
            );

    public void Note(string node, UpgradeRecord record)
    {
        // Workers finish their upgrades concurrently.
        lock (s_gate)
        {
            NodeRecords.Change(folder.UpgradeRecord, StateJson.Default.Upgrades, records => records[node] = record);
        }
    }
}

/// <summary>Converts an <see cref="UpgradeMark"/> to and from the value of its Node annotation.</summary>
internal static class UpgradeMarkJson
{
    public static string Write(UpgradeMark mark) => JsonSerializer.Serialize(mark, StateJson.Default.UpgradeMark);

    /// <summary>
    /// Returns null for an invalid value instead of throwing. A kubelet can write anything to its own Node, and that must not prevent
    /// reading the other nodes.
    /// </summary>
    public static UpgradeMark? Read(string? text)
    {
        try
        {
            return text is not null && JsonSerializer.Deserialize(text, StateJson.Default.UpgradeMark) is { } mark && IsValid(mark)
                ? mark
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public static bool IsValid(UpgradeMark mark) =>
        mark is { Image: not null, Former: not null, Revision: >= 0 and < int.MaxValue }
        && !mark.Extensions.Append(mark.Image).Any(name => name is null || name.Any(char.IsControl))
        && new[] { mark.Talos, mark.Former.Talos, (mark.New ?? mark.Former).Talos }.All(talos => ReleaseVersion.TryParse(talos, out _));
}
