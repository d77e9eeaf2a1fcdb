using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// Deletes the validators that the plan has named and that are still the node's: an operator may have moved one while the node was drained
/// and wiped. Ends the run when the node has another.
/// </summary>
internal sealed class DeleteValidatorPhase(
    Departure departure,
    ICluster kubernetes,
    KubernetesFacts facts,
    EffectRecorder effects,
    RunLog log
) : Phase
{
    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        List<DeployedValidator> found = [];
        await facts.AwaitAsync(
            async token => found = [.. await ValidatorFacts.FindAsync(kubernetes, departure.Node, token)],
            cancellationToken
        );
        foreach (var (action, planned) in actions.Zip(departure.Validators ?? []))
        {
            if (found.Find(validator => validator.StatefulSet == planned.StatefulSet) is not { } now)
            {
                log.Notice($"{planned.StatefulSet} is not the validator of {departure.Node.Name} any more; nothing of it is deleted");
                continue;
            }

            found.Remove(now);
            var agreed = now.Secret == planned.Secret ? now : now with { Secret = null };
            await effects.EffectAsync(action, () => facts.AwaitAsync(token => DeleteAsync(agreed, token), cancellationToken));
        }

        if (found is [var other, ..])
        {
            throw new SlipwayException(
                FailureReason.NotApproved,
                $"{departure.Node.Name}: not in the approved plan: delete {other.StatefulSet}"
            )
            {
                Node = departure.Node.Name,
                Hint = "it was created since, or Kubernetes did not answer before; run the same command again for a new plan",
            };
        }
    }

    /// <summary>The Secret first: after an interruption it could not be found without its StatefulSet.</summary>
    private async Task DeleteAsync(DeployedValidator validator, CancellationToken cancellationToken)
    {
        if (validator.Secret is { } secret)
        {
            await kubernetes.DeleteAsync(secret, cancellationToken);
        }

        await kubernetes.DeleteAsync(validator.StatefulSet, cancellationToken);
    }
}
