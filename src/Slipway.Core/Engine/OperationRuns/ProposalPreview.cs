using Slipway.Core.Draining.Effects;

namespace Slipway.Core.Operating;

/// <summary>Completes a proposal for display. Dry runs, approval prompts and 'slipway plan' all use this step.</summary>
internal static class ProposalPreview
{
    /// <summary>Adds the consequences of drains to the plan. Changes nothing in the cluster.</summary>
    /// <param name="predictRefusal">True to also find out whether the preflight checks or a drain would refuse the run.</param>
    public static async Task<Proposal> CompleteAsync(
        RunContext readOnly,
        Proposal proposal,
        bool predictRefusal,
        CancellationToken cancellationToken
    )
    {
        var (plan, drainRefusal) = await DrainSurvey.For(readOnly).DescribeAsync(proposal.Plan, cancellationToken);
        proposal = proposal with { Plan = plan };
        if (!predictRefusal || proposal.Refusal is not null)
        {
            return proposal;
        }

        var preflightRefusal = proposal.Preview is { } preview ? await preview(cancellationToken) : null;
        return proposal with { Refusal = preflightRefusal ?? drainRefusal };
    }
}
