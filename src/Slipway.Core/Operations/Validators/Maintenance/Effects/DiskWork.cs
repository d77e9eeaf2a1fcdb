using Slipway.Core.Reporting;
using Slipway.Core.Validators;

namespace Slipway.Core.Operating;

/// <summary>Plans work on the disks of a stopped validator: running an operator's program, or the script that empties the disks.</summary>
internal sealed class DiskWork(ClusterSpec spec, ICluster kubernetes, WorkPods pods, EffectRecorder effects, RunLog log)
{
    private const string Supermajority = "--wait-for-supermajority";

    public static DiskWork For(RunContext run) => new(run.Desired.Spec, run.Kubernetes, WorkPods.For(run), run.Effects, run.Log);

    public WorkStep PlanRun(WorkTarget target, IReadOnlyList<string> command, Action<string> print)
    {
        ThrowIfInUse(target, command);

        // Mask URLs, because they may contain an API key and the plan is written to the journal.
        var line = string.Join(
            ' ',
            command.Select(word => word.Contains("://", StringComparison.Ordinal) ? Sensitive.Mask : ShellText.Quote(word))
        );
        var resumes = WorkPod.CanResume(target.Work, target.Set, command);
        var verb = resumes ? "follow the program that an earlier run began" : "run on its disks";
        var action = PlannedAction.Execute(target.Name, $"{verb}: {PlainText.Escape(line)}") with
        {
            Intent = new(resumes ? ActionVerb.FollowProgram : ActionVerb.StartProgram),
            Consequences =
            [
                $"it runs in {target.Set.Template.Image}, without the validator's Secrets",
                $"it goes on when this command is interrupted; 'slipway validator stop {target.Name}' ends it",
            ],
        };
        return new(action, token => pods.RunAsync(target, command, print, token));
    }

    public WorkStep PlanEmpty(WorkTarget target)
    {
        var account = target.Set.VoteAccount;
        if (account is not null && !target.Set.Template.ObeysRecord)
        {
            throw target.Refuse(
                "it always starts with the staked identity, and could then stall at one of its own blocks",
                "first list it under validators in the spec, and run 'slipway up'"
            );
        }

        var folders = DataFolders.Find(target.Set)
            ?? throw target.Refuse(
                $"its arguments do not name all its directories by plain paths in {ValidatorVolumes.Folder}",
                "write these paths without variables and '..', and run 'slipway up'"
            );
        var keepsRole =
            account is not null
            && spec.ValidatorOn(target.Name) is { } validator
            && KeepsRole(target, new(ValidatorObjects.StatefulSet(spec, validator, target.Node, memory: "0")));
        var command = folders.CreateCommand(
            account is null || keepsRole ? HolderScripts.NoRecord : HolderScripts.KeyOf(target.Name, account)
        );
        ThrowIfInUse(target, command);

        List<string> consequences = [$"this cannot be undone; {DescribeNextStart(target.Set)}"];
        consequences.AddRange(folders.Kept.Select(path => $"{path} stays, because an argument names it"));
        if (account is not null)
        {
            consequences.Add("the holder's record, the unstaked key and the vote history stay");
            consequences.Add(
                keepsRole
                    ? $"with {Supermajority} a holder starts with the staked identity; if the restart is over, first remove that argument"
                    : "if it is the holder, it catches up without the staked identity, and 'slipway validator start' gives that back"
            );
        }

        var data = $"the data in {string.Join(", ", folders.Emptied)}";
        var action = PlannedAction.Execute(target.Name, $"delete {data}").To(ActionVerb.EmptyFolders, folders.Emptied) with
        {
            Loss = $"its validator's ledger: {data}",
        };
        return new(action with { Consequences = consequences }, async token =>
        {
            await MarkAsync(target, StopMarks.Emptying, token);
            await pods.RunAsync(target, command, line => log.Remark($"{target.Name}: {PlainText.Escape(line)}"), token);

            // Do not mark a holder that keeps the staked identity as emptied. That mark would allow moving the validator and its vote
            // history to another Solana cluster.
            await MarkAsync(target, keepsRole ? StopMarks.Stopped : StopMarks.Emptied, token);
        });
    }

    /// <summary>
    /// Describes where an emptied client gets its data. No combination of arguments is refused, because some operators fetch the data
    /// themselves.
    /// </summary>
    public static string DescribeNextStart(StatefulSetView set) =>
        EmptyDisks.FindObstacle(set.Template.Options) ?? "at its next start it downloads a snapshot";

    /// <summary>
    /// Returns true if a holder keeps the staked identity when its disks are emptied, which is the case during a Solana cluster restart. A
    /// client that waits for the supermajority cannot be given the identity later. Keeping it is safe, because the snapshot is of the
    /// newest slot and the client misses no blocks.
    /// </summary>
    /// <param name="wanted">The validator's StatefulSet as the spec defines it.</param>
    /// <exception cref="SlipwayException">The spec has --wait-for-supermajority, but the deployed StatefulSet does not.</exception>
    public static bool KeepsRole(WorkTarget target, StatefulSetView wanted)
    {
        var changesCluster = (target.Set.Template.Genesis, wanted.Template.Genesis) is ({ } now, { } next) && now != next;
        if (changesCluster || !AwaitsSupermajority(wanted))
        {
            return false;
        }

        if (!AwaitsSupermajority(target.Set))
        {
            throw target.Refuse(
                $"only the spec has {Supermajority}, so a holder would join the restart without its stake",
                "first run 'slipway up'"
            );
        }

        return true;
    }

    private static bool AwaitsSupermajority(StatefulSetView set) => set.Template.Options.Any(option => option.Name == Supermajority);

    private Task MarkAsync(WorkTarget target, string mark, CancellationToken cancellationToken) =>
        effects.StepAsync(target.Name, $"mark it as {mark}", () =>
            kubernetes.PatchAsync(target.Set.Id, StopMarks.CreatePatch(mark), dryRun: false, cancellationToken)
        );

    private static void ThrowIfInUse(WorkTarget target, IReadOnlyList<string> command)
    {
        if (target.Seen is not { Ready: true })
        {
            throw target.Refuse("its node is not ready", $"run: slipway doctor --node {target.Name} --brief");
        }

        if (!target.IsStopped || target.Pod is not null)
        {
            throw target.Refuse("it is not stopped", $"first run 'slipway validator stop {target.Name}'");
        }

        if (!WorkPod.CanResume(target.Work, target.Set, command))
        {
            target.ThrowIfWorkedOn();
        }
    }
}
