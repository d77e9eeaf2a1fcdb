using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Finds problems in a Cilium agent's status. Components that the spec disables need not run.</summary>
internal static class AgentHealthJudge
{
    private const int MaxNamed = 3;

    /// <param name="values">Values of Cilium's chart.</param>
    /// <returns>Empty when the agent is healthy.</returns>
    public static IReadOnlyList<string> FindProblems(CiliumAgentStatus status, JsonObject values)
    {
        var reader = new ValueReader(values);
        return
        [
            .. status
                .Components.Where(part => part.State != "Ok" && !IsDisabledBySpec(part, reader))
                .Select(part => $"{part.Name}: {part.State ?? "not reported"} {part.Message}".TrimEnd()),
            .. status.FailingControllers.Take(MaxNamed).Select(name => $"controller {name} fails"),
            .. status.Stale.Take(MaxNamed).Select(name => $"{name}: not updated any more"),
        ];
    }

    private static bool IsDisabledBySpec(ComponentState part, ValueReader values)
    {
        var isWanted = part.Name switch
        {
            CiliumAgentStatus.Hubble => values.Flag("hubble/enabled", true),
            CiliumAgentStatus.HealthChecks => values.Flag("healthChecking", true),
            _ => true,
        };
        return !isWanted && part.State is null or "Disabled";
    }
}
