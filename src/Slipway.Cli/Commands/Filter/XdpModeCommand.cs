using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Cli.Reporting;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Filter;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Layouts;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Spec;
using Spectre.Console;

namespace Slipway.Cli.Commands.Filter;

internal sealed class XdpModeCommand : SlipwayCommand
{
    private readonly Argument<FilterMode> _mode = Choice.Argument<FilterMode>(
        "mode",
        "observe: only count packets that would be dropped; enforce: drop them; off: pass everything"
    );

    public XdpModeCommand()
        : base("mode", "Change the mode of the filters: update the spec, show the plan, ask for approval, configure the nodes") =>
        Arguments.Add(_mode);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway xdp mode enforce -f cluster.yaml",
            "start dropping; check first in mode observe that only unwanted packets 'would drop'"
        ),
        new("slipway xdp mode observe -f cluster.yaml --yes", "stop dropping packets at once; also works while 'slipway up' is running"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var mode = context.Get(_mode);
        var request = await SpecInput.ReadAsync(context, cancellationToken);
        if (context.Settings.File == TextFiles.StandardInput)
        {
            throw TextFiles.Bad("-", "cannot be standard input: the new mode is written to the spec", "-f cluster.yaml");
        }

        var text = SpecText.WithXdpMode(request.File, request.Text, mode)
            ?? throw TextFiles.Bad(
                request.File,
                "could not find where to write the mode",
                "a mapping 'xdp' with the key 'mode'",
                $"write 'xdp: {{mode: {mode.ToString().ToLowerInvariant()}}}' yourself, and run 'slipway up'"
            );
        await using var session = ClusterSession.Load(request with { Text = text });
        context.Output.Redactor.Register(session.Secrets);
        if (mode == FilterMode.Enforce && session.Spec.Xdp.Stake is null)
        {
            throw TextFiles.Bad(
                request.File,
                "xdp.mode: enforce needs a stake source: without one the filter cannot recognize validators and would drop their packets",
                "xdp.stake with 'rpc' or 'file'",
                "'stake: {rpc: \"http://127.0.0.1:8899\"}' uses the validator on each node, which needs --full-rpc-api"
            );
        }

        DiagnosticsView.Write(context, session.Warnings);
        if (mode != FilterMode.Off && !session.Spec.Nodes.Any(node => AgentConfigJson.IsWanted(session.Spec, node)))
        {
            throw TextFiles.Bad(
                request.File,
                "no node in the spec is marked as a validator, so no node has the filter",
                "a node with a validator's profile"
            );
        }

        if (
            mode == FilterMode.Observe
            && await ObserveAtOnceAsync(context, session, () => UserFiles.Rewrite(context.FullPath(request.File), text), cancellationToken)
                is { } code
        )
        {
            return code;
        }

        using var held = RunLock.Acquire(session.Folder);
        var readOnly = session.ReadOnlyContext();
        var plan = (await ClusterStatus.GatherAsync(readOnly, cancellationToken)).Pending;
        ThrowIfRefused(plan);
        await Approval.RequireAsync(context, plan, RefusedPlan.Find(readOnly), cancellationToken);
        Write(context.FullPath(request.File), text);
        var report = await UpCommand.RunAsync(context, session, plan, approved: plan, new NoReporter(), cancellationToken);
        context.Output.Write("RunReport", report, console => ReportView.Write(console, report));
        return ExitCodes.Ok;
    }

    /// <summary>
    /// Emergency exit for a filter that drops too much: takes no lock, and needs neither the rest of the cluster nor a disk to write to.
    /// </summary>
    /// <returns>The exit code; null when no node has a filter yet.</returns>
    private static async Task<int?> ObserveAtOnceAsync(
        CommandContext context,
        ClusterSession session,
        Action keepInSpec,
        CancellationToken cancellationToken
    )
    {
        if (await FilterSettingsChange.PrepareAsync(session.ReadOnlyContext(), cancellationToken) is not { } settings)
        {
            return null;
        }

        await Approval.RequireAsync(
            context,
            settings.Plan,
            refusal: null,
            cancellationToken,
            unchanged: "No changes to the filter's settings; other settings were not checked."
        );
        using var journal = new OptionalJournal(session.Folder, session.Time);
        var problems = await settings.SendAsync(session.Context(journal, new NoReporter(), settings.Plan), cancellationToken);
        if (journal.Problem is { } unrecorded)
        {
            context.Output.Warn($"this change is not in the journal: {unrecorded}");
        }

        try
        {
            keepInSpec();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            context.Output.Warn(
                $"the spec still has the old mode, which the next 'slipway up' would restore; write 'mode: observe' there: {error.Message}"
            );
        }

        var observing = settings.Plan.Actions.Select(action => action.Target).Where(node => !problems.ContainsKey(node)).ToList();
        var failed = settings
            .Plan.Unknown.Select(part => part.ToString())
            .Concat(problems.Select(problem => $"{problem.Key}: {problem.Value}"))
            .ToList();
        context.Output.Write("XdpMode", new ModeChange(observing, failed), console =>
        {
            console.WriteLine(
                observing.Count > 0
                    ? $"mode observe sent to: {string.Join(", ", observing)}; check with 'slipway xdp status'"
                    : "no changes needed"
            );
            failed.ForEach(line => console.WriteLine($"failed: {line}"));
        });
        if (RunLock.IsHeld(session.Folder))
        {
            context.Output.Note(
                $"[yellow]warning:[/] another run is active and may restore the old mode; run this command again when that run has ended"
            );
        }

        return failed.Count == 0 ? ExitCodes.Ok : ExitCodes.Failure;
    }

    /// <summary>Changing the filter mode must not trigger other changes, such as a node upgrade.</summary>
    private static void ThrowIfRefused(Plan plan)
    {
        if (
            // Access files are only on this machine.
            plan
                .Actions.Where(action => action.Phase != PhaseIds.Access)
                .FirstOrDefault(action =>
                    action.Changes.Count == 0 || action.Changes.Any(change => change.Document != FilterSettings.Document)
                ) is
            { } other
        )
        {
            throw new SlipwayException(FailureReason.Unsafe, "more than the filter's mode would change")
            {
                Expected = "a cluster that matches the spec, except for the mode",
                Found = $"{other.Target}: {other.Summary}",
                Hint = "'slipway plan' shows all changes; 'slipway up' applies them",
            };
        }
    }

    private static void Write(string path, string text)
    {
        try
        {
            UserFiles.Rewrite(path, text);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"could not write the mode to {path}: {error.Message}", error)
            {
                Hint = "nothing was sent to any node",
            };
        }
    }

    /// <param name="Nodes">Nodes that got the new mode.</param>
    /// <param name="Problems">Errors of the other nodes.</param>
    private sealed record ModeChange(IReadOnlyList<string> Nodes, IReadOnlyList<string> Problems);
}
