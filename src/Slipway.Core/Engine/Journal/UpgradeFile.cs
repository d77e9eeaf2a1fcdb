using System.Text.Json;
using Slipway.Core.Journal;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>
/// upgrades.json: to which image each node was last upgraded. Of an image that no image factory made, a node tells neither name nor
/// content. The file also has a copy of each <see cref="UpgradeMark"/>, for the times without Kubernetes.
/// </summary>
internal sealed class UpgradeFile(StateFolder folder)
{
    private static readonly Lock s_gate = new();

    /// <summary>Empty as well when the file cannot be read: the marks on the Nodes are left.</summary>
    public IReadOnlyDictionary<string, UpgradeRecord> Read() =>
        NodeRecords
            .Read(folder.UpgradeRecord, StateJson.Default.Upgrades)
            .ToDictionary(
                pair => pair.Key,
                pair => pair.Value?.Mark is { } mark && !UpgradeMarkJson.IsValid(mark) ? pair.Value with { Mark = null } : pair.Value!
            );

    public void Note(string node, UpgradeRecord record)
    {
        // Workers come back side by side.
        lock (s_gate)
        {
            NodeRecords.Change(folder.UpgradeRecord, StateJson.Default.Upgrades, records => records[node] = record);
        }
    }
}

/// <summary>An <see cref="UpgradeMark"/> as the value of its annotation.</summary>
internal static class UpgradeMarkJson
{
    public static string Write(UpgradeMark mark) => JsonSerializer.Serialize(mark, StateJson.Default.UpgradeMark);

    /// <summary>Null for a text that is no mark. A kubelet may write anything on its Node; that must not hide other nodes.</summary>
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
