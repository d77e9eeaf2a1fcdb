using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Storage;

namespace Slipway.Rehearsal.Kubernetes;

/// <content>Exports and restores the whole store, like an etcd snapshot.</content>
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
    /// Replaces all objects with those of a snapshot. Revisions keep increasing. A real etcd's revisions go back, but its API servers
    /// restart, which makes their clients list again.
    /// </summary>
    /// <param name="snapshot">The output of <see cref="Export"/>; empty to remove all objects.</param>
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
