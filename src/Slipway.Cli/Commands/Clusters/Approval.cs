using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Planning;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>Shows the plan and asks the operator to approve it. Every command that changes a cluster uses this.</summary>
internal static class Approval
{
    /// <summary>Returns when the plan is approved (<c>--yes</c>, or the answer "yes") or empty.</summary>
    /// <param name="refusal">Error with which a run would refuse the plan; thrown instead of asking.</param>
    /// <param name="unchanged">Message for an empty plan that covers only part of the cluster; null when it covers all.</param>
    /// <exception cref="SlipwayException">Unsafe: the plan was not approved; nothing was changed.</exception>
    public static async Task RequireAsync(
        CommandContext context,
        Plan plan,
        SlipwayException? refusal,
        CancellationToken cancellationToken,
        string? unchanged = null
    )
    {
        // Also with --yes: the log of a pipeline must show the plan.
        PlanView.Write(context.Output.Notes, plan, context.Settings.Verbose, unchanged);
        if (plan.IsEmpty || context.Settings.Yes)
        {
            return;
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

        if (refusal is not null)
        {
            throw refusal;
        }

        // Ignore a "yes" that was typed before the plan was shown.
        context.Environment.DiscardInput();
        context.Output.Note($"Apply these changes? Only [bold]yes[/] is accepted:");
        // Reading from a console cannot be cancelled. After Ctrl-C the read stays blocked until the process ends.
        var answer = await Task.Run(context.Environment.In.ReadLine, CancellationToken.None).WaitAsync(cancellationToken);
        if (answer?.Trim() != "yes")
        {
            throw new SlipwayException(FailureReason.Unsafe, "nothing was changed: the plan was not approved")
            {
                Hint = "run the command again and answer yes, or add --yes",
            };
        }
    }
}
