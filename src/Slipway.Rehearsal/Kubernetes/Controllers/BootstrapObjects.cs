using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Storage;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>The objects of a fresh Talos cluster, as small as they can be and still behave.</summary>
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

    private static JsonObject Service(string address, JsonObject selector, params (string Name, int Port, string Protocol)[] ports)
    {
        var list = new JsonArray();
        foreach (var (name, port, protocol) in ports)
        {
            list.Add(
                (JsonNode)
                    new JsonObject
                    {
                        ["name"] = name,
                        ["port"] = port,
                        ["protocol"] = protocol,
                    }
            );
        }

        return new JsonObject
        {
            ["spec"] = new JsonObject
            {
                ["clusterIP"] = address,
                ["selector"] = selector,
                ["ports"] = list,
            },
        };
    }
}
