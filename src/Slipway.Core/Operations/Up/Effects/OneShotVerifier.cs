using Slipway.Core.Reporting;

namespace Slipway.Core.Doctor.Effects;

/// <summary>Evaluates the conditions that 'up' verifies, once and without waiting.</summary>
/// <param name="checkups">True to include the node checks of 'slipway doctor'; false if the caller runs them itself.</param>
internal sealed class OneShotVerifier(Func<PhaseDefinition, Phase> create, bool checkups)
{
    /// <summary>Descriptions of the conditions that were checked, met or not.</summary>
    public HashSet<string> Checked { get; } = [];

    /// <summary>Finds the unmet conditions. Skips phases with pending changes, because those changes already explain the state.</summary>
    public async Task<IReadOnlyList<UnmetVerification>> FindUnmetAsync(Plan pending, CancellationToken cancellationToken)
    {
        var unmet = new List<UnmetVerification>();
        foreach (var phase in UpPhases.Phases)
        {
            for (var verification = SelectVerification(phase, pending); verification is not null; verification = verification.Then)
            {
                Checked.UnionWith(verification.Conditions.Select(condition => condition.Description));
                var found = await Task.WhenAll(
                    verification.Conditions.Select(condition => CheckAsync(phase.Id, condition, cancellationToken))
                );
                unmet.AddRange(found.OfType<UnmetVerification>());
            }
        }

        return unmet;
    }

    /// <returns>Null if the condition is met or skipped.</returns>
    public static async Task<UnmetVerification?> CheckAsync(string phase, Condition condition, CancellationToken cancellationToken)
    {
        try
        {
            var verdict = await condition.Check(cancellationToken);
            if (verdict.State is ConditionState.Met or ConditionState.Skipped)
            {
                return null;
            }

            return new UnmetVerification(phase, condition.Description, condition.Node ?? verdict.Node, verdict.Reason ?? "not true")
            {
                DisplayText = condition.DisplayText,
                IsUnknown = verdict.Cause == FailureReason.TimedOut,
                Step = verdict.Step?.UnlessOnlyText(),
            };
        }
        catch (SlipwayException error)
        {
            return new UnmetVerification(phase, condition.Description, condition.Node ?? error.Node, LateAnswer.Describe(error))
            {
                DisplayText = condition.DisplayText,
                IsUnknown = error.IsLate,
            };
        }
    }

    private Verification? SelectVerification(PhaseDefinition definition, Plan pending)
    {
        var phase = create(definition);
        var isSkipped = pending.SkipsConditionsOf(definition.Id);
        if (phase is VerifyPhase verify)
        {
            // Check the network policies even while changes are pending, so that unprotected validators are always reported.
            return isSkipped ? verify.VerifyLive(pending) : verify.VerifyObserved(checkups);
        }

        return isSkipped ? null : phase.Verify();
    }
}
