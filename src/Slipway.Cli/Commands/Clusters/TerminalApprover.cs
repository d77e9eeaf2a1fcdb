using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Operating;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>Shows the plan, and asks at the terminal unless the plan is empty or <c>--yes</c> is given.</summary>
internal sealed class TerminalApprover(CommandContext context) : IApprover
{
    /// <summary>
    /// True after the first approval. A run asks again if it finds changes outside the approved plan; by then it may already have changed
    /// the cluster.
    /// </summary>
    private bool _hasApproved;

    public bool IsPerson => !context.Settings.Yes;

    public async Task ApproveAsync(Proposal proposal, CancellationToken cancellationToken)
    {
        var asks = !proposal.Plan.IsEmpty && !context.Settings.Yes;

        // WriteBeforeRun hides warnings that the expected error repeats. Before a prompt, leave out the error expected at the end of the
        // run, so that the warnings about skipped nodes stay visible.
        var expectedError = asks ? proposal.Refusal : proposal.Refusal ?? proposal.Ending;

        // Print the plan even with --yes, so that it appears in a pipeline's log.
        ProposalView.WriteBeforeRun(context.Output, proposal, expectedError);
        if (!asks)
        {
            return;
        }

        if (proposal.Refusal is { } refusal)
        {
            throw refusal;
        }

        if (!context.Environment.CanAsk)
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                "nothing was changed: the plan needs approval, and there is no terminal to ask on"
            )
            {
                Hint = "read the plan, then run the same command with --yes",
            };
        }

        // Ignore a "yes" that was typed before the plan was shown.
        context.Environment.DiscardInput();
        context.Output.Note($"Apply these changes? Only [bold]yes[/] is accepted:");
        // Reading from a console cannot be cancelled. After Ctrl-C the read stays blocked until the process ends.
        var answer = await Task.Run(context.Environment.In.ReadLine, CancellationToken.None).WaitAsync(cancellationToken);
        if (answer?.Trim() != "yes")
        {
            var outcome = _hasApproved ? "nothing more was changed" : "nothing was changed";
            throw new SlipwayException(FailureReason.Unsafe, $"{outcome}: the plan was not approved")
            {
                Hint = "run the command again and answer yes, or add --yes",
            };
        }

        _hasApproved = true;
    }
}
