using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>Adds up the requests of a node's pods (Kubernetes: pkg/scheduler/framework/plugins/noderesources, fit.go).</summary>
internal static class PodRequests
{
    private static readonly string[] s_resources = ["cpu", "memory", "hugepages-1Gi", "hugepages-2Mi"];

    /// <summary>Returns the scheduler's message for each resource that the node lacks; empty when the pod fits.</summary>
    /// <param name="others">The specs of the pods on the node that have not ended.</param>
    public static IEnumerable<string> Shortages(JsonNode? podSpec, JsonObject node, IEnumerable<JsonNode?> others) =>
        s_resources
            .Where(resource =>
                Request(podSpec, resource) is > 0 and var request
                && request + others.Sum(other => Request(other, resource)) > Quantity(node.At("status", "allocatable", resource))
            )
            .Select(resource => $"Insufficient {resource}");

    /// <summary>
    /// Returns a pod's effective request. Init containers run one at a time before the others, but sidecars (init containers that restart)
    /// keep running.
    /// </summary>
    private static decimal Request(JsonNode? podSpec, string resource)
    {
        var sidecars = 0m;
        var mostAtInit = 0m;
        foreach (var container in podSpec.Items("initContainers"))
        {
            mostAtInit = Math.Max(mostAtInit, sidecars + Declared(container));
            sidecars += container.Text("restartPolicy") == "Always" ? Declared(container) : 0;
        }

        return Math.Max(mostAtInit, sidecars + podSpec.Items("containers").Sum(Declared));

        decimal Declared(JsonObject container) =>
            Quantity(container.At("resources", "requests", resource) ?? container.At("resources", "limits", resource));
    }

    /// <summary>Parses a Kubernetes quantity, such as <c>500m</c>, <c>4</c> or <c>64Gi</c>.</summary>
    public static decimal Quantity(JsonNode? value)
    {
        var text = value is null ? "0" : value.Text() ?? value.ToJsonString();
        var digits = text.TakeWhile(c => char.IsAsciiDigit(c) || c == '.').Count();
        var unit = text[digits..] switch
        {
            "m" => 0.001m,
            "k" => 1e3m,
            "M" => 1e6m,
            "G" => 1e9m,
            "T" => 1e12m,
            "Ki" => 1024,
            "Mi" => 1024m * 1024,
            "Gi" => 1024m * 1024 * 1024,
            "Ti" => 1024m * 1024 * 1024 * 1024,
            _ => 1,
        };
        return
            decimal.TryParse(text[..digits], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) && number < 1e15m
            ? number * unit
            : 0;
    }
}
