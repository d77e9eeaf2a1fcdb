using Slipway.Core.Evidence.Answers;
using Slipway.Core.Filter;
using Slipway.Core.Layouts;
using Slipway.Core.Probes;
using Slipway.Core.Probes.Effects;

namespace Slipway.Core.Evidence.Effects;

/// <summary>
/// Runs a load test of one node's XDP filter (<see cref="GuardTrial"/>) from two short-lived pods. The test traffic goes only to that node.
/// </summary>
internal sealed class GuardProvoker(ICluster kubernetes, ITalosFleet fleet, DesiredState desired, IFacts latest, TimeProvider time)
{
    private const string OverflowPod = "overflow";
    private const string SenderPod = "stranger";

    /// <param name="readProgram">Returns the slipway-probe binary.</param>
    public async Task<Answer<GuardTrial>> RunAsync(
        NodeSpec node,
        Func<CancellationToken, Task<byte[]>> readProgram,
        CancellationToken cancellationToken
    )
    {
        var spec = desired.Spec;
        List<string> commands = [];
        if (GuardTrial.FindObstacle(desired) is { } obstacle)
        {
            return NotMeasured(obstacle);
        }

        var origin = spec.Nodes.Where(other => other.Name != node.Name).OrderBy(ValidatorNodes.Contains).First();
        try
        {
            var address = ProbeRound.AddressOf(node, latest);
            await using var probes = await ProbePods.PlaceAsync(
                kubernetes,
                await readProgram(cancellationToken),
                [new(OverflowPod, NameOf(node)) { HostNetwork = true }, new(SenderPod, NameOf(origin))],
                alone: true,
                time,
                cancellationToken
            );
            var (before, statusProblem) = await ReadNextStatusAsync(node, cancellationToken);
            var reason = statusProblem ?? GuardTrial.FindObstacle(before!) ?? GuardTrial.FindObstacle(spec, probes.Address(SenderPod));
            if (reason is not null)
            {
                return NotMeasured(reason);
            }

            var file = (await fleet.Node(node).ReadFilesAsync([PortLimits.File], cancellationToken))[PortLimits.File];
            if (PortLimits.Read(file.Text ?? "") is not { } tables)
            {
                return NotMeasured(file.Problem ?? $"{PortLimits.File} cannot be read");
            }

            var hasQuarantine = spec.Xdp.Quarantine && NodeQuarantine.ChooseCpus(node) is not null;
            var load = PriorityTrial.PlanLoad(tables, address, hasQuarantine);
            // In guard mode, the filter enforces rate limits only while the node loses packets, so cause that loss and send the test load
            // at the same time.
            var overflow =
                before!.Mode == FilterMode.Guard
                    ? CountAsync(probes, OverflowPod, GuardTrial.Overflow(spec.Policies))
                    : Task.FromResult(0L);
            var sending = CountAsync(probes, SenderPod, load ?? GuardTrial.Knock(spec.Policies, address));
            await Task.WhenAll(overflow, sending);
            var overflowed = await overflow;
            var sent = await sending;
            var (after, problem) = await ReadNextStatusAsync(node, cancellationToken);
            if (after is null)
            {
                return NotMeasured(problem);
            }

            // 'sent' counts datagrams if a UDP load was planned, and connection attempts otherwise.
            var trial = load is null
                ? new GuardTrial(before, after, sent) { Overflowed = overflowed }
                : new GuardTrial(before, after, 0) { Datagrams = sent, Overflowed = overflowed };
            return new(Command(), trial);
        }
        catch (SlipwayException error)
        {
            return NotMeasured(error.Message);
        }

        async Task<long> CountAsync(ProbePods probes, string pod, ProbeCommand command)
        {
            commands.Add($"slipway-probe {string.Join(' ', command.Arguments)}");
            var report = await probes.RunAsync(pod, command, cancellationToken);
            return report.Packets is > 0 and var packets
                ? packets
                : throw new SlipwayException(FailureReason.Rejected, report.Problem ?? $"the pod {pod} counted no packet");
        }

        string Command() => commands.Count > 0 ? string.Join("; ", commands) : $"slipway verify --provoke-guard {node.Name}";

        Answer<GuardTrial> NotMeasured(string? why) => new(Command(), null, $"not measured: {why}");
    }

    /// <summary>Waits for a status that is written after this call, because the current status may be several seconds old.</summary>
    private async Task<(FilterStatus? Status, string? Problem)> ReadNextStatusAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var sampler = new FilterStatusSampler(fleet, time);
        await sampler.BeginAsync([node], cancellationToken);
        var answer = (await sampler.EndAsync(cancellationToken))[node.Name];
        return answer.Value is [_, var next] ? (next, null) : (null, answer.Problem ?? "the filter's agent wrote no new status");
    }

    private string NameOf(NodeSpec node) => latest.Cluster.NodeFor(node)?.Name ?? node.Name;
}
