using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Cli.Reporting;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Running;

namespace Slipway.Cli.Commands.Clusters;

public sealed class UpCommand : SlipwayCommand
{
    /// <summary>If the plan changes more often than this, somebody else is changing the cluster.</summary>
    private const int MaxPlans = 5;

    private readonly Option<bool> _untested = new("--allow-untested-network-change")
    {
        Description = "apply network changes that cannot be tested first; if they are wrong, only the console reaches the node",
    };

    private readonly Option<bool> _bootstrap = new("--bootstrap-etcd")
    {
        Description =
            "bootstrap etcd although the machines were already configured; creates an empty cluster, so use it only if this one never ran",
    };

    private readonly RenamedFlag _renamedUntested;

    private readonly DrainFlags _drain = new();

    private readonly NodesOption _nodes = new("change only this node, on a running cluster; repeatable (default: the whole cluster)");

    private readonly RolloutFlags _rollout = new();

    private readonly TrustedFingerprints _trusted = new();

    public UpCommand()
        : base("up", "Create the cluster, or change it to match the spec; safe to repeat")
    {
        _renamedUntested = new RenamedFlag("--yes-i-may-lose-it", _untested);
        AddOptions([_untested, _renamedUntested, _bootstrap, _nodes, _trusted.Option, .. _drain.All, .. _rollout.All]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway up -f cluster.yaml", "show the plan, ask for approval, apply it; run it again to continue after an interruption"),
        new("slipway up -f cluster.yaml --yes --progress json", "for a pipeline: prints the plan and does not ask"),
        new(
            "slipway up -f cluster.yaml --drain-timeout 30m --delete-emptydir-data",
            "upgrade with more time to evict pods, including pods with emptyDir volumes"
        ),
        new("slipway up -f cluster.yaml --node w1", "try a change on one node first"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var whole = ClusterSession.Open(
            context,
            (await SpecInput.ReadAsync(context, cancellationToken)) with
            {
                Place = spec => _trusted.Into(spec, context),
            }
        );
        var session = Limit(whole, context.Get(_nodes) ?? []);
        session.Options = _rollout.Into(
            session.Options with
            {
                MayLoseNodes = _renamedUntested.IsSet(context),
                Drain = _drain.Read(context),
            },
            context
        );
        TalosconfigWarnings.Print(context, session);
        using var held = RunLock.Acquire(session.Folder);
        if (context.Get(_bootstrap))
        {
            new BootstrapFile(session.Folder).AllowBootstrap();
        }

        var report = await ApproveAndRunAsync(context, session, cancellationToken);
        context.Output.Write("RunReport", report, console => ReportView.Write(console, report));
        return ExitCodes.Ok;
    }

    /// <summary>The same cluster, of which a run changes only the named nodes.</summary>
    private static ClusterSession Limit(ClusterSession session, string[] names) =>
        names.Length == 0
            ? session
            : session with
            {
                Desired = session.Desired with
                {
                    Scope = ChosenNodes.Select(session.Spec, [], names).Select(node => node.Name).ToHashSet(),
                },
            };

    /// <summary>
    /// Shows the plan, asks for approval and applies it. If a node that did not answer before needs more changes than the plan shows,
    /// the run stops first, and a new plan is shown for approval.
    /// </summary>
    public static async Task<RunReport> ApproveAndRunAsync(
        CommandContext context,
        ClusterSession session,
        CancellationToken cancellationToken
    )
    {
        for (var plans = 1; ; plans++)
        {
            var readOnly = session.ReadOnlyContext();
            var plan = (await ClusterStatus.GatherAsync(readOnly, cancellationToken)).Pending;
            await Approval.RequireAsync(context, plan, RefusedPlan.Find(readOnly), cancellationToken, Unchanged(session));
            try
            {
                return await RunAsync(context, session, plan, approved: plan, new NoReporter(), cancellationToken);
            }
            catch (SlipwayException error) when (error.Reason == FailureReason.NotApproved && plans < MaxPlans)
            {
                context.Output.Warn($"{error.Message}. The new plan:");
            }
        }
    }

    private static string? Unchanged(ClusterSession session) =>
        session.Desired.Scope is { } scope ? $"Nothing to change on {string.Join(", ", scope)}." : null;

    /// <summary>Runs the plan and reports progress as --progress says. The progress view is closed when this returns.</summary>
    /// <param name="plan">Saved beside the journal.</param>
    /// <param name="approved">The run makes only the changes in this plan; null (no limit) only for rehearsed machines.</param>
    /// <param name="observer">Second reporter that gets the same events.</param>
    /// <param name="phases">Phases of another kind of run; null for those of day 0.</param>
    public static async Task<RunReport> RunAsync(
        CommandContext context,
        ClusterSession session,
        Plan plan,
        Plan? approved,
        IReporter observer,
        CancellationToken cancellationToken,
        RunPhases? phases = null
    )
    {
        ReportInterruptedRun(context, JournalReader.Last(session.Folder, session.Time.GetUtcNow()));
        using var file = FileJournal.Start(session.Folder, session.Time);
        var journal = context.Environment.Journal(file);
        journal.Keep("plan.json", Json.Document("Plan", plan).ToJsonString(Json.Pretty));
        var reporter = Reporters.For(context);
        try
        {
            return await new Runner(session.Context(journal, new CompositeReporter(reporter, observer), approved), phases).RunAsync(
                cancellationToken
            );
        }
        catch (Exception error)
        {
            // Close the live view before printing anything else.
            await StopAsync(reporter);
            context.Output.Note($"journal: {journal.Folder}");
            // A run that stopped for a new plan has done nothing wrong.
            if (
                error is not SlipwayException { Reason: FailureReason.NotApproved }
                && Rollback.IsOffered(journal.Folder)
                && !Rollback.IsUnfinished(journal.Folder)
            )
            {
                context.Output.Note($"to undo this run: slipway rollback {Path.GetFileName(journal.Folder)}");
            }

            throw;
        }
        finally
        {
            await StopAsync(reporter);
        }
    }

    private static void ReportInterruptedRun(CommandContext context, RunRecord? last)
    {
        if (last is { Finished: false })
        {
            var where = last.Unfinished is [var line, ..] ? $" during: {line.Target}: {line.Text}" : "";
            context.Output.Note($"the last run was interrupted{where}; continuing from the current state");
        }
    }

    private static async ValueTask StopAsync(IReporter reporter)
    {
        if (reporter is IAsyncDisposable view)
        {
            await view.DisposeAsync();
        }
    }
}
