using System.ComponentModel;

namespace Slipway.Core.Operating;

/// <summary>Decides whether a plan is carried out.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IApprover
{
    /// <summary>True when a person reads the plan, and can so confirm a fingerprint or that a machine is switched off.</summary>
    bool IsPerson => false;

    /// <summary>True when the run may also do what the plan does not show. Only for simulated machines.</summary>
    bool ApprovesUnplanned => false;

    /// <summary>Returns when the plan is approved. Also called for an empty plan and a refused one, so that they can be shown.</summary>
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
/// Approves a plan whose actions all have one of the allowed costs. No cost allows an action that destroys data or starts a new etcd.
/// </summary>
/// <param name="allowed">A set and not a limit: an upgrade disturbs a node as much as a reboot, but is another decision.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CostPolicy(params IReadOnlyList<ActionCost> allowed) : IApprover
{
    public Task ApproveAsync(Proposal proposal, CancellationToken cancellationToken) =>
        proposal.Plan.Actions.FirstOrDefault(action => action.IsIrreversible || !allowed.Contains(action.Cost)) is { } action
            ? throw new SlipwayException(FailureReason.Unsafe, $"nothing was changed: needs approval: {action.Target}: {action.Summary}")
            {
                Expected = $"only changes that can be undone, at the cost: {string.Join(", ", allowed).ToLowerInvariant()}",
                Found = action.IsIrreversible ? "a change that cannot be undone" : $"the cost: {action.Cost.ToString().ToLowerInvariant()}",
                Hint = "run the command at a terminal, and read its plan",
            }
            : Task.CompletedTask;
}
