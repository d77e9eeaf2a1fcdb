using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Ports;

namespace Slipway.Kubernetes;

/// <content>Lists objects, and watches them from the list's version on (kubernetes.io: "Efficient detection of changes").</content>
internal sealed partial class KubernetesCluster
{
    private const string OneMetadataOnly = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1";

    public async IAsyncEnumerable<string> WatchChangesAsync(
        ObjectQuery objects,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        if (await _paths.CollectionAsync(objects.ApiVersion, objects.Kind, objects.Namespace, cancellationToken) is not { } path)
        {
            yield return "not served";
            yield break;
        }

        // Metadata is enough to detect every edit, and avoids transferring the data of Secrets. Nodes are read in full, because part of
        // their status matters.
        var isNode = objects is { ApiVersion: "v1", Kind: "Node" };
        var (acceptList, acceptOne) = isNode ? (KubernetesApiClient.Json, KubernetesApiClient.Json) : (MetadataOnly, OneMetadataOnly);
        Func<JsonObject, string> describe = isNode ? DescribeNode : DescribeObject;
        var query =
            (objects.Name.Length > 0 ? $"&fieldSelector={Uri.EscapeDataString($"metadata.name={objects.Name}")}" : "")
            + (objects.Labels.Length > 0 ? $"&labelSelector={Uri.EscapeDataString(objects.Labels)}" : "");

        var checksum = new WatchChecksum();
        var (present, version) = await ListWithVersionAsync(
            path,
            live => (Uid(live), describe(live)),
            query,
            acceptList,
            cancellationToken
        );
        foreach (var (uid, content) in present)
        {
            checksum.Set(uid, content);
        }

        yield return $"{checksum}";
        var watch = $"{path}?watch=true&resourceVersion={Uri.EscapeDataString(version)}{query}";
        await foreach (var change in api.StreamAsync(watch, acceptOne, cancellationToken))
        {
            var type = ApiErrors.Text(change["type"]);
            if (type is not ("ADDED" or "MODIFIED" or "DELETED") || change["object"] is not JsonObject live)
            {
                // This is usually 410 Gone: the list's resource version has expired.
                var status = new ApiAnswer(default, change["object"]?.ToJsonString() ?? "");
                throw new SlipwayException(FailureReason.Kubernetes, $"watching {objects} failed: {ApiErrors.Message(status)}");
            }

            checksum.Set(Uid(live), type == "DELETED" ? null : describe(live));
            yield return $"{checksum}";
        }
    }

    private static string Uid(JsonObject live) => ApiErrors.Text(live["metadata"]?["uid"]);

    /// <summary>
    /// Returns text that changes when the object is edited. It uses the generation, which ignores status updates. Kinds without a
    /// generation, such as ConfigMap, have no frequently changing status.
    /// </summary>
    private static string DescribeObject(JsonObject live) =>
        Join(
            live["metadata"]?["generation"] ?? live["metadata"]?["resourceVersion"],
            live["metadata"]?["labels"],
            live["metadata"]?["annotations"]
        );

    /// <summary>Returns the fields of a Node that a check reads. Heartbeats change none of them.</summary>
    private static string DescribeNode(JsonObject live)
    {
        var node = KubernetesObjects.Node(live);
        return $"{node.Ready} {node.KubeletVersion} {node.IsCordoned} {node.IsCordonedByUs} {string.Join(' ', node.InternalAddresses)} "
            // Skip the taints that Kubernetes manages. They only reflect the node's other fields, after a short delay.
            + $"{string.Join(' ', node.Taints.Where(taint => node.TaintKeysOfTalos.Contains(taint.Key)))} "
            + Join(live["metadata"]?["labels"]);
    }

    private static string Join(params JsonNode?[] values) => string.Join(' ', values.Select(value => value?.ToJsonString()));
}
