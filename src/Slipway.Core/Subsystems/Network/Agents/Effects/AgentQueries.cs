using System.Globalization;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Flows;

namespace Slipway.Core.Evidence.Effects;

/// <summary>Queries the Cilium agent of one node. A failed query does not throw; its result describes the problem.</summary>
/// <param name="agent">Null if no agent was found on the node; <paramref name="problem"/> says why.</param>
internal sealed class AgentQueries(IPods pods, ClusterPod? agent, string? problem)
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(20);

    public Task<Answer<IReadOnlyList<EndpointPolicy>>> AskHostAsync(CancellationToken cancellationToken) =>
        RunAsync(AgentQuestions.Host, EndpointPolicy.Read, cancellationToken);

    public async Task<Answer<AgentSettings>> AskSettingsAsync(CancellationToken cancellationToken)
    {
        var answer = await RunAsync(AgentSettings.Command(AgentSettings.Folder), AgentSettings.Read, cancellationToken);
        return answer with { Command = $"sha256sum {AgentSettings.Folder}/*" };
    }

    public Task<Answer<LoadedPolicies>> AskPoliciesAsync(CancellationToken cancellationToken) =>
        RunAsync(AgentQuestions.Policies, LoadedPolicies.Read, cancellationToken);

    /// <summary>Lists the endpoints of the node and of its pods, without those that are being deleted.</summary>
    public async Task<Answer<IReadOnlyList<EndpointPolicy>>> AskEndpointsAsync(CancellationToken cancellationToken)
    {
        var answer = await RunAsync(AgentQuestions.Endpoints, EndpointPolicy.Read, cancellationToken);
        return answer with { Value = answer.Value?.Where(endpoint => endpoint.State is not ("disconnecting" or "disconnected")).ToList() };
    }

    public Task<Answer<FlowLog>> AskRefusedAsync(CancellationToken cancellationToken) =>
        RunAsync(AgentQuestions.Refused, FlowReader.ReadAnswer, cancellationToken);

    public Task<Answer<T>> RunAsync<T>(IReadOnlyList<string> command, Func<string, T?> read, CancellationToken cancellationToken)
        where T : class => RunAsync(command, result => result.Output, read, cancellationToken);

    /// <param name="choose">Selects the part of the command's output to parse.</param>
    private async Task<Answer<T>> RunAsync<T>(
        IReadOnlyList<string> command,
        Func<CommandResult, string> choose,
        Func<string, T?> read,
        CancellationToken cancellationToken
    )
        where T : class
    {
        var line = string.Join(' ', command);
        if (agent is null)
        {
            return new Answer<T>(line, null, problem);
        }

        try
        {
            var result = await pods.ExecAsync(agent, AgentQuestions.Container, command, default, s_deadline, cancellationToken);
            return result.ExitCode == 0 ? Answer.Read(line, choose(result), read) : Failed<T>(line, result);
        }
        catch (SlipwayException error)
        {
            return new Answer<T>(line, null, error.Message);
        }
    }

    /// <summary>
    /// Lists the iptables rules. Also runs iptables-legacy-save if iptables-save warns on stderr that legacy tables exist.
    /// </summary>
    public async Task<Answer<IReadOnlyList<IptablesRule>>> AskIptablesAsync(CancellationToken cancellationToken)
    {
        var hidden = false;
        var rules = await RunAsync(
            AgentQuestions.Iptables,
            result => $"{result.Error}\n{result.Output}",
            text =>
            {
                hidden = IptablesRule.HidesLegacyTables(text);
                return IptablesRule.Read(text);
            },
            cancellationToken
        );
        if (!hidden || rules.Value is null)
        {
            return rules;
        }

        var legacy = await RunAsync(AgentQuestions.LegacyIptables, IptablesRule.Read, cancellationToken);
        return legacy.Value is null ? legacy : rules with { Value = [.. rules.Value, .. legacy.Value] };
    }

    public async Task<Answer<IReadOnlyList<MetricSample>>> ReadMetricsAsync(int port, string name, CancellationToken cancellationToken)
    {
        var command = string.Create(CultureInfo.InvariantCulture, $"GET :{port}/metrics");
        if (agent is null)
        {
            return new Answer<IReadOnlyList<MetricSample>>(command, null, problem);
        }

        try
        {
            return Answer.Read(command, await pods.GetFromPodAsync(agent, port, "/metrics", cancellationToken), text =>
                MetricSample.Read(text, name)
            );
        }
        catch (SlipwayException error)
        {
            return new Answer<IReadOnlyList<MetricSample>>(command, null, error.Message);
        }
    }

    /// <summary>Finds pods in the agent's namespace that run on its node. Returns none if the Kubernetes API request fails.</summary>
    public async Task<IEnumerable<ClusterPod>> FindPodsOfNodeAsync(string labels, CancellationToken cancellationToken)
    {
        try
        {
            return agent is null
                ? []
                : (await pods.FindPodsAsync(agent.Namespace, labels, cancellationToken)).Where(pod => pod.Node == agent.Node);
        }
        catch (SlipwayException)
        {
            return [];
        }
    }

    public static Answer<T> Failed<T>(string command, CommandResult failed)
        where T : class => new(command, null, $"exit code {failed.ExitCode}: {Last(failed)}") { ExitCode = failed.ExitCode };

    private static string Last(CommandResult result) =>
        (result.Error.Length > 0 ? result.Error : result.Output)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .LastOrDefault("no message");
}
