using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.Core.Spec;

namespace Slipway.Core.Validators;

/// <summary>
/// The Kubernetes objects that run a validator on its node: what the node's machine config prepares (CPUs, limits, seccomp profile, disks)
/// and the policies expect (labels, ports). Keys are the operator's: no object here holds one.
/// </summary>
public static class ValidatorManifest
{
    /// <summary>Name of the Secret that the operator makes.</summary>
    public static string KeysOf(NodeSpec node) => $"{node.Name}-keys";

    /// <summary>In the order in which they have to be applied.</summary>
    public static IReadOnlyList<Manifest> Create(ClusterSpec spec, NodeSpec node, ValidatorRequest request) =>
        [Namespace(request), StatefulSet(spec, node, request)];

    /// <summary>All three modes: the default for warnings is stricter, and would warn of each change.</summary>
    private static Manifest Namespace(ValidatorRequest request)
    {
        var manifest = PolicyJson.Object("v1", "Namespace", "", request.Namespace, null, null);
        manifest.Content["metadata"]!["labels"] = new JsonObject(
            ((string[])["enforce", "audit", "warn"]).Select(mode =>
                KeyValuePair.Create($"pod-security.kubernetes.io/{mode}", (JsonNode?)"privileged")
            )
        );
        return manifest;
    }

    /// <summary>
    /// One identity must never vote in two places. A StatefulSet starts a pod only after the old one is gone for certain, and this one is
    /// bound to its node. A change waits until the operator deletes the pod, at a moment without leader slots.
    /// </summary>
    private static Manifest StatefulSet(ClusterSpec spec, NodeSpec node, ValidatorRequest request)
    {
        var labels = new JsonObject { ["app.kubernetes.io/name"] = "validator", ["app.kubernetes.io/instance"] = node.Name };
        var pod = new JsonObject(labels.DeepClone().AsObject().Select(label => KeyValuePair.Create(label.Key, label.Value?.DeepClone())));
        foreach (var (key, value) in spec.Policies.ValidatorPods)
        {
            pod[key] = value;
        }

        return PolicyJson.Object(
            "apps/v1",
            "StatefulSet",
            request.Namespace,
            node.Name,
            "spec",
            new JsonObject
            {
                ["replicas"] = 1,
                ["serviceName"] = node.Name,
                ["selector"] = new JsonObject { ["matchLabels"] = labels },
                ["updateStrategy"] = new JsonObject { ["type"] = "OnDelete" },
                ["template"] = new JsonObject
                {
                    ["metadata"] = new JsonObject { ["labels"] = pod },
                    ["spec"] = ValidatorPod.Spec(spec, node, request),
                },
            }
        );
    }
}
