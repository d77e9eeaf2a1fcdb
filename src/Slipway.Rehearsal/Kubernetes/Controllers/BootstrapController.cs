using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.Rehearsal.Kubernetes.Http;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Storage;
using Slipway.Rehearsal.Kubernetes.Writing;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>
/// Creates a cluster's initial objects: the namespaces, the <c>kubernetes</c> Service, and what Talos applies once a
/// control plane has registered (CoreDNS; flannel and kube-proxy unless they are off; inline manifests), with the
/// mirror pods of each control plane.
/// </summary>
internal sealed class BootstrapController : IController
{
    private const string System = "kube-system";
    private readonly ObjectAccess _objects;
    private readonly WorkQueue _queue;
    private readonly KubernetesApiOptions _options;
    private readonly ServiceAddresses _addresses;

    public BootstrapController(ObjectAccess objects, WorkQueue queue, KubernetesApiOptions options, ServiceAddresses addresses)
    {
        _objects = objects;
        _queue = queue;
        _options = options;
        _addresses = addresses;
        foreach (var name in (string[])["default", System, "kube-public", "kube-node-lease"])
        {
            Ensure(BuiltInResources.Namespaces, "", name, new JsonObject());
        }

        Ensure(BuiltInResources.Services, "default", "kubernetes", BootstrapObjects.KubernetesService(addresses.At(1)));
    }

    public void Observe(StoreEvent change)
    {
        if (
            change.StorageKey == BuiltInResources.Nodes.StorageKey
            && change.Change != StoreChange.Deleted
            && IsControlPlane(change.Object)
            && (change.Previous is null || !IsControlPlane(change.Previous))
        )
        {
            _queue.Add(this, change.Object.Name);
        }
        else if (
            change is { Change: StoreChange.Deleted, StorageKey: "pods" }
            && change.Object.Json.Text("metadata", "annotations", "kubernetes.io/config.mirror") is not null
            && change.Object.Json.Text("spec", "nodeName") is { } node
        )
        {
            // The kubelet recreates a deleted mirror pod.
            _queue.Add(this, node);
        }
    }

    public void Reconcile(string key)
    {
        if (_objects.Find(BuiltInResources.Nodes, "", key) is not { } node)
        {
            return;
        }

        foreach (var component in (string[])["kube-apiserver", "kube-controller-manager", "kube-scheduler"])
        {
            var name = $"{component}-{key}";
            Ensure(BuiltInResources.Pods, System, name, BootstrapObjects.StaticPod(component, node, _options.Version.ToString()));
        }

        // Create these only at the first bootstrap, because the config may have disabled them since.
        if (_objects.Find(BuiltInResources.ServiceAccounts, System, "coredns") is null)
        {
            foreach (var name in _options.NetworkDaemonSets)
            {
                Ensure(BuiltInResources.DaemonSets, System, name, BootstrapObjects.NetworkDaemonSet(name));
            }

            foreach (var manifest in _options.Manifests.OrderBy(manifest => manifest.Id.Kind != "Namespace"))
            {
                TryCreate(manifest);
            }
        }

        Ensure(BuiltInResources.ServiceAccounts, System, "coredns", new JsonObject());
        Ensure(
            BuiltInResources.ConfigMaps,
            System,
            "coredns",
            new JsonObject { ["data"] = new JsonObject { ["Corefile"] = ".:53 {\n}\n" } }
        );
        Ensure(BuiltInResources.Services, System, "kube-dns", BootstrapObjects.DnsService(_addresses.At(10)));
        Ensure(BuiltInResources.Deployments, System, "coredns", BootstrapObjects.CoreDns());
    }

    private static bool IsControlPlane(StoredObject node) =>
        node.Json.At("metadata", "labels", "node-role.kubernetes.io/control-plane") is not null;

    private void TryCreate(Manifest manifest)
    {
        var id = manifest.Id;
        var type = _objects.Store.Registry.All.FirstOrDefault(type => (type.GroupVersion, type.Kind) == (id.ApiVersion, id.Kind));
        if (type is null)
        {
            return;
        }

        try
        {
            var ns = id.Namespace.Length > 0 ? id.Namespace : "default";
            Ensure(type, type.Namespaced ? ns : "", id.Name, manifest.Content.Clone());
        }
        catch (ApiException)
        {
            // Talos only logs an object that the API server refuses.
        }
    }

    private void Ensure(ResourceType type, string ns, string name, JsonObject json)
    {
        if (_objects.Find(type, ns, name) is null)
        {
            json.Ensure("metadata")["name"] = name;
            _objects.Create(type, ns, json);
        }
    }
}

/// <summary>Minimal but functional versions of the objects in a new Talos cluster.</summary>
internal static class BootstrapObjects
{
    private const string CoreDnsJson = """
        {
          "metadata": {"labels": {"k8s-app": "kube-dns"}},
          "spec": {
            "replicas": 2,
            "selector": {"matchLabels": {"k8s-app": "kube-dns"}},
            "strategy": {"type": "RollingUpdate", "rollingUpdate": {"maxUnavailable": 1, "maxSurge": "25%"}},
            "template": {
              "metadata": {"labels": {"k8s-app": "kube-dns"}},
              "spec": {
                "serviceAccountName": "coredns",
                "tolerations": [
                  {"key": "node-role.kubernetes.io/control-plane", "operator": "Exists", "effect": "NoSchedule"},
                  {"key": "node.cloudprovider.kubernetes.io/uninitialized", "operator": "Exists", "effect": "NoSchedule"}
                ],
                "containers": [{"name": "coredns", "image": "registry.k8s.io/coredns/coredns"}]
              }
            }
          }
        }
        """;

    public static JsonObject KubernetesService(string address) => Service(address, [], ("https", 443, "TCP"));

    public static JsonObject DnsService(string address) =>
        Service(address, new JsonObject { ["k8s-app"] = "kube-dns" }, ("dns", 53, "UDP"), ("dns-tcp", 53, "TCP"), ("metrics", 9153, "TCP"));

    public static JsonObject CoreDns() => (JsonObject)JsonNode.Parse(CoreDnsJson)!;

    public static JsonObject NetworkDaemonSet(string name)
    {
        var labels = new JsonObject { ["k8s-app"] = name == "kube-flannel" ? "flannel" : name };
        return new JsonObject
        {
            ["spec"] = new JsonObject
            {
                ["selector"] = new JsonObject { ["matchLabels"] = labels.DeepClone() },
                ["template"] = new JsonObject
                {
                    ["metadata"] = new JsonObject { ["labels"] = labels },
                    ["spec"] = new JsonObject
                    {
                        ["hostNetwork"] = true,
                        ["tolerations"] = new JsonArray(new JsonObject { ["operator"] = "Exists" }),
                        ["containers"] = new JsonArray(new JsonObject { ["name"] = name, ["image"] = $"slipway.invalid/stand-in/{name}" }),
                    },
                },
            },
        };
    }

    public static JsonObject StaticPod(string component, StoredObject node, string version) =>
        new()
        {
            ["metadata"] = new JsonObject
            {
                ["labels"] = new JsonObject { ["tier"] = "control-plane", ["k8s-app"] = component },
                ["annotations"] = new JsonObject
                {
                    ["kubernetes.io/config.source"] = "file",
                    ["kubernetes.io/config.mirror"] = $"{component}-{version}",
                },
                ["ownerReferences"] = new JsonArray(
                    new JsonObject
                    {
                        ["apiVersion"] = "v1",
                        ["kind"] = "Node",
                        ["name"] = node.Name,
                        ["uid"] = node.Uid,
                        ["controller"] = true,
                    }
                ),
            },
            ["spec"] = new JsonObject
            {
                ["nodeName"] = node.Name,
                ["hostNetwork"] = true,
                ["priorityClassName"] = "system-cluster-critical",
                ["containers"] = new JsonArray(
                    new JsonObject { ["name"] = component, ["image"] = $"registry.k8s.io/{component}:{version}" }
                ),
            },
        };

    private static JsonObject Service(string address, JsonObject selector, params (string Name, int Port, string Protocol)[] ports) =>
        new()
        {
            ["spec"] = new JsonObject
            {
                ["clusterIP"] = address,
                ["selector"] = selector,
                ["ports"] = ports
                    .Select(port => new JsonObject
                    {
                        ["name"] = port.Name,
                        ["port"] = port.Port,
                        ["protocol"] = port.Protocol,
                    })
                    .ToJsonArray(),
            },
        };
}
