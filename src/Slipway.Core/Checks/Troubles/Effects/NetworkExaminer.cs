using System.ComponentModel;
using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Effects;

namespace Slipway.Core.Troubles.Effects;

/// <summary>
/// A checkup of all that a packet meets on its way: kernel, NIC, filter, and Cilium by its log and by what its agents answer. Each part
/// answers by itself, because the others may be what is broken.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NetworkExaminer(ITalosFleet fleet, IPods pods)
{
    /// <summary>Beginnings of the ids of a node's checks that are about the network or about programs in the kernel.</summary>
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

    /// <summary>A node that does not answer has one line for that, whatever was asked.</summary>
    private static bool IsOfNetwork(CheckLine line) =>
        line.Outcome == CheckOutcome.Unknown || s_subjects.Any(subject => line.Check.StartsWith(subject, StringComparison.Ordinal));

    private static bool IsSilent(NodeCheckup node) => node.Checks.Any(line => line.Check == NodeExaminer.SilentCheck);
}
