using System.Globalization;
using System.Text.Json.Nodes;

namespace Slipway.Core.Flows.Effects;

/// <summary>Flows show what today's policies would refuse only for the time in which those policies have judged them.</summary>
internal static class PolicyAge
{
    /// <returns>The time since the last change of any of the policies; null when the spec has none.</returns>
    public static async Task<FlowReach?> FindAsync(
        ICluster kubernetes,
        IEnumerable<Manifest> policies,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var ages = new List<FlowReach>();
        foreach (var policy in policies)
        {
            ages.Add(Judge(policy.Id, await kubernetes.GetAsync(policy.Id, cancellationToken), time.GetUtcNow()));
        }

        return ages.MinBy(age => age.Span);
    }

    /// <summary>The API server notes when each manager last changed the object. Cilium writes only its status.</summary>
    public static FlowReach Judge(ManifestId id, JsonObject? live, DateTimeOffset now)
    {
        if (live is null)
        {
            return new(TimeSpan.Zero, $"the policy {id.Name} is missing, so no traffic is checked against it; run 'slipway up'");
        }

        var changed = (live["metadata"]?["managedFields"] as JsonArray ?? [])
            .Where(entry => entry?["fieldsV1"]?["f:spec"] is not null || entry?["fieldsV1"]?["f:specs"] is not null)
            .Select(entry => entry!["time"])
            .Append(live["metadata"]?["creationTimestamp"])
            .Max(text => DateTimeOffset.TryParse($"{text}", CultureInfo.InvariantCulture, out var at) ? at : (DateTimeOffset?)null);
        return new(now - (changed ?? now), $"the policy {id.Name} is new or changed, so older flows do not count");
    }
}
