using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Storage;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>
/// Renews the kubelets' Leases, but only after a client lists them. A repeating timer would make virtual time advance forever.
/// </summary>
internal sealed class NodeLeases(ObjectAccess objects, WorkQueue queue, TimeProvider time, NodeController nodes) : IController
{
    private const string Namespace = "kube-node-lease";

    private static readonly TimeSpan s_renewInterval = TimeSpan.FromSeconds(10);

    public void Listed(ResourceType type)
    {
        if (type.Kind == "Lease")
        {
            queue.Add(this, type.StorageKey, s_renewInterval);
        }
    }

    public void Observe(StoreEvent change) { }

    public void Reconcile(string key)
    {
        var leases = objects.Store.Registry.Stored(key)!;
        foreach (var node in objects.Store.List(BuiltInResources.Nodes).Items.Where(node => nodes.Find(node.Name) is { IsUp: true }))
        {
            objects.Create(leases, Namespace, new JsonObject { ["metadata"] = new JsonObject { ["name"] = node.Name } });
            objects.Change(leases, Namespace, node.Name, lease =>
                lease["spec"] = new JsonObject { ["holderIdentity"] = node.Name, ["renewTime"] = time.GetUtcNow().Timestamp() }
            );
        }
    }
}
