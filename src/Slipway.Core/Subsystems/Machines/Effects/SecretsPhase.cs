using Slipway.Core.Files;
using Slipway.Core.Reporting;

namespace Slipway.Core.Secrets.Effects;

/// <summary>Writes the cluster's secrets to disk before anything depends on them.</summary>
internal sealed class SecretsPhase(LocalFacts local, DesiredState desired, EffectRecorder effects, RunLog log) : Phase
{
    public static SecretsPhase For(RunContext run) => new(LocalFacts.For(run), run.Wanted, run.Effects, run.Log);

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        return Task.CompletedTask;
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            await effects.EffectAsync(action, () =>
            {
                SecretFiles.Create(desired.SecretsPath, desired.SecretsYaml);
                return Task.CompletedTask;
            });
            // Report this immediately, because the run may take hours, or be killed before it prints its summary.
            log.Notice($"wrote the cluster's keys to {desired.SecretsPath}; back that file up");
        }
    }
}
