using System.Text;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Validators.Effects;

/// <summary>Runs the steps of <see cref="HolderScripts"/> in a member's container.</summary>
internal sealed class PodSteps(PolicySpec policies, ICluster kubernetes)
{
    private const int MaxSeconds = 30;

    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(MaxSeconds + 5);

    /// <returns>The vote history that the step printed, one line per file.</returns>
    /// <exception cref="SlipwayException">The step failed, and may have been partly executed.</exception>
    public async Task<IReadOnlyList<string>> RunAsync(PairObservation pair, HolderStep step, CancellationToken cancellationToken)
    {
        var result = await kubernetes.ExecInClientAsync(step.Member.Set, Command(pair, step), s_deadline, cancellationToken);
        var lines = ReadOutput(step.Member.Node, step.Name, result).Split('\n')[..^1];

        // The file names are checked, because they become paths on the other node.
        return lines.All(IsVoteHistoryFile) ? lines : [];

        bool IsVoteHistoryFile(string line) =>
            line.Split(' ') is [var name, var content] && content.Length > 0 && HolderScripts.IsVoteHistory(name, pair.Identity!);
    }

    /// <summary>Starts a step that waits for a vote history.</summary>
    public async Task<StartedStep> StartAsync(PairObservation pair, HolderStep step, CancellationToken cancellationToken) =>
        new(step, await kubernetes.StartInClientAsync(step.Member.Set, Command(pair, step), s_deadline, cancellationToken));

    public static string[] Command(string script, string step, PairMember member, string voteAccount, IEnumerable<string> more) =>
        [
            "timeout",
            $"{MaxSeconds}",
            "bash",
            "-c",
            script,
            HolderScripts.Name,
            step,
            member.Pod?.Ledger ?? AgaveArguments.DefaultLedger,
            HolderScripts.KeyOf(member.Node, voteAccount),
            .. more,
        ];

    /// <returns>The output of a step that has succeeded.</returns>
    public static string ReadOutput(string node, string step, CommandResult result)
    {
        if (result.ExitCode == 0)
        {
            return result.Output;
        }

        throw SwitchFailures.StepFailed(node, step, result.ExitCode, DescribeFailure(result));
    }

    private static string DescribeFailure(CommandResult result)
    {
        if (result.ExitCode == ClientShell.TimedOut)
        {
            return $"it did not end within {MaxSeconds} s";
        }

        var lastLine = result.Error.Trim().Split('\n')[^1];
        return lastLine.Length == 0 ? $"exit code {result.ExitCode}" : Excerpt.Clean(lastLine, 500);
    }

    private string[] Command(PairObservation pair, HolderStep step) =>
        Command(
            HolderScripts.Step,
            step.Name,
            step.Member,
            pair.VoteAccount!,
            [$"{step.Member.Pod?.RpcPort ?? policies.Rpc.First}", .. step.Arguments]
        );
}

/// <summary>
/// A step of <see cref="HolderScripts.Step"/>. It changes a member's record only if that is unchanged since it was observed.
/// </summary>
internal sealed record HolderStep(string Name, PairMember Member, string? Identity, HolderRecord Next, SlotWindow? Window = null)
{
    public string[] Arguments =>
        [
            Identity ?? HolderScripts.NoRecord,
            Member.Record?.Text ?? HolderScripts.NoRecord,
            Next.Text,
            .. Window is null ? (string[])[] : [$"{Window.First}", $"{Window.Last}"],
        ];
}

/// <summary>A step that is waiting in its pod for the vote history. Disposing it before it finishes changes nothing.</summary>
internal sealed class StartedStep(HolderStep step, IStartedCommand command) : IDisposable
{
    public string Node => step.Member.Node;

    /// <summary>Sends the vote history and completes the step. This cannot be cancelled, because no node votes until it is done.</summary>
    public async Task FinishAsync(IReadOnlyList<string> history)
    {
        var input = Encoding.UTF8.GetBytes(string.Concat(history.Append("end").Select(line => $"{line}\n")));
        PodSteps.ReadOutput(Node, step.Name, await command.FinishAsync(input, CancellationToken.None));
    }

    public void Dispose() => command.Dispose();
}
