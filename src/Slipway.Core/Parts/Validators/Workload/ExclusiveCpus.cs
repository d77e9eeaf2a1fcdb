using System.Text.Json.Nodes;
using static Slipway.Core.Validators.PodResources;

namespace Slipway.Core.Validators;

/// <summary>
/// Keeps a patch from costing the validator its own CPUs. Kubelet gives it those only while it asks for a whole number, every container of
/// the pod requests exactly its limits of CPU and memory, and the pod has no resources as a whole.
/// </summary>
internal static class ExclusiveCpus
{
    /// <summary>Changes only what would lose them, so any other pod keeps its checksum.</summary>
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

    /// <returns>Null also for a limit of 0, which is none to Kubernetes.</returns>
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
