using Slipway.Core.Evidence.Answers;
using Slipway.Core.Probes;
using Slipway.Core.Probes.Effects;

namespace Slipway.Core.Evidence.Effects;

/// <summary>Lists each node's NAT tables with a probe pod. Cilium's image has no nft, and iptables-save misses such tables.</summary>
internal sealed class NftablesReader(ICluster kubernetes, IFacts latest, TimeProvider time)
{
    private const string Command = "slipway-probe nftables";

    /// <summary>
    /// The number of nodes that are probed concurrently. Each pod receives a copy of the probe binary through the API server.
    /// </summary>
    private const int NodesAtOnce = 16;

    /// <returns>An answer for each node that is Ready, by its name in the spec.</returns>
    public async Task<Dictionary<string, Answer<IReadOnlyList<string>>>> ReadAsync(
        IEnumerable<NodeSpec> nodes,
        Func<CancellationToken, Task<byte[]>> readProgram,
        CancellationToken cancellationToken
    )
    {
        var answers = new Dictionary<string, Answer<IReadOnlyList<string>>>();
        foreach (var batch in nodes.Where(node => latest.Cluster.NodeFor(node) is { Ready: true }).Chunk(NodesAtOnce))
        {
            foreach (var (node, answer) in batch.Zip(await ReadBatchAsync(batch, readProgram, cancellationToken)))
            {
                answers[node.Name] = answer;
            }
        }

        return answers;
    }

    private async Task<IReadOnlyList<Answer<IReadOnlyList<string>>>> ReadBatchAsync(
        NodeSpec[] nodes,
        Func<CancellationToken, Task<byte[]>> readProgram,
        CancellationToken cancellationToken
    )
    {
        List<ProbePod> pods = [.. nodes.Select(CreatePod)];
        try
        {
            var program = await readProgram(cancellationToken);
            await using var probes = await ProbePods.PlaceAsync(kubernetes, program, pods, alone: false, time, cancellationToken);
            var reports = await Task.WhenAll(pods.Select(pod => probes.RunAsync(pod.Name, ProbeCommand.Nftables, cancellationToken)));
            return [.. reports.Select(report => new Answer<IReadOnlyList<string>>(Command, report.NatTables, report.Problem))];
        }
        catch (SlipwayException error)
        {
            return [.. pods.Select(_ => new Answer<IReadOnlyList<string>>(Command, null, error.Message))];
        }
    }

    private ProbePod CreatePod(NodeSpec node, int number) =>
        new($"nftables{number}", latest.Cluster.NodeFor(node)!.Name) { HostNetwork = true, SeesNftables = true };
}
