using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Deletes the validators that the plan has named, and ends the run when the node has another.</summary>
internal sealed class DeleteValidatorPhase(Departure departure, ICluster kubernetes, KubernetesFacts facts, EffectRecorder effects) : Phase
{
    public static async Task<IReadOnlyList<DeployedValidator>> FindAsync(
        ICluster kubernetes,
        NodeSpec node,
        CancellationToken cancellationToken
    ) => DeployedValidator.Find(node, await kubernetes.ObjectsAsync("apps/v1", "StatefulSet", cancellationToken));

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        var planned = departure.Validators ?? [];
        foreach (var (action, validator) in actions.Zip(planned))
        {
            await effects.EffectAsync(action, () => facts.AwaitAsync(token => DeleteAsync(validator, token), cancellationToken));
        }

        IReadOnlyList<DeployedValidator> found = [];
        await facts.AwaitAsync(async token => found = await FindAsync(kubernetes, departure.Node, token), cancellationToken);
        if (
            found.Select(validator => validator.StatefulSet).Except(planned.Select(validator => validator.StatefulSet)).FirstOrDefault() is
            { } other
        )
        {
            throw new SlipwayException(FailureReason.NotApproved, $"{departure.Node.Name}: not in the approved plan: delete {other}")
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
