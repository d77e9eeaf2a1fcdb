using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>
/// The Service in front of a validator's RPC. Kubernetes routes connections only to ready pods, and a validator's pod is ready only while
/// it is caught up.
/// </summary>
internal static class RpcService
{
    /// <summary>
    /// The fields that Slipway manages, which determine the Service's endpoints and exposure. The API server fills in the others.
    /// </summary>
    private static readonly string[] s_ownFields = ["type", "selector", "ports", "publishNotReadyAddresses"];

    public static ManifestId IdOf(ValidatorSpec validator) =>
        new("v1", "Service", validator.Namespace, ValidatorSpec.RpcServiceName(validator.Name));

    /// <summary>True if Slipway created the Service. False for an operator's Service with the same name.</summary>
    public static bool IsOwn(JsonObject? live) => live?["metadata"]?["labels"]?[PolicyJson.ManagedBy]?.ToString() == "slipway";

    public static Manifest Create(ValidatorSpec validator, PolicySpec policies)
    {
        var id = IdOf(validator);
        var ports = Ports(policies)
            .DistinctBy(port => port.Number)
            .Select(port => new JsonObject
            {
                ["name"] = port.Name,
                ["protocol"] = "TCP",
                ["port"] = port.Number,
                ["targetPort"] = port.Number,
            });
        var spec = new JsonObject
        {
            ["type"] = "ClusterIP",
            ["selector"] = new JsonObject { [ValidatorManifest.PairLabel] = validator.Name },
            ["ports"] = PolicyJson.List(ports),
        };
        return PolicyJson.Object(id.ApiVersion, id.Kind, id.Namespace, id.Name, "spec", spec);
    }

    /// <summary>
    /// Creates the merge patch that updates the live Service to the desired state. The patch is empty if they already match.
    /// </summary>
    public static JsonObject CreatePatch(Manifest wanted, JsonObject live)
    {
        var own = live.DeepClone().AsObject();
        own["spec"] = new JsonObject(s_ownFields.Select(field => KeyValuePair.Create(field, live["spec"]?[field]?.DeepClone())));
        return ManifestPatch.Create(wanted.Content, own);
    }

    /// <param name="live">Null when the cluster has no Service of that name.</param>
    public static PlannedAction? Plan(ValidatorSpec validator, PolicySpec policies, JsonObject? live)
    {
        var target = $"{IdOf(validator)}";
        var action = (validator.HasRpcService, live) switch
        {
            (true, null) => PlannedAction.Create(target, $"route RPC requests for {validator.Name} to its nodes that have caught up"),
            (true, { } service) when IsOwn(service) && CreatePatch(Create(validator, policies), service)["spec"] is JsonObject fields =>
                PlannedAction
                    .Update(target, $"set its {string.Join(", ", fields.Select(field => field.Key))} for the RPC of {validator.Name}")
                    .To(ActionVerb.SetFields, fields.Select(field => field.Key)),
            (false, _) when IsOwn(live) => PlannedAction.For(ActionKind.Delete, target, $"{validator.Name} has no rpcService any more"),
            _ => null,
        };
        return action?.On(TargetKind.KubernetesObject);
    }

    private static IEnumerable<(string Name, int Number)> Ports(PolicySpec policies)
    {
        yield return ("rpc", policies.Rpc.First);
        if (policies.Rpc.Count > 1)
        {
            // Agave serves subscriptions on the RPC port + 1.
            yield return ("websocket", policies.Rpc.First + 1);
        }

        if (PortOpening.All(policies).FirstOrDefault(opening => opening is { Name: "geyser", Protocol: "tcp" })?.Ports is { } geyser)
        {
            yield return ("geyser", geyser.First);
        }
    }
}
