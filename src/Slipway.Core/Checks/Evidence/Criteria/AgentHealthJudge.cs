using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Whether a running agent is well, by its own status. A part that the spec switches off may be off.</summary>
internal static class AgentHealthJudge
{
    private const int MaxNamed = 3;

    /// <param name="values">Values of Cilium's chart.</param>
    /// <returns>Empty when the agent is well.</returns>
    public static IReadOnlyList<string> FindProblems(CiliumAgentStatus status, JsonObject values)
    {
        var reader = new ValueReader(values);
        string[] off =
        [
            .. reader.Flag("hubble/enabled", true) ? (string[])[] : [CiliumAgentStatus.Hubble],
            .. reader.Flag("healthChecking", true) ? (string[])[] : [CiliumAgentStatus.HealthChecks],
        ];
        return
        [
            .. status
                .Components.Where(part => part.State != "Ok" && !(part.State is null or "Disabled" && off.Contains(part.Name)))
                .Select(part => $"{part.Name}: {part.State ?? "not reported"} {part.Message}".TrimEnd()),
            .. status.FailingControllers.Take(MaxNamed).Select(name => $"controller {name} fails"),
            .. status.Stale.Take(MaxNamed).Select(name => $"{name}: not updated any more"),
        ];
    }
}
