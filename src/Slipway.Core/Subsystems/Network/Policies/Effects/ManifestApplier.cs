using System.Text.Json.Nodes;

namespace Slipway.Core.Policies.Effects;

/// <summary>Applies and deletes single objects.</summary>
internal sealed class ManifestApplier(ICluster kubernetes, DesiredState desired, IFacts latest, RunClock clock)
{
    public static ManifestApplier For(RunContext run) => new(run.Kubernetes, run.Wanted, run.Facts, run.Clock);

    /// <summary>
    /// Applies an object, with retries. Cilium's operator creates the CRDs a few seconds after it starts, and their kinds are not found
    /// until then.
    /// </summary>
    public async Task ApplyAsync(Manifest manifest, CancellationToken cancellationToken)
    {
        var waited = false;
        await foreach (var isLast in clock.AttemptsAsync(clock.Options.PolicyTimeout, cancellationToken))
        {
            try
            {
                if (waited && NamespaceOf(manifest) is { } home)
                {
                    // Recreate the namespace, in case it was terminating and has since been deleted.
                    await kubernetes.ApplyAsync(home, cancellationToken);
                }

                if (!IsBeingDeleted(await WriteAsync(manifest, cancellationToken)))
                {
                    return;
                }

                throw new SlipwayException(FailureReason.NotYet, $"{manifest.Id} is being deleted; it can be created again afterwards")
                {
                    Hint = "'kubectl get -o yaml' shows the finalizers that delay the deletion",
                };
            }
            catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason) && !isLast)
            {
                waited = true;
            }
        }
    }

    /// <param name="action">The planned deletion.</param>
    public Task DeleteAsync(PlannedAction action, CancellationToken cancellationToken) =>
        kubernetes.DeleteAsync(latest.Cluster.OwnedPolicies.Keys.First(id => id.ToString() == action.Target), cancellationToken);

    private async Task<JsonObject> WriteAsync(Manifest manifest, CancellationToken cancellationToken)
    {
        manifest = PolicyStamp.Add(manifest, latest.Cluster.Objects.GetValueOrDefault(manifest.Id));

        // Replace all rules in one write. Restoring only the selector while a manually added deny rule remains could cut off every node.
        if (latest.Cluster.OwnedPolicies.ContainsKey(manifest.Id) && await kubernetes.GetAsync(manifest.Id, cancellationToken) is { } own)
        {
            await ReplaceRulesAsync(manifest, own, cancellationToken);
        }

        // The apply adopts a policy that Slipway does not own yet, and fails if its fields conflict.
        return await ReplaceRulesAsync(manifest, await kubernetes.ApplyAsync(manifest, cancellationToken), cancellationToken);
    }

    private async Task<JsonObject> ReplaceRulesAsync(Manifest manifest, JsonObject live, CancellationToken cancellationToken) =>
        ManifestComparison.FindAddedRules(manifest.Content, live).Any()
            ? await kubernetes.PatchAsync(manifest.Id, ManifestPatch.Create(manifest.Content, live), dryRun: false, cancellationToken)
            : live;

    private Manifest? NamespaceOf(Manifest manifest) =>
        desired.Policies.FirstOrDefault(other => other.Id.Kind == "Namespace" && other.Id.Name == manifest.Id.Namespace);

    public static bool IsBeingDeleted(JsonObject live) => live["metadata"]?["deletionTimestamp"] is not null;
}
