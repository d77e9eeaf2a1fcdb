using System.Net;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Flows;
using Slipway.Core.Probes;
using Slipway.Core.Probes.Reports;

namespace Slipway.Core.Evidence.Effects;

/// <summary>Makes a connection that network policies deny, and looks for it in Hubble's buffer and in the flow log file.</summary>
/// <param name="source">The address of the pod in which <paramref name="run"/> runs a command.</param>
/// <param name="file">The flow log file; null if no file records all denied flows.</param>
internal sealed class DeniedFlowTracer(
    IPAddress source,
    Func<ProbeCommand, CancellationToken, Task<Answer<AnswerReport>>> run,
    FlowLogFile? file,
    TimeProvider time
)
{
    /// <summary>
    /// The port of the discard service (RFC 863). In audit mode the test connection is not blocked, so it must use a port where it disturbs
    /// no program.
    /// </summary>
    private const int Port = 9;

    /// <summary>
    /// The maximum number of connection attempts. One may not be enough, because Hubble reports flows with a delay, and its rate limit may
    /// drop a flow.
    /// </summary>
    private const int Attempts = 4;

    private static readonly TimeSpan s_wait = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_podLife = TimeSpan.FromSeconds(ProbeMarks.LongestSeconds);

    /// <param name="address">The address of the node, or of a pod on it.</param>
    public async Task<DeniedFlowTrace> TraceAsync(string node, AgentQueries agent, IPAddress address, CancellationToken cancellationToken)
    {
        var target = new IPEndPoint(address, Port);
        var shown = await AskHubbleAsync();
        var kept = await AskFileAsync();
        for (var attempt = 1; ; attempt++)
        {
            if (await run(ProbeCommand.Connect(address, Port, s_wait), cancellationToken) is { Value: null } failed)
            {
                var unsent = new Answer<Flow>(failed.Command, null, failed.Problem);
                return new(node, unsent, unsent);
            }

            var trace = new DeniedFlowTrace(
                node,
                ConnectionVerdict.Find(shown, await AskHubbleAsync(), source, target),
                ConnectionVerdict.Find(kept, await AskFileAsync(), source, target)
            );
            var isMissing = trace.Shown.IsNotFound || trace.Kept.IsNotFound;
            if (!isMissing || trace.IsAllowed || attempt == Attempts)
            {
                return trace;
            }

            await Task.Delay(s_wait, time, cancellationToken);
        }

        Task<Answer<FlowLog>> AskHubbleAsync() => agent.RunAsync(AgentQuestions.Verdicts(source), FlowReader.ReadAnswer, cancellationToken);

        async Task<Answer<FlowLog>> AskFileAsync()
        {
            if (file is null)
            {
                return Answer.NotAsked<FlowLog>();
            }

            var page = await agent.RunAsync(file.AskAbout(source, s_podLife), FlowLogFile.Read, cancellationToken);
            return new($"grep -F {source} {file.Path}", page.Value?.Log, page.Problem);
        }
    }
}
