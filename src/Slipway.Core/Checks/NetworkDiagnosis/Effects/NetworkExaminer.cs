using System.ComponentModel;
using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Effects;

namespace Slipway.Core.Troubles.Effects;

/// <summary>
/// Checks the whole packet path: kernel, NIC, XDP filter, and Cilium through its log and its agents. Each part is queried independently,
/// because any other part may be broken.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NetworkExaminer(ITalosFleet fleet, IPods pods)
{
    /// <summary>The ID prefixes of the node checks that concern the network or BPF programs.</summary>
    private static readonly string[] s_subjects =
    [
        "bpf.",
        "kernel.version",
        "kernel.lockdown",
        "link.",
        "network.",
        "xdp.",
        "kubernetes.",
        "cpu.governor",
    ];

    public async Task<DoctorReport> ExamineAsync(DesiredState desired, IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        var checkup = await Checkup.RunAsync(fleet, desired, nodes, cancellationToken);
        var logs = await InParallel.SelectAsync(
            [.. nodes.Zip(checkup.Nodes)],
            async (pair, token) => IsSilent(pair.Second) ? [] : await AgentLogs.ExamineAsync(fleet.Node(pair.First), token),
            cancellationToken
        );
        var traffic = await new TrafficExaminer(pods, desired.CiliumValues).ExamineAsync(nodes, cancellationToken);
        var agents = traffic.ToLookup(line => line.Subject);
        return checkup with
        {
            Nodes =
            [
                .. checkup.Nodes.Zip(logs, (node, log) =>
                    node with
                    {
                        Checks =
                        [
                            .. log,
                            .. agents[node.Node].Select(line => line with { Subject = null }),
                            .. node.Checks.Where(IsOfNetwork),
                        ],
                    }
                ),
            ],
            ClusterChecks = [.. traffic.Where(line => !nodes.Any(node => node.Name == line.Subject))],
        };
    }

    /// <summary>True for a network check. Unknown results are kept too, because an unreachable node has only that one result.</summary>
    private static bool IsOfNetwork(CheckLine line) =>
        line.Outcome == CheckOutcome.Unknown || s_subjects.Any(subject => line.Check.StartsWith(subject, StringComparison.Ordinal));

    private static bool IsSilent(NodeCheckup node) => node.Checks.Any(line => line.Check == NodeExaminer.SilentCheck);
}
