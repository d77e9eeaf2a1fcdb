using System.Text;
using System.Text.Json.Nodes;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Creates the identity Secrets that <see cref="IdentitySecrets"/> plans. This is the only code that uploads an identity keypair.
/// </summary>
/// <param name="throwIfRefused">
/// Repeats the preflight checks, because the Kubernetes API may have been unreachable during the preflight.
/// </param>
internal sealed class IdentitySecretsPhase(
    ValidatorFacts facts,
    ICluster kubernetes,
    DesiredState desired,
    EffectRecorder effects,
    Action throwIfRefused
) : Phase
{
    public static IdentitySecretsPhase For(RunContext run, Action throwIfRefused) =>
        new(ValidatorFacts.For(run), run.Kubernetes, run.Wanted, run.Effects, throwIfRefused);

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        if (desired.Keypairs.Count > 0)
        {
            await facts.AwaitAsync(cancellationToken);
            throwIfRefused();
        }
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            var validator = desired.Spec.Validators.First(one => $"{ValidatorObjects.SecretOf(one)}" == action.Target);
            await effects.EffectAsync(action, () => CreateAsync(validator, cancellationToken));
        }
    }

    private async Task CreateAsync(ValidatorSpec validator, CancellationToken cancellationToken)
    {
        var id = ValidatorObjects.SecretOf(validator);
        var key = Encoding.UTF8.GetBytes(desired.Keypairs[validator.Name].Json.Reveal());

        // The Secret has no Slipway label, so Slipway never force-applies it, and listing Slipway's own Secrets never fetches the key.
        var secret = new JsonObject
        {
            ["apiVersion"] = id.ApiVersion,
            ["kind"] = id.Kind,
            ["metadata"] = new JsonObject { ["name"] = id.Name, ["namespace"] = id.Namespace },
            ["data"] = new JsonObject { [IdentitySecrets.FileName] = Convert.ToBase64String(key) },
        };
        await kubernetes.ApplyAsync(ValidatorManifest.Namespace(id.Namespace), cancellationToken);
        try
        {
            await kubernetes.ApplyAsync(new Manifest(id, secret), cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason is not (FailureReason.Unreachable or FailureReason.TimedOut))
        {
            throw new SlipwayException(error.Reason, $"Kubernetes refused {id}; its response is not shown, because it may quote the key")
            {
                Hint = $"run the same command again. To see the response, run '{IdentitySecrets.KubectlCommand(validator)}'",
            };
        }
    }
}
