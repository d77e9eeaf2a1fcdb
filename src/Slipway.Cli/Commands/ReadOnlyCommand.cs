using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Cli.Output;
using Slipway.Core.Draining.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Refusals;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Running;
using Slipway.Talos.Pki;

namespace Slipway.Cli.Commands;

/// <summary>Base of 'plan' and 'status': reads the state of the whole cluster once and changes nothing.</summary>
internal abstract class ReadOnlyCommand : SlipwayCommand
{
    private readonly Option<bool> _detailed;

    private readonly NodesOption? _nodes;

    private readonly IdentityOption? _identity;

    /// <param name="nodes">Limits the command as it limits 'up'; null if it always looks at all nodes.</param>
    /// <param name="identity">Takes keys as 'up' does; null if the command takes none.</param>
    protected ReadOnlyCommand(string name, string description, string detailed, NodesOption? nodes = null, IdentityOption? identity = null)
        : base(name, description)
    {
        _detailed = new Option<bool>("--detailed-exitcode") { Description = detailed };
        _nodes = nodes;
        _identity = identity;
        AddOptions([.. new Option?[] { _detailed, nodes, identity }.OfType<Option>()]);
    }

    public sealed override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken) with { NewSecrets = SecretsOptions.ThrowAway };
        await using var whole = ClusterSession.Open(context, input);
        var session = _nodes?.Limit(context, whole) ?? whole;
        if (_identity is not null)
        {
            session = await _identity.AddKeysAsync(context, session, cancellationToken);
        }

        // 'plan' tells what 'up' would refuse.
        session.Options = session.Options with { KeepsWindows = true };
        TalosconfigWarnings.Print(context, session);
        var run = session.ReadOnlyContext();
        var seen = await GatherAsync(run, cancellationToken);
        if (await EndpointMove.RecordPreviousAsync(run, ClusterSession.Source(context, input)) is { } edited)
        {
            // 'up' would edit the spec first, so its plan is that of the edited spec.
            run = run.For(edited.Desired);
            seen = await GatherAsync(run, cancellationToken);
            seen = seen with { Pending = new LeavingRun([], GoesOn: true, edited.Edit).Complete(seen.Pending) };
        }

        SlipwayException? ofDrain = null;
        if (ReportsRefusal)
        {
            SpecFaults.ThrowIfConcerned(run.Wanted, run.Facts.Snapshot());
            (var plan, ofDrain) = await DrainSurvey.For(run).DescribeAsync(seen.Pending, cancellationToken);
            seen = seen with { Pending = plan };
        }

        if (ReportsRefusal && RefusedPlan.FindClosedWindow(run, seen.Pending) is { } closed)
        {
            Warn($"'slipway up' refuses this plan now: {closed.Message}; {closed.Found}");
        }

        // The plan itself warns of the refusals that follow from its facts.
        var isRefused = ReportsRefusal && RefusedPlan.Find(run) is not null;
        SlipwayException? stop = null;
        if (ReportsRefusal && !isRefused)
        {
            stop = NewCluster.FindRefusal(run.Desired.Spec, run.Facts.Snapshot())
                ?? await RefusedPlan.PreviewAsync(run, seen.Pending, cancellationToken)
                ?? ofDrain;
        }

        if (stop is not null && TransientFailures.IsTransient(stop.Reason))
        {
            // A pipeline repeats a plan with unknown parts, and calls a person for a refused one.
            seen = seen with
            {
                Pending = seen.Pending with { Unknown = [.. seen.Pending.Unknown, new(stop.Node ?? "preflight", stop.Message)] },
            };
        }
        else if (stop is not null)
        {
            var hasNewHint = stop.Hint is { } hint && !stop.Message.Contains(hint, StringComparison.Ordinal);
            Warn($"'slipway up' refuses this plan: {stop.Message}{(hasNewHint ? $"; {stop.Hint}" : "")}");
            isRefused = true;
        }

        PrintResult(context, seen);
        if (isRefused && context.Settings.Format == OutputFormat.Table)
        {
            context.Output.Warn("'slipway up' would be refused: the reason is above the plan");
        }

        var detailed = context.Get(_detailed);
        var needsPerson =
            isRefused
            || (ReportsRefusal && RefusedPlan.FindEnding(run, seen.Pending) is { } end && ExitCodes.For(end.Reason) == ExitCodes.Unsafe);
        return detailed && needsPerson ? ExitCodes.Unsafe
            : seen.Pending.Unknown.Count > 0 && (detailed || EndsWithUnknown) ? ExitCodes.Unreachable
            : detailed && !IsAsWanted(seen) ? ExitCodes.ChangesPending
            : ExitCodes.Ok;

        void Warn(string warning) => seen = seen with { Pending = seen.Pending with { Warnings = [.. seen.Pending.Warnings, warning] } };
    }

    protected bool IsLimited(CommandContext context) => _nodes is not null && context.Get(_nodes) is [_, ..];

    protected virtual Task<ClusterStatus> GatherAsync(RunContext run, CancellationToken cancellationToken) =>
        ClusterStatus.JudgeAsync(run, checkups: true, cancellationToken);

    /// <summary>True to exit with 5 when something could not be checked, even without --detailed-exitcode.</summary>
    protected virtual bool EndsWithUnknown => false;

    /// <summary>True to exit with 7 under --detailed-exitcode when 'up' would refuse the plan.</summary>
    protected virtual bool ReportsRefusal => false;

    /// <summary>True when the cluster matches the spec, so that --detailed-exitcode exits with 0.</summary>
    protected abstract bool IsAsWanted(ClusterStatus seen);

    protected abstract void PrintResult(CommandContext context, ClusterStatus seen);
}
