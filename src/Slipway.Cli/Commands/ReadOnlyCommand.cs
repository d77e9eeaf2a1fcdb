using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Core.Diagnosis.Effects;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;
using Slipway.Talos.Pki;

namespace Slipway.Cli.Commands;

/// <summary>Base of 'plan' and 'status': reads the state of the whole cluster once and changes nothing.</summary>
internal abstract class ReadOnlyCommand : SlipwayCommand
{
    private readonly Option<bool> _detailed;

    private readonly NodesOption? _nodes;

    private readonly IdentityOption? _identity;

    /// <param name="nodes">The --node option, which works as in 'up'; null if the command always covers all nodes.</param>
    /// <param name="identity">The --identity option, which works as in 'up'; null if the command has no such option.</param>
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

        // Apply the maintenance windows, so that 'plan' reports if 'up' would refuse to start because no window is open.
        session.Options = session.Options with { KeepsWindows = true };
        TalosconfigWarnings.Print(context, session);
        var run = session.ReadOnlyContext();
        var seen = await GatherAsync(run, cancellationToken);
        if (await EndpointMove.RecordPreviousAsync(run, ClusterSession.Source(context, input)) is { } edited)
        {
            // 'up' would edit the spec first, so plan against the edited spec.
            run = run.For(edited.Desired);
            var afterEdit = await GatherAsync(run, cancellationToken);
            seen = afterEdit with
            {
                Pending = new LeavingRun([], GoesOn: true, edited.Edit).Complete(afterEdit.Pending),
                AdviceCheck = seen.AdviceCheck!.WithFullUpOf(afterEdit.AdviceCheck!),
            };
        }

        seen = await seen.WithSpecNoticeAsync(run, cancellationToken);
        return await ReportAsync(context, run, seen, cancellationToken);
    }

    protected bool WantsDetailedExitCode(CommandContext context) => context.Get(_detailed);

    protected bool IsLimited(CommandContext context) => _nodes is not null && context.Get(_nodes) is [_, ..];

    protected virtual Task<ClusterStatus> GatherAsync(RunContext run, CancellationToken cancellationToken) =>
        CheckedAdvice.JudgeAsync(run, checkups: true, cancellationToken);

    /// <summary>Prints the result and returns the exit code.</summary>
    /// <param name="run">The context that gathered <paramref name="seen"/>.</param>
    protected abstract Task<int> ReportAsync(
        CommandContext context,
        RunContext run,
        ClusterStatus seen,
        CancellationToken cancellationToken
    );
}
