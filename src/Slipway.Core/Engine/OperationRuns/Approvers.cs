using System.ComponentModel;

namespace Slipway.Core.Operating;

/// <summary>Decides whether a plan is carried out.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IApprover
{
    /// <summary>True if a person reads the plan. Only a person can confirm a fingerprint, or that a machine is powered off.</summary>
    bool IsPerson => false;

    /// <summary>True if the run may make changes that are not in the plan. Use this only for simulated machines.</summary>
    bool ApprovesUnplanned => false;

    /// <summary>Completes when the plan is approved. Also called for empty and refused plans, so that they can be shown.</summary>
    /// <exception cref="SlipwayException">Unsafe: the plan was not approved.</exception>
    Task ApproveAsync(Proposal proposal, CancellationToken cancellationToken);
}

/// <summary>Approves every plan, as <c>--yes</c> does.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class YesApprover : IApprover
{
    public bool ApprovesUnplanned { get; init; }

    public Task ApproveAsync(Proposal proposal, CancellationToken cancellationToken) => Task.CompletedTask;
}

/// <summary>
/// Approves a plan if every action has an allowed cost. Never approves an irreversible action, such as one that destroys data or bootstraps
/// etcd.
/// </summary>
/// <param name="allowed">
/// The allowed costs. This is a set rather than a maximum: an upgrade is as disruptive as a reboot, but allowing it is a separate decision.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CostPolicy(params IReadOnlyList<ActionCost> allowed) : IApprover
{
    public Task ApproveAsync(Proposal proposal, CancellationToken cancellationToken)
    {
        var refused = proposal.Plan.Actions.FirstOrDefault(action => action.IsIrreversible || !allowed.Contains(action.Cost));
        if (refused is null)
        {
            return Task.CompletedTask;
        }

        throw new SlipwayException(FailureReason.Unsafe, $"nothing was changed: needs approval: {refused.Target}: {refused.Summary}")
        {
            Expected = $"only changes that can be undone, at the cost: {string.Join(", ", allowed).ToLowerInvariant()}",
            Found = refused.IsIrreversible ? "a change that cannot be undone" : $"the cost: {refused.Cost.ToString().ToLowerInvariant()}",
            Hint = "run the command at a terminal, and read its plan",
        };
    }
}
