using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Runs commands in the network namespace of a node's validator, whose RPC may listen only on loopback. Uses the validator's container if
/// Slipway deployed it and can exec into it. Otherwise uses the node's Cilium agent, which is also in the host network.
/// </summary>
/// <param name="set">Null for a validator that Slipway did not deploy.</param>
internal sealed class ClientShell(ICluster kubernetes, StatefulSetView? set, Func<CancellationToken, Task<AgentQueries>>? findAgent)
{
    public const int UsualSeconds = 10;

    /// <summary>The shell's exit codes for a program that cannot be executed or is missing from the image.</summary>
    private const int CannotRun = 126,
        NotFound = 127;

    /// <summary>The exit code of <c>timeout</c> when the client hangs.</summary>
    public const int TimedOut = 124;

    private AgentQueries? _agent;

    /// <summary>
    /// Creates a shell for querying a witness: the pair's other node, whose slots serve as a reference. The timeout is short, because the
    /// witness may be the failed holder whose spare is being checked.
    /// </summary>
    public static ClientShell ForWitness(ICluster kubernetes, StatefulSetView set, int seconds = 1) =>
        new(kubernetes, set, findAgent: null) { Seconds = seconds };

    /// <summary>The timeout for the client's response. The whole exec request may take twice as long.</summary>
    public int Seconds { get; private init; } = UsualSeconds;

    /// <summary>The validator's pod; null if it does not exist or could not be read.</summary>
    public PodView? Pod { get; set; }

    /// <summary>True if Kubernetes reports that the validator's container is not running.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>The kubelet's state, as inferred from the last command in the pod.</summary>
    public KubeletReachability Kubelet { get; private set; }

    public async Task ReadPodAsync(CancellationToken cancellationToken)
    {
        if (set is null)
        {
            return;
        }

        try
        {
            Pod = await kubernetes.FindPodAsync(set.PodId, cancellationToken);
            IsStopped = Pod is not { ClientRuns: true };
        }
        catch (SlipwayException)
        {
            Pod = null;
            IsStopped = false;
        }
    }

    public async Task<Answer<T>> RunAsync<T>(IReadOnlyList<string> command, Func<string, T?> read, CancellationToken cancellationToken)
        where T : class
    {
        if (Pod is null)
        {
            await ReadPodAsync(cancellationToken);
        }

        var (own, isFinal) = Pod is null ? (null, false) : await RunInPodAsync(command, read, cancellationToken);
        if (isFinal || findAgent is null)
        {
            return own ?? Answer.NotAsked<T>();
        }

        _agent ??= await findAgent(cancellationToken);
        var beside = await _agent.RunAsync(command, read, cancellationToken);
        return beside.Value is null ? own ?? beside : beside;
    }

    /// <returns>The result, and whether it is final because retrying through the Cilium agent would not help.</returns>
    private async Task<(Answer<T>? Answer, bool IsFinal)> RunInPodAsync<T>(
        IReadOnlyList<string> command,
        Func<string, T?> read,
        CancellationToken cancellationToken
    )
        where T : class
    {
        var line = string.Join(' ', command);
        try
        {
            var deadline = TimeSpan.FromSeconds(2 * Seconds);
            var result = await kubernetes.ExecInClientAsync(set!, command, deadline, cancellationToken);
            Kubelet = KubeletReachability.Answered;
            return result.ExitCode == 0
                ? (Answer.Read(line, result.Output, read), true)
                : (AgentQueries.Failed<T>(line, result), result.ExitCode is not (CannotRun or NotFound));
        }
        catch (SlipwayException error)
        {
            Kubelet = KubeletHealthRules.Read(error);
            return (new(line, null, error.Message), error.Reason == FailureReason.TimedOut);
        }
    }
}
