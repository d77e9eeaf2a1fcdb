using System.Text.Json.Nodes;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Verifies that the policies that this run applies are active. Does not wait for changes that are deferred to a later run.
/// </summary>
internal sealed class PolicyStatus(ICluster kubernetes, AgentConditions agents, DesiredState desired, IFacts latest, RunOptions options)
{
    public static PolicyStatus For(RunContext run) => new(run.Kubernetes, AgentConditions.For(run), run.Wanted, run.Facts, run.Options);

    public Verification Verify() =>
        new(
            [
                .. AuditedPolicies
                    .For(desired, latest.Cluster)
                    .PoliciesInScope.Select(manifest => new Condition($"{manifest.Id} is active", null, token =>
                        CheckAsync(manifest, token)
                    )),
            ],
            options.PolicyTimeout
        )
        {
            // If nothing changed, the agents are checked only in the run's last phase. A stale agent on another node then does not block a
            // validator's start.
            Then = agents.HasChanges ? new([.. agents.CreateLoaded()], options.PolicyTimeout) : null,
        };

    private async Task<Verdict> CheckAsync(Manifest manifest, CancellationToken cancellationToken)
    {
        if (await kubernetes.GetAsync(manifest.Id, cancellationToken) is not { } live)
        {
            return Verdict.Waiting("missing");
        }

        if (ManifestApplier.IsBeingDeleted(live))
        {
            return Verdict.Waiting("being deleted");
        }

        if (!ManifestComparison.Covers(manifest.Content, live))
        {
            return Verdict.Waiting("the live object differs from what was applied");
        }

        if (!manifest.Id.ApiVersion.StartsWith("cilium.io/", StringComparison.Ordinal))
        {
            return Verdict.Met;
        }

        // The API server may accept a policy that Cilium rejects. Cilium's operator parses the policy and sets the Valid condition.
        var valid = Valid(live);
        return valid?["status"]?.GetValue<string>() switch
        {
            "True" => Verdict.Met,
            "False" => Verdict.Failed($"Cilium rejected {manifest.Id}: {valid["message"]?.GetValue<string>() ?? "no message"}"),
            _ => Verdict.Waiting("not validated by Cilium yet"),
        };
    }

    private static JsonObject? Valid(JsonObject live) =>
        (live["status"]?["conditions"] as JsonArray)
            ?.OfType<JsonObject>()
            .FirstOrDefault(condition => condition["type"]?.GetValue<string>() == "Valid");
}
