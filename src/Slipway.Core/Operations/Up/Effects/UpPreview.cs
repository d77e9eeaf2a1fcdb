using Slipway.Core.Refusals.Effects;

namespace Slipway.Core.Operating;

/// <summary>The proposal of 'slipway up' as 'slipway plan' shows it: a refusal is a warning in the plan instead of an error.</summary>
/// <param name="Ending">See <see cref="Proposal.Ending"/>.</param>
internal sealed record UpPreview(Plan Plan, bool IsRefused, SlipwayException? Ending)
{
    /// <param name="readOnly">The context whose facts <paramref name="pending"/> was planned from. They are not gathered again.</param>
    public static async Task<UpPreview> CreateAsync(RunContext readOnly, Plan pending, CancellationToken cancellationToken)
    {
        var proposal = UpOperation.Propose(readOnly, pending);
        var closedWindow = RefusedPlan.FindClosedWindow(readOnly, pending);

        var isRefusedByFacts = proposal.Refusal is not null;

        // If the control planes are blank although the state directory records a cluster, that refusal comes before any preflight check or
        // drain.
        var earlyRefusal = proposal.Refusal ?? BlankClusterAdvice.FindRefusal(readOnly.Desired.Spec, readOnly.Facts.Snapshot());
        var completed = await ProposalPreview.CompleteAsync(
            readOnly,
            proposal with
            {
                Refusal = earlyRefusal,
            },
            predictRefusal: true,
            cancellationToken
        );
        var preview = new UpPreview(completed.Plan, isRefusedByFacts, completed.Ending);
        if (closedWindow is not null)
        {
            preview = preview.WithWarning($"'slipway up' refuses this plan now: {closedWindow.Message}; {closedWindow.Found}");
        }

        // The planner already warns about the refusals that follow from the facts alone.
        return !isRefusedByFacts && completed.Refusal is { } refusal ? preview.WithRefusal(refusal) : preview;
    }

    private UpPreview WithRefusal(SlipwayException refusal)
    {
        if (TransientFailures.IsTransient(refusal.Reason))
        {
            // Report a transient error as an unknown part: a CI pipeline retries such a plan, but alerts an operator for a refused plan.
            var unknown = new UnknownPart(refusal.Node ?? "preflight", refusal.Message);
            return this with { Plan = Plan with { Unknown = [.. Plan.Unknown, unknown] } };
        }

        var warning = $"{PlanWarning.RefusalPrefix}{refusal.Message}";
        if (refusal.Hint is { } hint && !refusal.Message.Contains(hint, StringComparison.Ordinal))
        {
            warning += $"; {hint}";
        }

        return WithWarning(warning) with
        {
            IsRefused = true,
        };
    }

    private UpPreview WithWarning(string warning) => this with { Plan = Plan with { Warnings = [.. Plan.Warnings, warning] } };
}
