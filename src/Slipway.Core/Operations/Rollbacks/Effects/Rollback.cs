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

/// <summary>Undoes one run: a run towards the state that its journal kept, through the same phases and with the same care.</summary>
/// <param name="Desired">The state before the run.</param>
/// <param name="Plan">Its warnings say what stays as it is.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Rollback(DesiredState Desired, RunPhases Phases, Plan Plan)
{
    /// <summary>Looks at the cluster; changes nothing.</summary>
    /// <param name="runFolder">Folder of the run that is undone.</param>
    public static async Task<Rollback> PrepareAsync(RunContext run, string runFolder, CancellationToken cancellationToken)
    {
        var former = FormerFiles.Read(runFolder);
        if (former.IsEmpty)
        {
            throw new SlipwayException(FailureReason.NotFound, $"run {Path.GetFileName(runFolder)} kept nothing to go back to")
            {
                Hint = "'slipway rollback --list' shows the runs that can be undone",
            };
        }

        former = former with
        {
            Configs = former.Configs.ToDictionary(pair => pair.Key, pair => SealedConfig.Open(run.Desired, pair.Key, pair.Value)),
        };
        await DayZero.Gatherer(run).ObserveAllAsync(cancellationToken);
        var now = run.Wanted;
        var seen = run.Facts.Snapshot();
        // Policies of the former state may be none of the spec's.
        seen = seen with
        {
            Cluster = seen.Cluster with
            {
                Objects = seen.Cluster.Objects.Concat(seen.Cluster.OwnedPolicies).DistinctBy(pair => pair.Key).ToDictionary(),
            },
        };
        var owner = former.Release is null ? null : seen.Cluster.Release?.Owner;
        if (owner is not null)
        {
            former = former with { Release = null };
        }

        var since = JournalReader.Runs(run.Folder).SkipWhile(other => other != runFolder).ToList();
        var effects = since.SelectMany(JournalReader.Effects).ToList();
        var left = Targets(effects.Where(effect => effect.Phase is DeparturePlanner.ResetId or DeparturePlanner.DeleteId));
        var reinstalled = RollbackTarget.FindReinstalled(now, seen, former, [.. left, .. since.SelectMany(JournalReader.Installed)]);
        former = former with
        {
            Configs = former.Configs.ExceptBy(reinstalled, pair => pair.Key).ToDictionary(),
            Talos = former.Talos.ExceptBy(reinstalled, pair => pair.Key).ToDictionary(),
        };
        var interrupted =
            JournalReader.Runs(run.Folder, run.Ports.Time.GetUtcNow()).LastOrDefault(IsOffered) is { } last
            && last != runFolder
            && FindTarget(last) == runFolder
                ? last
                : null;
        var desired = RollbackTarget.Create(now, seen, former);
        var phases = CreatePhases(
            former,
            former.Release is { } release && seen.Cluster.Release is { } live && CiliumPlanner.EndsAudit(live.Values, release.Values),
            recorder => FormerFiles.KeepUndone(recorder, runFolder, interrupted)
        );
        await ValidatorFacts.For(run).ObserveAsync(cancellationToken);
        var validators = seen with
        {
            Cluster = seen.Cluster with
            {
                ValidatorPorts = run.Facts.Cluster.ValidatorPorts,
                StatefulSets = run.Facts.Cluster.StatefulSets,
            },
        };
        HarmfulChangesCheck.ThrowIfAny(RollbackRefusals.Find(now, validators, former));
        await SuccessorCheck.For(run).CheckChangesAsync(desired, run.Facts.Snapshot(), cancellationToken);

        var lasting = LastingChanges.Find(
            now,
            seen,
            former,
            [.. JournalReader.Effects(runFolder).Select(effect => (effect.Phase, effect.Target))],
            [.. JournalReader.Installed(runFolder)],
            left.Except(run.Desired.Spec.Nodes.Select(node => node.Name)),
            reinstalled,
            [
                .. since
                    .Skip(1)
                    .Where(later => FormerFiles.FindContinued(later) is null)
                    .SelectMany(later => FormerFiles.Read(later).Talos.Keys),
            ]
        );
        string[] remains =
        [
            .. lasting.Select(change => $"cannot be undone: {change}"),
            .. owner is null ? (string[])[] : [$"cannot be undone: the change of Cilium, because {owner.Name} manages it now"],
        ];
        PhaseDefinition[] votes = now.Spec.Validators.Any(validator => validator.VoteAccount is not null)
            ? [new(PhaseIds.Votes, "Validators vote", null, VoteConditions.ForRollback)]
            : [];
        return new Rollback(
            desired,
            new RunPhases([.. phases.All, .. votes])
            {
                // A rollback that failed for lack of votes has no change left, and must not end well without them.
                AlwaysRuns = votes.Length > 0 && interrupted is not null,
                Begin = phases.Begin,
                Work = new("rollback") { LeavesSpec = true },
                Remaining = (_, _) => new Plan([], remains),
            },
            new Plan(phases.Plan(desired, seen), remains)
        );
    }

    private static List<string> Targets(IEnumerable<JournalLine> effects) => [.. effects.Select(effect => effect.Target).OfType<string>()];

    /// <summary>
    /// The run that is undone when an operator wants to undo this one. A rollback that did not come to its end is continued: to undo it
    /// would bring back the change that nobody wants.
    /// </summary>
    public static string FindTarget(string runFolder) =>
        IsUnfinished(runFolder) ? Path.Combine(Path.GetDirectoryName(runFolder)!, FormerFiles.FindUndone(runFolder)!) : runFolder;

    /// <summary>Whether it is a rollback that was interrupted or failed.</summary>
    public static bool IsUnfinished(string runFolder) =>
        FormerFiles.FindUndone(runFolder) is not null && !JournalReader.Read(runFolder).Succeeded;

    /// <summary>Whether a run left something to go back to. The one that created a cluster has no former state.</summary>
    public static bool IsOffered(string runFolder) => FormerFiles.CanUndo(runFolder);

    /// <summary>In the opposite order of day 0: what may keep others from their work goes first.</summary>
    /// <param name="enforces">Whether policies begin to drop packets. The last of them then wait until each node has tried it.</param>
    private static RunPhases CreatePhases(FormerState former, bool enforces, Action<EffectRecorder> begin)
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
        return new([
            new(PhaseIds.Connect, "Connect and identify nodes", null, run => new ConnectPhase(run)),
            new(PhaseIds.Preflight, "Test the former configs", null, run => new PreflightPhase(
                LocalFacts.For(run),
                [ConfigDryRun.For(run)]
            )),
            .. validators.Take(1),
            .. enforces ? [.. cilium, .. policies] : (PhaseDefinition[])[.. policies, .. cilium],
            // A minor version stays as it is: the former config has the images that run now.
            new(PhaseIds.Kubernetes, "Restore the patch release of Kubernetes", KubernetesPlanner.Plan, KubernetesPhase.For),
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
        ])
        {
            Begin = begin,
        };
    }
}

/// <summary>Rolls the Cilium release back. Where policies begin to drop packets by that, each node tries it first.</summary>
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
        FormerFiles.KeepRelease(effects, latest.Cluster.Release);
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
