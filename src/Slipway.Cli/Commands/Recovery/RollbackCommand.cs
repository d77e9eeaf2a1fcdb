using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Core.Daemon.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Operating;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Spec;
using Spectre.Console;

namespace Slipway.Cli.Commands.Recovery;

internal sealed class RollbackCommand : OperationCommand
{
    private readonly Argument<string?> _run = new("run")
    {
        Description = "the run to undo, as --list shows it (default: the last one that changed something)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _boot = new("--boot")
    {
        Description =
            "instead of undoing a run, boot this node into the Talos image from before its last upgrade; repeat the command to switch back",
        HelpName = "node",
    };

    private readonly Option<bool> _list = new("--list") { Description = "show the runs that can be undone" };

    private readonly Option<bool> _outage = new("--allow-pod-network-outage")
    {
        Description =
            "allow restoring Cilium's previous routing mode, masquerading mode or IPAM; pods lose their connections, "
            + "and may have to be recreated",
    };

    private readonly DrainFlags _drain = new();

    private readonly CheckOptions _check = new();

    public RollbackCommand()
        : base(
            "rollback",
            "Undo the changes of a previous run. Restores the machine configs, Cilium, network policies, "
                + "validators and the XDP filter's mode"
        )
    {
        Arguments.Add(_run);
        AddOptions([_boot, _list, _outage, .. _drain.All, .. _check.Program.All]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway rollback", "undo the last run, after showing the plan and what cannot be undone; repeat the command to redo the run"),
        new("slipway rollback --list", "list each run with its start time, result and changes"),
        new("slipway rollback --boot worker1", "drain worker1, and boot the Talos image from before its last upgrade"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (context.Get(_list) && context.Get(_boot) is not null)
        {
            throw TextFiles.Bad(_boot.Name, "reboots a node, and --list only shows runs", "only one of the two");
        }

        await using var opened = await ClusterSession.OpenAsync(context, cancellationToken);
        var session = opened with { Desired = opened.Desired with { AllowsPodNetworkOutage = context.Get(_outage) } };
        session.Options = session.Options with { Drain = _drain.Read(context), Check = _check.Read(context) };
        if (context.Get(_boot) is null)
        {
            await FetchDaemonRunsAsync(context, session, cancellationToken);
        }

        if (context.Get(_list))
        {
            List(context, session);
        }
        else if (context.Get(_boot) is { } name)
        {
            var node = ChosenNodes.SelectOne(session.Spec, [name], _boot.Name);
            if (await RunAsync(context, session, RebootOperation.BootFormerSystem(node), cancellationToken))
            {
                context.Output.Hint(
                    "the spec was not changed: correct it before the next 'slipway up', which would upgrade the node again"
                );
            }
        }
        else if (await RunAsync(context, session, RollbackOperation.Create(context.Get(_run)), cancellationToken))
        {
            context.Output.Hint(
                "the spec was not changed: correct it before the next 'slipway up', which would apply the same changes again"
            );
        }

        return ExitCodes.Ok;
    }

    /// <summary>
    /// Copies the daemon's stored runs to the state directory. Does so regardless of the repair policy, because the operator may have
    /// disabled repairs after a bad run.
    /// </summary>
    private static async Task FetchDaemonRunsAsync(CommandContext context, ClusterSession session, CancellationToken cancellationToken)
    {
        try
        {
            var stored = new StoredRuns(
                session.Clusters.Connect(session.Desired.Kubernetes),
                session.Desired,
                session.Folder,
                session.Time
            );
            (await stored.FetchForRollbackAsync(cancellationToken)).ToList().ForEach(context.Output.Warn);
        }
        catch (SlipwayException error)
        {
            // Continue without these runs, because the rollback may be what restores the Kubernetes API.
            if (session.Spec.Daemon.Policy != DaemonPolicy.Observe)
            {
                context.Output.Warn($"the daemon's newest runs may be missing: {error.Message}");
            }
        }
    }

    private static void List(CommandContext context, ClusterSession session)
    {
        var runs = RollbackOperation
            .FindRuns(session.Folder, session.Time.GetUtcNow())
            .Select(run => new UndoableRun(run, JournalReader.Read(run)))
            .Reverse()
            .ToList();
        context.Output.Write("UndoableRuns", new RunList(runs), console =>
        {
            if (runs.Count == 0)
            {
                console.WriteLine("No run can be undone.");
                return;
            }

            console.Table(
                runs,
                new("RUN", run => run.Run),
                new("RESULT", run => run.Result),
                new("CHANGED", run => string.Join(", ", run.Changed))
            );
        });
    }

    internal sealed record RunList(IReadOnlyList<UndoableRun> Runs);

    internal sealed record UndoableRun(string Run, string Result, IReadOnlyList<string> Changed)
    {
        public UndoableRun(string folder, RunRecord record)
            : this(Path.GetFileName(folder), record.Result, [.. ChangedBy(folder)]) { }

        private static IEnumerable<string> ChangedBy(string folder)
        {
            var former = FormerFiles.Read(folder);
            if (former.Configs.Count > 0)
            {
                yield return $"configs of {string.Join(", ", former.Configs.Keys.Order(StringComparer.Ordinal))}";
            }

            if (former.Talos.Count > 0)
            {
                yield return $"boot images of {string.Join(", ", former.Talos.Keys.Order(StringComparer.Ordinal))}";
            }

            if (former.Release is { } release)
            {
                yield return $"Cilium (from {release.Chart}, revision {release.Revision})";
            }
            else if (former.Unopened.Contains(FormerFiles.Release))
            {
                yield return "Cilium";
            }

            if (former.Policies is not null)
            {
                yield return "policies";
            }

            if (former.Validators is not null || former.Unopened.Contains(FormerFiles.Validators))
            {
                yield return "validators";
            }
        }
    }
}
