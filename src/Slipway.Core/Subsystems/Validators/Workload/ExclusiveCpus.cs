using System.Text.Json.Nodes;
using static Slipway.Core.Validators.PodResources;

namespace Slipway.Core.Validators;

/// <summary>
/// Ensures that a patched validator pod keeps its exclusive CPUs. The kubelet assigns them only if the validator requests a whole number of
/// CPUs, every container's CPU and memory requests equal its limits, and the pod has no pod-level resources.
/// </summary>
internal static class ExclusiveCpus
{
    /// <summary>Corrects only the resources that would lose the exclusive CPUs, so the checksum of any other pod stays the same.</summary>
    /// <param name="pod">The spec of the patched pod.</param>
    public static void Keep(JsonObject pod, JsonNode unpatched)
    {
        if (FindLimit(PodJson.FindContainer(unpatched), Cpu) is null)
        {
            return;
        }

        if (pod.FieldKeys("resources").Any())
        {
            pod.Remove("resources");
        }

        foreach (var container in PodJson.ListContainers(pod).OfType<JsonObject>())
        {
            var former = PodJson.ListContainers(unpatched).FirstOrDefault(other => other.FieldText("name") == container.FieldText("name"));
            Guarantee(container, Cpu, former);
            Guarantee(container, Memory, former);
        }
    }

    /// <returns>Null if the limit is absent or 0, which Kubernetes treats as no limit.</returns>
    public static JsonNode? FindLimit(JsonNode? container, string resource) =>
        container.Field("resources", "limits", resource) is { } limit && Parse(limit) > 0 ? limit : null;

    private static void Guarantee(JsonObject container, string resource, JsonNode? former)
    {
        if ((FindLimit(container, resource) ?? FindLimit(former, resource)) is not { } limit)
        {
            return;
        }

        if (resource == Cpu && container.FieldText("name") == ValidatorObjects.Container && Parse(limit) % 1 != 0)
        {
            limit = JsonValue.Create((long)Math.Max(1, Parse(limit)));
        }

        Set("limits");
        if (container.Field("resources", "requests", resource) is { } request && Parse(request) != Parse(limit))
        {
            Set("requests");
        }

        void Set(string kind)
        {
            var amounts = new JsonObject { [kind] = new JsonObject { [resource] = limit.DeepClone() } };
            PodPatch.Apply(container, new JsonObject { ["resources"] = amounts });
        }
    }
}
