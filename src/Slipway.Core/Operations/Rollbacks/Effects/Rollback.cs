using System.ComponentModel;
using Slipway.Core.Cilium;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Journal;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.KubernetesUpgrades.Effects;
using Slipway.Core.Leaving;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Refusals;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Registration;
using Slipway.Core.Registration.Effects;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Rollbacks.Effects;

/// <summary>Undoes one run by restoring the state that its journal saved, with the same phases and checks as 'up'.</summary>
/// <param name="Desired">The state before the run.</param>
/// <param name="Plan">The plan. Its warnings list the changes that cannot be undone.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Rollback(DesiredState Desired, RunPhases Phases, Plan Plan)
{
    /// <summary>Observes the cluster and plans the rollback. Changes nothing.</summary>
    /// <param name="runFolder">Folder of the run that is undone.</param>
    public static async Task<Rollback> PrepareAsync(RunContext run, string runFolder, CancellationToken cancellationToken)
    {
        var saved = ReadPreviousState(run.Desired, runFolder);
        await UpPhases.Gatherer(run).ObserveAllAsync(cancellationToken);
        var now = run.Wanted;
        var seen = WithOwnedPolicies(run.Facts.Snapshot());

        var since = JournalReader.Runs(run.Folder).SkipWhile(other => other != runFolder).ToList();
        var effects = since.SelectMany(JournalReader.Effects).ToList();
        var departed = Targets(effects.Where(effect => effect.Phase is DeparturePlanner.ResetId or DeparturePlanner.DeleteId));
        var reinstalled = RollbackTarget.FindReinstalled(now, seen, saved, [.. departed, .. since.SelectMany(JournalReader.Installed)]);
        var ciliumOwner = saved.Release is null ? null : seen.Cluster.Release?.Owner;

        // Do not roll back a Cilium release that another tool manages, or nodes that were reinstalled.
        var former = saved with
        {
            Release = ciliumOwner is null ? saved.Release : null,
            Configs = saved.Configs.ExceptBy(reinstalled, pair => pair.Key).ToDictionary(),
            Talos = saved.Talos.ExceptBy(reinstalled, pair => pair.Key).ToDictionary(),
        };

        var interrupted = FindInterruptedRollback(run, runFolder);
        var desired = RollbackTarget.Create(now, seen, former);
        var phases = CreatePhases(former, seen.Cluster.Release);
        await ThrowIfRefusedAsync(run, seen, former, cancellationToken);
        await NextPodCheck.For(run).CheckChangesAsync(desired, run.Facts.Snapshot(), cancellationToken);

        var lasting = IrreversibleChanges.Find(
            now,
            seen,
            former,
            [.. JournalReader.Effects(runFolder).Select(effect => (effect.Phase, effect.Target))],
            [.. JournalReader.Installed(runFolder)],
            departed.Except(run.Desired.Spec.Nodes.Select(node => node.Name)),
            reinstalled,
            ListUpgradedNodes(since.Skip(1))
        );
        var warnings = lasting.Select(change => $"cannot be undone: {change}").ToList();
        if (ciliumOwner is not null)
        {
            warnings.Add($"cannot be undone: the change of Cilium, because {ciliumOwner.Name} manages it now");
        }

        if (saved.Release is null && JournalReader.HasCreated(runFolder, CiliumPlanner.Target))
        {
            warnings.Add("cannot be undone: Cilium stays installed, because there is no previous Helm revision to roll back to");
        }

        var allPhases = CompletePhases(phases, now.Spec, runFolder, interrupted, warnings);
        var actions = phases.Plan(desired, seen).Select(action => action.WithoutDowngradeAdvice());
        return new Rollback(desired, allPhases, new Plan([.. actions], warnings));
    }

    /// <summary>
    /// Returns the folder of the run to undo, which is normally the selected run. If the selected run is an unfinished rollback, returns
    /// the run that it was undoing, because undoing the rollback would bring back the unwanted change.
    /// </summary>
    public static string FindTarget(string runFolder) =>
        IsUnfinished(runFolder) ? Path.Combine(Path.GetDirectoryName(runFolder)!, FormerFiles.FindUndone(runFolder)!) : runFolder;

    /// <summary>True if the run is a rollback that was interrupted or failed.</summary>
    public static bool IsUnfinished(string runFolder) =>
        FormerFiles.FindUndone(runFolder) is not null && !JournalReader.Read(runFolder).Succeeded;

    /// <summary>True if the run saved a previous state to roll back to. The run that created a cluster has none.</summary>
    public static bool IsOffered(string runFolder) => FormerFiles.CanUndo(runFolder);

    private static FormerState ReadPreviousState(DesiredState desired, string runFolder)
    {
        var former = FormerFiles.Decrypt(runFolder, desired);
        if (former.IsEmpty)
        {
            throw new SlipwayException(FailureReason.NotFound, $"run {Path.GetFileName(runFolder)} kept nothing to go back to")
            {
                Hint = "'slipway rollback --list' shows the runs that can be undone",
            };
        }

        return former;
    }

    /// <summary>
    /// Adds all of Slipway's live policies to the observed objects, because the state to restore may contain policies that the current spec
    /// lacks.
    /// </summary>
    private static ObservedState WithOwnedPolicies(ObservedState seen)
    {
        var objects = seen.Cluster.Objects.Concat(seen.Cluster.OwnedPolicies).DistinctBy(pair => pair.Key).ToDictionary();
        return seen with { Cluster = seen.Cluster with { Objects = objects } };
    }

    /// <summary>Returns the folder of the last run if that is an unfinished rollback of <paramref name="runFolder"/>.</summary>
    private static string? FindInterruptedRollback(RunContext run, string runFolder)
    {
        var last = JournalReader.Runs(run.Folder, run.Ports.Time.GetUtcNow()).LastOrDefault(IsOffered);
        return last is not null && last != runFolder && FindTarget(last) == runFolder ? last : null;
    }

    private static async Task ThrowIfRefusedAsync(
        RunContext run,
        ObservedState seen,
        FormerState former,
        CancellationToken cancellationToken
    )
    {
        await ValidatorFacts.For(run).ObserveAsync(cancellationToken);
        var latest = run.Facts.Cluster;
        var cluster = seen.Cluster with { ValidatorPorts = latest.ValidatorPorts, StatefulSets = latest.StatefulSets };
        HarmfulChangesCheck.ThrowIfAny(RollbackRefusals.Find(run.Wanted, seen with { Cluster = cluster }, former));
    }

    /// <summary>Adds the final wait for the validators' votes, and sets what the run records and reports.</summary>
    private static RunPhases CompletePhases(
        RunPhases phases,
        ClusterSpec spec,
        string runFolder,
        string? interrupted,
        List<string> warnings
    )
    {
        var hasVoters = spec.Validators.Any(validator => validator.VoteAccount is not null);
        PhaseDefinition[] votes = hasVoters ? [new(PhaseIds.Votes, "Validators vote", null, VoteConditions.ForRollback)] : [];
        return new RunPhases([.. phases.All, .. votes])
        {
            // A rollback that failed while waiting for votes has no changes left, but running it again must still wait for the votes.
            AlwaysRuns = hasVoters && interrupted is not null,
            Begin = recorder => FormerFiles.KeepUndone(recorder, runFolder, interrupted),
            Work = new("rollback") { LeavesSpec = true },
            Remaining = (_, _) => new Plan([], warnings),
        };
    }

    private static List<string> ListUpgradedNodes(IEnumerable<string> runs) =>
        [.. runs.Where(run => FormerFiles.FindContinued(run) is null).SelectMany(run => FormerFiles.Read(run).Talos.Keys)];

    private static List<string> Targets(IEnumerable<JournalLine> effects) => [.. effects.Select(effect => effect.Target).OfType<string>()];

    /// <summary>Lists the phases in the reverse order of 'up', so that changes that may block other phases are undone first.</summary>
    private static RunPhases CreatePhases(FormerState former, ReleaseObservation? live)
    {
        PhaseDefinition[] policies = former.Policies is null
            ? []
            : [new(PhaseIds.Policies, "Restore network policies", PolicyPlanner.Plan, PoliciesPhase.For)];
        PhaseDefinition[] validators = former.Validators is null
            ? []
            :
            [
                new(PhaseIds.ValidatorSettings, "Restore the settings of validators", ValidatorPlanner.Update, run =>
                    ValidatorsPhase.For(run, ValidatorStage.Objects)
                ),
                new(PhaseIds.ValidatorRestart, "Restart validators", ValidatorPlanner.Restart, run =>
                    ValidatorRestartPhase.For(run, isAsked: false)
                ),
            ];
        PhaseDefinition[] cilium = former.Release is not { } release
            ? []
            :
            [
                new(
                    PhaseIds.Cilium,
                    "Roll back Cilium",
                    (desired, observed) => RollbackTarget.PlanCilium(release, desired, observed),
                    run => CiliumRollbackPhase.For(run, release.Revision)
                ),
            ];

        // If the rollback ends audit mode, restore the policies only after the Cilium phase has tested enforcement on each node.
        var endsAudit = former.Release is not null && live is not null && CiliumPlanner.EndsAudit(live.Values, former.Release.Values);
        PhaseDefinition[] network = endsAudit ? [.. cilium, .. policies] : [.. policies, .. cilium];
        return new([
            new(PhaseIds.Connect, "Connect and identify nodes", null, run => new ConnectPhase(run)),
            new(PhaseIds.Preflight, "Test the previous configs", null, run => new PreflightPhase(
                LocalFacts.For(run),
                [ConfigDryRun.For(run)]
            )),
            .. validators.Take(1),
            .. network,
            // If a minor upgrade has already taken effect, the target config keeps the current Kubernetes images.
            new(PhaseIds.Kubernetes, "Restore the version of Kubernetes", KubernetesPlanner.Plan, KubernetesPhase.For),
            new(
                PhaseIds.ControlPlanes,
                "Restore configs of control planes one at a time",
                ConfigPlanner.ControlPlanes,
                ControlPlanesPhase.For
            ),
            new(PhaseIds.Workers, "Restore configs of workers", ConfigPlanner.Workers, WorkersPhase.For),
            new(PhaseIds.Taints, "Restore taints of workers", TaintPlanner.Plan, TaintsPhase.For),
            new(PhaseIds.Nodes, "Nodes ready", null, NodesPhase.For),
            .. validators.Skip(1),
        ]);
    }
}

/// <summary>Rolls back the Cilium release. If that ends audit mode, enforcement is first tested on each node.</summary>
internal sealed class CiliumRollbackPhase(
    int revision,
    CiliumInstaller installer,
    PolicyModeChange mode,
    RolloutFinisher rollout,
    CiliumStatus status,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects
) : Phase
{
    public static CiliumRollbackPhase For(RunContext run, int revision) =>
        new(
            revision,
            CiliumInstaller.For(run),
            PolicyModeChange.For(run),
            RolloutFinisher.For(run),
            CiliumStatus.For(run),
            run.Wanted,
            run.Facts,
            run.Effects
        );

    public override ObjectFacts Objects => installer.Facts;

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (actions.Count == 0)
        {
            return;
        }

        installer.ThrowIfHelmRuns();
        FormerFiles.KeepRelease(effects, desired, latest.Cluster.Release);
        if (mode.EndsAudit)
        {
            HarmfulChangesCheck.ThrowIfAny([.. PolicyRefusals.Find(desired, latest.Snapshot())]);
        }

        await mode.PrepareAsync(cancellationToken);

        await effects.EffectAsync(actions[0], () => installer.RollBackAsync(revision, cancellationToken));
        await ObserveAsync(cancellationToken);
        await rollout.RunAsync(cancellationToken);
    }

    public override Verification Verify() => status.Verify();
}
