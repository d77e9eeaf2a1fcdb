using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Draining;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;

namespace Slipway.Kubernetes;

/// <content>Cordon, pods of a node, their admission and eviction.</content>
internal sealed partial class KubernetesCluster
{
    /// <summary>
    /// The maximum number of attempts to patch a node. Kubelets update their node's status every few seconds, so a few conflicts are
    /// normal.
    /// </summary>
    private const int PatchAttempts = 12;

    public async Task<CordonOutcome> CordonAsync(string node, CancellationToken cancellationToken)
    {
        CordonDecision decision;
        do
        {
            // NoNode is the result if the node does not exist, because Decide is then never called.
            decision = new(CordonOutcome.NoNode, Patch: null);
            await ChangeNodeAsync(node, "cordoning", Decide, cancellationToken);
        } while (decision.LiftsTalosCordon);

        return decision.Outcome;

        JsonObject? Decide(JsonObject live)
        {
            decision = DecideCordon(live);
            return decision.Patch;
        }
    }

    public Task UncordonAsync(string node, CancellationToken cancellationToken) =>
        ChangeNodeAsync(
            node,
            "uncordoning",
            live => KubernetesObjects.IsCordonedByUs(live) ? NodePatch(mark: null, unschedulable: null) : null,
            cancellationToken
        );

    public Task SetTaintsAsync(string node, IReadOnlyList<NodeTaint> taints, CancellationToken cancellationToken) =>
        ChangeNodeAsync(node, "tainting", live => TaintsPatch(live, taints), cancellationToken);

    public Task AnnotateAsync(string node, string key, string value, CancellationToken cancellationToken) =>
        ChangeNodeAsync(
            node,
            "annotating",
            _ => new() { ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [key] = value } } },
            cancellationToken
        );

    public async Task<IReadOnlyList<NodePod>> PodsAsync(string node, CancellationToken cancellationToken) =>
        await ListAsync(
            "/api/v1/pods",
            KubernetesObjects.Pod,
            cancellationToken,
            $"&fieldSelector={Uri.EscapeDataString($"spec.nodeName={node}")}"
        );

    public async Task<JsonObject> CreateInDryRunAsync(Manifest manifest, CancellationToken cancellationToken)
    {
        var id = manifest.Id;
        var what = $"creating {manifest.Id} in a dry run";
        var path = await _paths.CollectionAsync(id.ApiVersion, id.Kind, id.Namespace, cancellationToken)
            ?? throw new SlipwayException(FailureReason.NotFound, $"{what}: the API server does not know {id.Kind} of {id.ApiVersion}");
        var answer = await api.WriteAsync(HttpMethod.Post, $"{path}?dryRun=All", ("application/json", manifest.Content), cancellationToken);

        // A webhook can reject a request with any status, and the API server returns 500 while a webhook is down.
        var isRefused =
            answer.Status is HttpStatusCode.BadRequest or HttpStatusCode.Forbidden or HttpStatusCode.UnprocessableEntity
            || (!answer.IsSuccess && ApiErrors.Message(answer).Contains("webhook", StringComparison.Ordinal));
        return isRefused
            ? throw new SlipwayException(FailureReason.Rejected, $"{what}: refused") { Found = ApiErrors.Message(answer) }
            : Object(answer, what);
    }

    public async Task<string?> EvictAsync(NodePod pod, CancellationToken cancellationToken)
    {
        var eviction = new JsonObject
        {
            ["apiVersion"] = "policy/v1",
            ["kind"] = "Eviction",
            ["metadata"] = new JsonObject { ["name"] = pod.Name, ["namespace"] = pod.Namespace },
            // Do not evict a newer pod with the same name.
            ["deleteOptions"] = new JsonObject { ["preconditions"] = new JsonObject { ["uid"] = pod.Uid } },
        };
        var path = $"/api/v1/namespaces/{Uri.EscapeDataString(pod.Namespace)}/pods/{Uri.EscapeDataString(pod.Name)}/eviction";
        var answer = await api.WriteAsync(HttpMethod.Post, path, (KubernetesApiClient.Json, eviction), cancellationToken);
        return answer.Status switch
        {
            HttpStatusCode.NotFound or HttpStatusCode.Conflict => null,
            HttpStatusCode.TooManyRequests => ApiErrors.Message(answer),
            // A server error can be retried: it is temporary, or means that two disruption budgets select the pod.
            >= HttpStatusCode.InternalServerError => ApiErrors.Message(answer),
            _ => answer.IsSuccess ? null : throw ApiErrors.From(answer, $"evicting pod {pod}"),
        };
    }

    private static CordonDecision DecideCordon(JsonObject live)
    {
        // Talos would remove its own cordon during the drain. Uncordon first and then cordon again, because Slipway becomes the field's
        // manager only by changing the field.
        if (KubernetesObjects.IsCordonedByTalos(live))
        {
            return new(CordonOutcome.Foreign, NodePatch(mark: null, unschedulable: null), LiftsTalosCordon: true);
        }

        // The node may still have Slipway's annotation if another user uncordoned it.
        if (!KubernetesObjects.IsCordoned(live))
        {
            var cordon = NodePatch(mark: "by slipway up, which uncordons the node after its reboot", unschedulable: true);
            return new(CordonOutcome.Ours, cordon);
        }

        return new(KubernetesObjects.IsCordonedByUs(live) ? CordonOutcome.Ours : CordonOutcome.Foreign, Patch: null);
    }

    /// <summary>Sets the taints, and lists their keys in Talos' own annotation, so that a later run knows which to remove.</summary>
    private static JsonObject TaintsPatch(JsonObject live, IReadOnlyList<NodeTaint> wanted)
    {
        List<string> keys = [.. wanted.Select(taint => taint.Key).Order(StringComparer.Ordinal)];
        var managedKeys = keys.Concat(KubernetesObjects.TaintKeysOfTalos(live)).ToHashSet();
        var kept = KubernetesObjects.Items(live["spec"]?["taints"]).Where(taint => IsUnmanaged(taint) || IsAlreadyAsWanted(taint)).ToList();
        var added = wanted
            .Except(kept.Select(KubernetesObjects.Taint))
            .Select(taint => new JsonObject
            {
                ["key"] = taint.Key,
                ["value"] = taint.Value,
                ["effect"] = taint.Effect,
            });
        var annotation = keys.Count > 0 ? new JsonArray([.. keys.Select(key => (JsonNode)key)]).ToJsonString() : null;
        return new()
        {
            ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [KubernetesObjects.TalosTaints] = annotation } },
            ["spec"] = new JsonObject { ["taints"] = new JsonArray([.. kept.Select(taint => taint.DeepClone()), .. added]) },
        };

        bool IsUnmanaged(JsonObject taint) => !managedKeys.Contains($"{taint["key"]}");

        bool IsAlreadyAsWanted(JsonObject taint) => wanted.Contains(KubernetesObjects.Taint(taint));
    }

    private static JsonObject NodePatch(string? mark, bool? unschedulable) =>
        new()
        {
            ["metadata"] = new JsonObject
            {
                ["annotations"] = new JsonObject { [CordonMark.Annotation] = mark, [KubernetesObjects.TalosCordon] = null },
            },
            ["spec"] = new JsonObject { ["unschedulable"] = unschedulable },
        };

    /// <summary>Patches the node; reads it again and retries on conflicts.</summary>
    /// <param name="change">Returns a merge patch for the live node, or null for no change.</param>
    private async Task ChangeNodeAsync(string node, string what, Func<JsonObject, JsonObject?> change, CancellationToken cancellationToken)
    {
        var path = $"/api/v1/nodes/{Uri.EscapeDataString(node)}";
        for (var attempt = 1; ; attempt++)
        {
            var read = await api.GetAsync(path, KubernetesDeadlines.Read, cancellationToken);
            if (read.Status == HttpStatusCode.NotFound)
            {
                return;
            }

            var patch = Read(read, $"reading node {node}", live =>
            {
                var wanted = change(live);
                if (wanted is not null)
                {
                    wanted["metadata"]!["resourceVersion"] = (string?)live["metadata"]?["resourceVersion"];
                }

                return wanted;
            });
            if (patch is null)
            {
                return;
            }

            var answer = await SendPatchAsync(path, patch, dryRun: false, cancellationToken);
            if (answer.IsSuccess)
            {
                return;
            }

            if (answer.Status != HttpStatusCode.Conflict || attempt == PatchAttempts)
            {
                throw ApiErrors.From(answer, $"{what} node {node}");
            }
        }
    }

    /// <param name="Patch">Null if the node needs no change.</param>
    /// <param name="LiftsTalosCordon">True if the patch only uncordons the node, so that another decision must follow.</param>
    private sealed record CordonDecision(CordonOutcome Outcome, JsonObject? Patch, bool LiftsTalosCordon = false);
}
