using System.Globalization;
using System.Text.Json.Nodes;

namespace Slipway.Core.Flows.Effects;

/// <summary>Finds how long the current policies have been in place. Older flows do not show what these policies would deny.</summary>
internal static class PolicyAge
{
    /// <returns>The time since the last change of any of the policies; null when the spec has none.</returns>
    public static async Task<FlowTimeLimit?> FindAsync(
        ICluster kubernetes,
        IEnumerable<Manifest> policies,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var ages = new List<FlowTimeLimit>();
        foreach (var policy in policies)
        {
            ages.Add(Judge(policy.Id, await kubernetes.GetAsync(policy.Id, cancellationToken), time.GetUtcNow()));
        }

        return ages.MinBy(age => age.Span);
    }

    /// <summary>
    /// Computes a policy's age from managedFields, where the API server records each manager's last change. Cilium writes only the status,
    /// which is ignored.
    /// </summary>
    public static FlowTimeLimit Judge(ManifestId id, JsonObject? live, DateTimeOffset now)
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
