using Slipway.Core.Reporting;

namespace Slipway.Core.Doctor.Effects;

/// <summary>Checks once, without waiting, the conditions that a run ends with.</summary>
/// <param name="checkups">False for somebody who examines the nodes by himself.</param>
internal sealed class SingleCheck(Func<PhaseDefinition, Phase> create, bool checkups)
{
    /// <summary>Descriptions of the conditions that were checked, met or not.</summary>
    public HashSet<string> Checked { get; } = [];

    /// <summary>Finds the conditions that are unmet now. A phase with pending changes is left out: those are the answer there.</summary>
    public async Task<IReadOnlyList<UnmetVerification>> FindUnmetAsync(Plan pending, CancellationToken cancellationToken)
    {
        var unmet = new List<UnmetVerification>();
        foreach (var phase in DayZero.Phases)
        {
            var verification = create(phase) switch
            {
                // A pending change must not hide that validators are open.
                VerifyPhase last when pending.SkipsConditionsOf(phase.Id) => last.VerifyLive(pending),
                VerifyPhase last => last.VerifyObserved(checkups),
                var other => pending.SkipsConditionsOf(phase.Id) ? null : other.Verify(),
            };
            for (; verification is not null; verification = verification.Then)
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

    /// <returns>Null when it is met.</returns>
    public static async Task<UnmetVerification?> CheckAsync(string phase, Condition condition, CancellationToken cancellationToken)
    {
        try
        {
            var verdict = await condition.Check(cancellationToken);
            return verdict.State is ConditionState.Met or ConditionState.Skipped
                ? null
                : new UnmetVerification(phase, condition.Description, condition.Node ?? verdict.Node, verdict.Reason ?? "not true")
                {
                    IsUnknown = verdict.Cause == FailureReason.TimedOut,
                    Step = verdict.Step?.UnlessOnlyText(),
                };
        }
        catch (SlipwayException error)
        {
            return new UnmetVerification(phase, condition.Description, condition.Node ?? error.Node, LateAnswer.Describe(error))
            {
                IsUnknown = error.IsLate,
            };
        }
    }
}
