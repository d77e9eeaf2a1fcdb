using Slipway.Rehearsal.Kubernetes.Security;
using Slipway.Rehearsal.Kubernetes.Storage;
using Slipway.Rehearsal.Kubernetes.Writing;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>Runs all simulated controllers and kubelets on one work queue.</summary>
internal sealed class ControlPlane : IDisposable
{
    private readonly KubernetesStore _store;
    private readonly IReadOnlyList<IController> _controllers;

    public ControlPlane(
        KubernetesApiOptions options,
        ObjectWriter writer,
        ObjectDeleter deleter,
        ServiceAddresses addresses,
        PodSecurity security
    )
    {
        _store = options.Store;
        Queue = new WorkQueue(options.Time);
        var objects = new ObjectAccess(_store, writer, deleter);
        var pods = new PodIndex();
        var workloads = new WorkloadPods(objects, security, options.Time);
        Nodes = new NodeController(objects, Queue, options, pods);
        Leases = new NodeLeases(objects, Queue, options.Time, Nodes);
        _controllers =
        [
            pods,
            Nodes,
            new PodController(objects, Queue, options.Time, Nodes, pods, options.Containers),
            new DaemonSetController(objects, Queue, workloads),
            new DeploymentController(objects, Queue, options.Time),
            new ReplicaSetController(objects, Queue, workloads),
            new StatefulSetController(objects, Queue, workloads),
            new JobController(objects, Queue, workloads, options.Time),
            new DisruptionController(objects, Queue),
            new GarbageCollector(objects, Queue),
            new NamespaceController(objects, Queue),
            new BootstrapController(objects, Queue, options, addresses),
            new CiliumController(objects, Queue, options.Time),
        ];
        _store.Changed += Observe;
        foreach (var item in _store.Everything())
        {
            Observe(item);
        }
    }

    public WorkQueue Queue { get; }

    public NodeController Nodes { get; }

    public NodeLeases Leases { get; }

    public void Dispose()
    {
        _store.Changed -= Observe;
        Queue.Dispose();
    }

    private void Observe(StoreEvent change)
    {
        foreach (var controller in _controllers)
        {
            controller.Observe(change);
        }
    }
}

/// <summary>A level-triggered controller: it queues keys when objects change, and later reconciles one key at a time.</summary>
internal interface IController
{
    /// <summary>Queues work for a change. It is called under the store's lock, so it must do nothing else.</summary>
    void Observe(StoreEvent change);

    /// <summary>Reconciles one queued key when it is due. Calls never overlap.</summary>
    void Reconcile(string key);
}

/// <summary><c>NAMESPACE/NAME</c>, the key under which controllers queue work.</summary>
internal static class ObjectKey
{
    public static string Create(StoredObject item) => $"{item.Namespace}/{item.Name}";

    public static (string Namespace, string Name) Split(string key)
    {
        var slash = key.IndexOf('/', StringComparison.Ordinal);
        return (key[..slash], key[(slash + 1)..]);
    }
}
