using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Criteria;

namespace Slipway.Core.Troubles;

/// <summary>Checks a running Cilium agent's reported health, its connectivity to other nodes, and its free pod addresses.</summary>
internal static partial class AgentStatusChecks
{
    private const int MaxNamed = 5;

    /// <param name="status">The output of <c>cilium-dbg status</c>.</param>
    /// <param name="values">The values of Cilium's chart, which may disable components.</param>
    /// <param name="used">The IPAM status as Cilium reports it, such as <c>IPv4: 5/254 allocated from 10.244.1.0/24</c>.</param>
    public static IEnumerable<CheckLine> Judge(string node, CiliumAgentStatus status, JsonObject values, string? used)
    {
        var sick = AgentHealthJudge.FindProblems(status, values);
        yield return Line(
            "cilium.status",
            node,
            sick.Count == 0,
            "all parts of the agent are well",
            string.Join("; ", sick),
            "the agent serves pods and policies only as far as its parts work",
            "'slipway support --node NAME' collects the agent's log and status"
        );
        if (Share(used) is { } share)
        {
            yield return Line(
                "cilium.addresses",
                node,
                share < 0.95,
                "addresses left for new pods",
                used!,
                "a pod without an address does not start",
                "delete pods that ended, or move some to other nodes"
            );
        }
    }

    public static CheckLine Judge(string node, IReadOnlyList<HealthProbe> probes)
    {
        var away = probes.Where(probe => probe.Problem is not null).ToList();
        return Line(
            "cilium.reach",
            node,
            away.Count == 0,
            "reaches all nodes",
            ShortList.Sentences([.. away.Select(probe => $"{probe.Node}: {probe.Problem}")], MaxNamed),
            "pods on these nodes cannot talk to each other",
            "if the node is up, look for a route or a firewall between the nodes: TCP 4240 must pass"
        );
    }

    private static CheckLine Line(string check, string node, bool good, string expected, string got, string why, string fix) =>
        CheckLine.From(check, why, Verdict.PassIf(good, expected, good ? expected : got, fix, node));

    /// <summary>Parses the allocated share of pod addresses from the IPAM status; null if the text has none.</summary>
    private static double? Share(string? used)
    {
        var match = Allocated().Match(used ?? "");
        if (!match.Success)
        {
            return null;
        }

        var total = double.Parse(match.Groups[2].ValueSpan, CultureInfo.InvariantCulture);
        return total > 0 ? double.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture) / total : null;
    }

    [GeneratedRegex("([0-9]{1,9})/([0-9]{1,9}) allocated")]
    private static partial Regex Allocated();
}
