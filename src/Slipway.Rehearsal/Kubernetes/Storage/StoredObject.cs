using System.Text.Json.Nodes;
using System.Threading.Channels;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Rehearsal.Kubernetes.Storage;

/// <summary>One version of one object. Its JSON is never changed after it was stored: writers clone it.</summary>
internal sealed class StoredObject(JsonObject json, long revision)
{
    private byte[]? _utf8;

    public JsonObject Json { get; } = json;

    public long Revision { get; } = revision;

    public string Namespace { get; } = json.Text("metadata", "namespace") ?? "";

    public string Name { get; } = json.Text("metadata", "name") ?? "";

    public string Uid { get; } = json.Text("metadata", "uid") ?? "";

    public bool IsDeleting => Json.Text("metadata", "deletionTimestamp") is not null;

    /// <summary>The JSON as UTF-8, cached so that lists and watches do not serialize it again.</summary>
    public byte[] Utf8 => _utf8 ??= Json.ToUtf8();
}

internal enum StoreChange
{
    Added,
    Modified,
    Deleted,
}

/// <param name="StorageKey">Which collection, such as <c>daemonsets.apps</c>.</param>
/// <param name="Object">The state after the change; for a deletion the last state, with the revision of the deletion.</param>
/// <param name="Previous">The state before; null for <see cref="StoreChange.Added"/>.</param>
internal sealed record StoreEvent(StoreChange Change, string StorageKey, StoredObject Object, StoredObject? Previous);

/// <summary>A watch on one kind: the objects that existed when it started, followed by every change in order.</summary>
internal sealed class StoreWatch(IReadOnlyList<StoredObject> initial, long revision, ChannelReader<StoreEvent> changes, Action detach)
    : IDisposable
{
    /// <summary>The objects at the start; empty when the watch continues from a revision.</summary>
    public IReadOnlyList<StoredObject> Initial { get; } = initial;

    public long Revision { get; } = revision;

    public ChannelReader<StoreEvent> Changes { get; } = changes;

    public void Dispose() => detach();
}
