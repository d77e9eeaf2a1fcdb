using System.ComponentModel;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Refusals;
using Slipway.Core.Refusals.Effects;

namespace Slipway.Core.Operating;

/// <summary>'slipway up': makes the cluster match its spec, as far as <see cref="DesiredState.Scope"/> allows.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class UpOperation
{
    private const string BootstrapIgnored =
        "--bootstrap-etcd has no effect, because this cluster's etcd was bootstrapped already; to build an empty cluster, first "
        + "reset all machines (see docs/how-to/start-over.md)";

    public static RunPhases Phases { get; } =
        new(UpPhases.Phases)
        {
            IsUp = true,
            Work = new("up") { AppliesSpec = true },
            Remaining = Planner.Plan,
        };

    /// <param name="allowBootstrap">
    /// Allows bootstrapping etcd on machines that are already configured; the permission is stored in the state directory. If all machines
    /// of the recorded cluster were reset, builds a new cluster on them.
    /// </param>
    public static Operation Create(bool allowBootstrap = false)
    {
        var isFirstPlan = true;
        return async (readOnly, cancellationToken) =>
        {
            // Store the bootstrap permission only for the first plan. Otherwise a later plan would grant it again after the first run has
            // used it.
            if (allowBootstrap && isFirstPlan)
            {
                new BootstrapFile(readOnly.Folder).AllowBootstrap();
            }

            isFirstPlan = false;
            var proposal = await ProposeAsync(readOnly, cancellationToken);
            var observed = readOnly.Facts.Snapshot();
            if (allowBootstrap && BlankClusterAdvice.CanStartOver(readOnly.Desired.Spec, observed))
            {
                return await ProposeNewClusterAsync(readOnly, cancellationToken);
            }

            if (BlankClusterAdvice.FindRefusal(readOnly.Desired.Spec, observed) is { } refusal)
            {
                return proposal with { Refusal = refusal, RunRefusesItself = false };
            }

            var isIgnored = allowBootstrap && observed.Local.Bootstrap is { IsDayZero: false };
            return isIgnored ? proposal with { Warnings = [BootstrapIgnored] } : proposal;
        };
    }

    /// <summary>Creates the proposal for a plan that was made from the facts in <paramref name="readOnly"/>.</summary>
    internal static Proposal Propose(RunContext readOnly, Plan plan)
    {
        SpecErrorRefusals.ThrowIfConcerned(readOnly.Wanted, readOnly.Facts.Snapshot());
        return new Proposal(plan, Phases)
        {
            Ending = RefusedPlan.FindEnding(readOnly, plan),
            Refusal = RefusedPlan.Find(readOnly),
            Preview = token => RefusedPlan.PreviewAsync(readOnly, plan, token),
            RunRefusesItself = true,
            Unchanged = readOnly.Desired.Scope is { } scope ? $"Nothing to change on {string.Join(", ", scope)}." : null,
        };
    }

    private static async Task<Proposal> ProposeAsync(RunContext readOnly, CancellationToken cancellationToken)
    {
        var status = await ClusterStatus.GatherAsync(readOnly, cancellationToken);
        status = await status.WithSpecNoticeAsync(readOnly, cancellationToken);
        return Propose(readOnly, status.Pending);
    }

    /// <summary>Plans with an empty state directory. The real one changes only after the plan is approved.</summary>
    private static async Task<Proposal> ProposeNewClusterAsync(RunContext readOnly, CancellationToken cancellationToken)
    {
        var archive = new StateArchive(readOnly.Folder, readOnly.Ports.Time.GetUtcNow());
        var withoutState = new RunContext
        {
            Desired = readOnly.Desired,
            Ports = readOnly.Ports,
            Options = readOnly.Options,
            Folder = archive.Target,
            Journal = readOnly.Journal,
        };
        return await ProposeAsync(withoutState, cancellationToken) with
        {
            Notes = [$"This builds an empty cluster. The previous cluster's journals and etcd snapshots move to {archive.Target.Path}."],
            Warnings = ["power off or reset every machine of the previous cluster that is not in the spec: its validator may still vote"],
            RunRefusesItself = false,
            Begin = archive.MoveRecords,
        };
    }
}
