using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Runs commands in the network of a node's validator, whose RPC may listen on the loopback address alone. It uses the validator's own
/// container. Where Slipway has deployed none, or cannot run a command in it, it uses the node's Cilium agent, which shares that network.
/// </summary>
/// <param name="set">Null for a validator that Slipway did not deploy.</param>
internal sealed class ClientShell(ICluster kubernetes, SetView? set, Func<CancellationToken, Task<AgentQueries>>? findAgent)
{
    public const int UsualSeconds = 10;

    /// <summary>A shell ends with these when the image lacks a program.</summary>
    private const int CannotRun = 126,
        NotFound = 127;

    /// <summary>The program <c>timeout</c> ends with this when the client hangs.</summary>
    public const int TimedOut = 124;

    private AgentQueries? _agent;

    /// <summary>A witness gets little time, because it may be the dead holder whose spare is being judged.</summary>
    public static ClientShell ForWitness(ICluster kubernetes, SetView set, int seconds = 1) =>
        new(kubernetes, set, findAgent: null) { Seconds = seconds };

    /// <summary>The client has so long to answer, and Kubernetes as long again.</summary>
    public int Seconds { get; private init; } = UsualSeconds;

    /// <summary>The pod is null when there is none, or it could not be read.</summary>
    public PodView? Pod { get; set; }

    /// <summary>Kubernetes says that the validator's container does not run.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>What the last command in the pod has shown.</summary>
    public KubeletSign Kubelet { get; private set; }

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

    /// <returns>Beside the answer, whether the agent could do no better.</returns>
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
            Kubelet = KubeletSign.Answered;
            return result.ExitCode == 0
                ? (Answer.Read(line, result.Output, read), true)
                : (AgentQueries.Failed<T>(line, result), result.ExitCode is not (CannotRun or NotFound));
        }
        catch (SlipwayException error)
        {
            Kubelet = KubeletSigns.Read(error);
            return (new(line, null, error.Message), error.Reason == FailureReason.TimedOut);
        }
    }
}
