using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Policies;
using Slipway.Core.Ports;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Runs commands in the network of a node's validator, whose RPC may listen on the loopback address alone. It uses the validator's own
/// container. Where Slipway has deployed none, or cannot run a command in it, it uses the node's Cilium agent, which shares that network.
/// </summary>
/// <param name="set">Null for a validator that Slipway did not deploy.</param>
internal sealed class ClientShell(ICluster kubernetes, Manifest? set, Func<CancellationToken, Task<AgentQueries>>? findAgent)
{
    public const int UsualSeconds = 10;

    /// <summary>A shell ends with these when the image lacks a program.</summary>
    private const int CannotRun = 126,
        NotFound = 127;

    /// <summary>The program <c>timeout</c> ends with this when the client hangs.</summary>
    public const int TimedOut = 124;

    /// <summary>This leaves room for a node's clock that differs from ours.</summary>
    private static readonly TimeSpan s_longReady = TimeSpan.FromSeconds(30);

    private AgentQueries? _agent;

    /// <summary>A witness gets little time, because it may be the dead holder whose spare is being judged.</summary>
    public static ClientShell ForWitness(ICluster kubernetes, Manifest set, int seconds = 1) =>
        new(kubernetes, set, findAgent: null) { Seconds = seconds };

    /// <summary>The client has so long to answer, and Kubernetes as long again.</summary>
    public int Seconds { get; private init; } = UsualSeconds;

    /// <summary>The pod is null when there is none, or it could not be read.</summary>
    public JsonObject? Pod { get; private set; }

    /// <summary>Kubernetes says that the validator's container does not run.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>A pod keeps its port when the spec gets another.</summary>
    public int? RpcPort => ushort.TryParse(FindOption("--rpc-port"), CultureInfo.InvariantCulture, out var port) ? port : null;

    /// <returns>The value that the pod runs with; null without the option or a pod.</returns>
    public string? FindOption(string name) => SpecValidators.ReadOptions(Pod?["spec"]).FirstOrDefault(option => option.Name == name)?.Value;

    public async Task ReadPodAsync(CancellationToken cancellationToken)
    {
        if (set is null)
        {
            return;
        }

        try
        {
            Pod = await kubernetes.GetAsync(DeployedValidator.PodOf(set), cancellationToken);
            var state = FindInStatus("containerStatuses", "name", SpecValidators.Container)?["state"];
            IsStopped = Pod is null || (state is null ? Pod.FieldText("status", "phase") == "Pending" : state["running"] is null);
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.Interrupted)
        {
            (Pod, IsStopped) = (null, false);
        }
    }

    /// <summary>Tells whether the readiness probe has seen the client settle. The probe of format 4 does not wait for that.</summary>
    public bool HasSettled(DateTimeOffset now)
    {
        if (FindInStatus("conditions", "type", "Ready") is not { } ready || $"{ready["status"]}" != "True")
        {
            return false;
        }

        var probe = SpecValidators.FindContainer(Pod?["spec"])?["readinessProbe"]?["exec"]?["command"] as JsonArray ?? [];
        var isLongReady =
            DateTimeOffset.TryParse($"{ready["lastTransitionTime"]}", CultureInfo.InvariantCulture, out var since)
            && now - since >= s_longReady;
        return probe.Any(word => $"{word}" == ValidatorScripts.Ready) || (probe.Count > 0 && isLongReady);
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
        var (id, line) = (DeployedValidator.PodOf(set!), string.Join(' ', command));
        var pod = new ClusterPod(id.Namespace, id.Name, DeployedValidator.NodeOf(set!)!, "", Ready: false);
        try
        {
            var deadline = TimeSpan.FromSeconds(2 * Seconds);
            var result = await kubernetes.ExecAsync(pod, SpecValidators.Container, command, default, deadline, cancellationToken);
            return result.ExitCode == 0
                ? (Answer.Read(line, result.Output, read), true)
                : (
                    new(line, null, AgentQueries.Describe(result)) { HasTimedOut = result.ExitCode == TimedOut },
                    result.ExitCode is not (CannotRun or NotFound)
                );
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.Interrupted)
        {
            var hasTimedOut = error.Reason == FailureReason.TimedOut;
            return (new(line, null, error.Message) { HasTimedOut = hasTimedOut }, hasTimedOut);
        }
    }

    private JsonNode? FindInStatus(string list, string key, string value) =>
        (Pod?["status"]?[list] as JsonArray ?? []).FirstOrDefault(item => $"{item?[key]}" == value);
}
