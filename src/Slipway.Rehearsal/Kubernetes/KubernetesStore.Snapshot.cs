using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Storage;

namespace Slipway.Rehearsal.Kubernetes;

/// <content>Snapshots of everything, as etcd makes them.</content>
public sealed partial class KubernetesStore
{
    internal byte[] Export()
    {
        var all = new JsonObject();
        foreach (var item in Everything())
        {
            all.EnsureList(item.StorageKey).Add((JsonNode)item.Object.Json.Clone());
        }

        return all.ToUtf8();
    }

    /// <summary>
    /// Replaces everything by a former state. Revisions go on rising, where etcd's fall back: its API servers start anew, and so their
    /// clients list again.
    /// </summary>
    /// <param name="snapshot">Output of <see cref="Export"/>; empty for nothing.</param>
    internal void Import(byte[] snapshot)
    {
        var former = snapshot.Length == 0 ? [] : JsonNode.Parse(snapshot)!.AsObject();
        var items = former
            .SelectMany(pair => pair.Value!.AsArray().Select(item => (pair.Key, Item: new StoredObject(item!.AsObject(), 0))))
            .ToDictionary(pair => (pair.Key, pair.Item.Namespace, pair.Item.Name), pair => pair.Item);
        lock (Gate)
        {
            foreach (var (_, storageKey, item, _) in Everything())
            {
                if (!items.TryGetValue((storageKey, item.Namespace, item.Name), out var then))
                {
                    Remove(storageKey, item.Namespace, item.Name);
                }
                else if (JsonNode.DeepEquals(then.Json, item.Json))
                {
                    items.Remove((storageKey, item.Namespace, item.Name));
                }
            }

            foreach (var ((storageKey, _, _), item) in items)
            {
                Put(storageKey, item.Json.Clone());
            }
        }
    }
}
