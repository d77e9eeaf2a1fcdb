using System.Globalization;
using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>Calculates the resources that a pod requests from its node (Kubernetes: component-helpers/resource, PodRequests).</summary>
internal static class PodResources
{
    public const string Cpu = "cpu";

    public const string Memory = "memory";

    public const decimal Mib = 1 << 20;

    public const decimal Gib = 1 << 30;

    private static readonly (string Unit, decimal Factor)[] s_units =
    [
        ("Ki", 1 << 10),
        ("Mi", Mib),
        ("Gi", Gib),
        ("Ti", 1L << 40),
        ("m", 1e-3m),
        ("k", 1e3m),
        ("M", 1e6m),
        ("G", 1e9m),
        ("T", 1e12m),
        ("", 1),
    ];

    public static IEnumerable<string> ListNames(JsonNode? pod) =>
        PodJson
            .ListContainers(pod)
            .SelectMany(container => container.FieldKeys("resources", "limits").Concat(container.FieldKeys("resources", "requests")))
            .Distinct();

    /// <summary>
    /// Returns the pod's total for a resource. Init containers run one at a time before the other containers, but those with restartPolicy
    /// Always keep running.
    /// </summary>
    /// <param name="kind"><c>requests</c> or <c>limits</c>.</param>
    public static decimal Sum(JsonNode? pod, string resource, string kind = "requests")
    {
        var lasting = 0m;
        var peak = 0m;
        foreach (var container in pod.FieldItems("initContainers"))
        {
            var amount = Read(container, resource, kind);
            peak = Math.Max(peak, lasting + amount);
            lasting += container.FieldText("restartPolicy") == "Always" ? amount : 0;
        }

        var running = lasting + pod.FieldItems("containers").Sum(container => Read(container, resource, kind));
        return Math.Max(peak, running) + Parse(pod.Field("overhead", resource));
    }

    /// <summary>Finds a container that would get an odd number of exclusive CPUs. Only Guaranteed pods get exclusive CPUs.</summary>
    public static string? FindHalfCore(JsonNode? pod)
    {
        var all = PodJson.ListContainers(pod).ToList();
        return all.TrueForAll(container => IsFixed(container, Cpu) && IsFixed(container, Memory))
            ? all.Find(container => Read(container, Cpu, "limits") % 2 == 1)?.FieldText("name")
            : null;

        static bool IsFixed(JsonNode container, string resource) =>
            Read(container, resource, "limits") is > 0 and var limit && limit == Read(container, resource, "requests");
    }

    /// <returns>0 if the text is not a quantity. The API server rejects such a pod.</returns>
    public static decimal Parse(JsonNode? quantity)
    {
        const decimal Largest = 1e15m;
        var text = $"{quantity}";
        var (unit, factor) = s_units.First(known => text.EndsWith(known.Unit, StringComparison.Ordinal));
        return decimal.TryParse(text[..^unit.Length], NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? Math.Clamp(number, 0, Largest) * factor
            : 0;
    }

    public static string Format(decimal amount) =>
        amount switch
        {
            >= Gib => string.Create(CultureInfo.InvariantCulture, $"{amount / Gib:0.##}Gi"),
            >= Mib => string.Create(CultureInfo.InvariantCulture, $"{amount / Mib:0.##}Mi"),
            _ => Math.Max(amount, 0).ToString("0.###", CultureInfo.InvariantCulture),
        };

    private static decimal Read(JsonNode container, string resource, string kind) =>
        Parse(container.Field("resources", kind, resource) ?? container.Field("resources", "limits", resource));
}
