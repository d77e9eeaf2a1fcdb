using System.CommandLine;
using System.Globalization;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Cli.Reporting;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Planning;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Running;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Commands.Recovery;

internal sealed class RollbackCommand : SlipwayCommand
{
    private readonly Argument<string?> _run = new("run")
    {
        Description = "the run to undo, as --list shows it (default: the last one that changed something)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _boot = new("--boot")
    {
        Description = "instead boot the system that this node ran before its last upgrade; repeat it to return",
        HelpName = "node",
    };

    private readonly Option<bool> _list = new("--list") { Description = "show the runs that can be undone" };

    private readonly DrainFlags _drain = new();

    public RollbackCommand()
        : base("rollback", "Undo a run: machine configs, Cilium, network policies and the filter's mode become what they were before it")
    {
        Arguments.Add(_run);
        AddOptions([_boot, _list, .. _drain.All]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway rollback", "shows what would change and what cannot be undone, asks, and undoes the last run; repeat it to redo"),
        new("slipway rollback --list", "when each run began, how it ended and what it changed"),
        new("slipway rollback --boot w1", "drains w1 and boots the Talos that it ran before its upgrade"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        session.Options = session.Options with { Drain = _drain.Read(context) };
        if (context.Get(_list))
        {
            List(context, session);
            return ExitCodes.Ok;
        }

        using var held = RunLock.Acquire(session.Folder);
        var readOnly = session.ReadOnlyContext();
        if (context.Get(_boot) is { } node)
        {
            return await BootAsync(context, session, readOnly, node, cancellationToken);
        }

        var chosen = Find(context, session);
        var run = Rollback.FindTarget(chosen);
        if (run != chosen)
        {
            context.Output.Note($"Rollback {Path.GetFileName(chosen)} did not come to its end and is continued.");
        }

        context.Output.Note($"Undoing run {Path.GetFileName(run)}: {Describe(JournalReader.Read(run))}.");
        if (FormerFiles.FindContinued(run) is { } first)
        {
            context.Output.Note($"It continued run {first}, which is undone with it.");
        }

        var rollback = await Rollback.PrepareAsync(readOnly, run, cancellationToken);
        var former = session with { Desired = rollback.Desired };
        await ApplyAsync(
            context,
            former,
            rollback.Plan,
            rollback.Phases,
            rollback.Plan.Warnings.Count > 0
                ? "Nothing was undone: the changes above stay."
                : "Nothing to undo: the cluster is as it was before that run.",
            cancellationToken
        );
        context.Output.Hint($"the spec was not changed: correct it before the next 'slipway up', which would do the same again");
        return ExitCodes.Ok;
    }

    /// <summary>Shows the plan, asks, and runs it.</summary>
    internal static async Task ApplyAsync(
        CommandContext context,
        ClusterSession session,
        Plan plan,
        RunPhases phases,
        string unchanged,
        CancellationToken cancellationToken
    )
    {
        var readOnly = session.ReadOnlyContext();
        var closed = RefusedPlan.FindClosedWindow(readOnly, plan);
        await Approval.RequireAsync(context, plan, closed, cancellationToken, unchanged);
        if (plan.IsEmpty)
        {
            return;
        }

        if (closed is not null)
        {
            throw closed;
        }

        var report = await UpCommand.RunAsync(context, session, plan, approved: plan, new NoReporter(), cancellationToken, phases);
        context.Output.Write("RunReport", report, console => ReportView.Write(console, report));
    }

    private static async Task<int> BootAsync(
        CommandContext context,
        ClusterSession session,
        RunContext readOnly,
        string name,
        CancellationToken cancellationToken
    )
    {
        var node = ChosenNodes.Select(session.Spec, [], [name])[0];
        var reboots = await NodeReboots.PrepareOtherEntryAsync(readOnly, node, cancellationToken);
        await ApplyAsync(context, session, reboots.Plan, reboots.Phases, "", cancellationToken);
        return ExitCodes.Ok;
    }

    /// <exception cref="BadInputException">There is no such run.</exception>
    private string Find(CommandContext context, ClusterSession session)
    {
        var undoable = Undoable(session);
        if (context.Get(_run) is not { } name)
        {
            return undoable is [.., var last]
                ? last
                : throw new SlipwayException(FailureReason.NotFound, "no run can be undone")
                {
                    Expected = "a run on this machine that changed something, in the last 30 days",
                    Found = $"none in {session.Folder.Runs}",
                };
        }

        return undoable.FirstOrDefault(run => Path.GetFileName(run) == name)
            ?? throw TextFiles.Bad(
                name,
                "no run of this name can be undone",
                undoable.Count == 0 ? "none can" : $"one of {string.Join(", ", undoable.Select(Path.GetFileName).TakeLast(5))}",
                "'slipway rollback --list' shows them"
            );
    }

    private static IReadOnlyList<string> Undoable(ClusterSession session) =>
        [.. JournalReader.Runs(session.Folder, session.Time.GetUtcNow()).Where(Rollback.IsOffered)];

    private static void List(CommandContext context, ClusterSession session)
    {
        var runs = Undoable(session).Select(run => new UndoableRun(run, JournalReader.Read(run))).Reverse().ToList();
        context.Output.Write("UndoableRuns", new RunList(runs), console =>
        {
            if (runs.Count == 0)
            {
                console.WriteLine("No run can be undone.");
                return;
            }

            var table = new Table().Border(TableBorder.None).AddColumns("RUN", "RESULT", "CHANGED");
            foreach (var run in runs)
            {
                table.AddRow(new Text(run.Run), new Text(run.Result), new Text(string.Join(", ", run.Changed)));
            }

            console.Write(table);
        });
    }

    private static string Describe(RunRecord run) =>
        string.Create(CultureInfo.InvariantCulture, $"began {run.Times?.First:yyyy-MM-dd HH:mm}Z, {Result(run)}, {run.Effects} changes");

    private static string Result(RunRecord run) =>
        run.Succeeded ? "succeeded"
        : run.Finished ? "failed"
        : "interrupted";

    private sealed record RunList(IReadOnlyList<UndoableRun> Runs);

    private sealed record UndoableRun(string Run, string Result, IReadOnlyList<string> Changed)
    {
        public UndoableRun(string folder, RunRecord record)
            : this(Path.GetFileName(folder), RollbackCommand.Result(record), [.. ChangedBy(folder)]) { }

        private static IEnumerable<string> ChangedBy(string folder)
        {
            var former = FormerFiles.Read(folder);
            if (former.Configs.Count > 0)
            {
                yield return $"configs of {string.Join(", ", former.Configs.Keys.Order(StringComparer.Ordinal))}";
            }

            if (former.Release is { } release)
            {
                yield return $"Cilium (from {release.Chart}, revision {release.Revision})";
            }

            if (former.Policies is not null)
            {
                yield return "policies";
            }
        }
    }
}
