using System.Globalization;

namespace Slipway.Core.Spec.Drafting;

/// <summary>
/// A proposed CPU layout for one validator. It assigns whole cores: the first to the kernel and the system, the next to the NIC, and the
/// rest to the validator. Linux on x86 numbers one CPU of each core first and then their siblings in the same order, so core i has the CPUs
/// i and i + cores.
/// </summary>
/// <param name="NumaNode">The NUMA node to use; null if the proposal uses the whole machine.</param>
/// <param name="Queues">Queue count of the NIC; null leaves it to the driver.</param>
internal sealed record ProfileProposal(CpuSet Housekeeping, CpuSet Network, CpuSet Workload, int? NumaNode, int? Queues)
{
    /// <summary>The minimum number of cores for a CPU layout.</summary>
    public const int MinCores = 4;

    private string? XdpRefusal { get; init; }

    /// <summary>Says that the XDP filter runs at tc, and why; null if it runs at XDP.</summary>
    public string? TcReason => XdpRefusal is null ? null : $"{XdpRefusal}, so the XDP filter runs at the tc hook, which needs more CPU";

    /// <summary>
    /// The machine's NUMA node count. It is part of the record's equality, so that machines with different counts get separate profiles:
    /// their NICs may be local to different CPUs.
    /// </summary>
    public int NumaNodeCount { get; private init; }

    private int ValidatorThreads => ValidatorCpus.Count(Workload, wholeCores: false);

    /// <summary>Proposes a layout; null if the machine does not report its CPUs or has too few.</summary>
    public static ProfileProposal? Suggest(DraftNode node, DraftNic nic)
    {
        if (node.Observation.Threads is not { } threads || node.Observation.Cores is not { } cores)
        {
            return null;
        }

        var hasSiblings = threads != cores;
        if (cores < MinCores || (hasSiblings && threads != 2 * cores))
        {
            return null;
        }

        List<int> all = [.. Enumerable.Range(0, cores)];
        var firstNode = node.NumaNodes.Count > 0 ? all.FindAll(node.NumaNodes[0].Contains) : all;
        var isNumberedAsExpected = node.NumaNodes.Count == 0 || node.NumaNodes[0].Count == CpusOf(firstNode).Count;
        if (!isNumberedAsExpected)
        {
            return null;
        }

        // Keep the validator on one NUMA node only if there are exactly two, which usually means two sockets with a slow interconnect. More
        // NUMA nodes are subdivisions of a socket, each with too little memory.
        if (node.NumaNodes.Count == 2 && Divide(firstNode, share: 2) is { ValidatorThreads: >= ValidatorHardware.MinThreads } socket)
        {
            return socket with { NumaNode = 0 };
        }

        var roomy = Divide(all, share: 2);
        return roomy.ValidatorThreads >= ValidatorHardware.MinThreads ? roomy : Divide(all, share: 1);

        // Housekeeping and the network each get 'share' cores, and the workload gets the rest.
        ProfileProposal Divide(List<int> usable, int share)
        {
            var housekeeping = CpusOf(usable.Take(share));
            var network = CpusOf(usable.Skip(share).Take(share));
            if (network.Count == 1)
            {
                // A single CPU must not process all packets, so housekeeping and the network share their two CPUs.
                network = housekeeping.Union(network);
                housekeeping = network;
            }

            int? queues = nic.MostQueues is { } most ? Math.Min(most, network.Count) : null;
            return new(housekeeping, network, CpusOf(usable.Skip(2 * share)), NumaNode: null, queues)
            {
                XdpRefusal = nic.XdpRefusal,
                NumaNodeCount = Math.Max(1, node.NumaNodes.Count),
            };
        }

        CpuSet CpusOf(IEnumerable<int> coreIds) => new(coreIds.SelectMany(core => hasSiblings ? (int[])[core, core + cores] : [core]));
    }

    /// <summary>The keys of a profile, each line without its indentation.</summary>
    /// <param name="memoryMib">The memory of the smallest machine with this profile; null if unknown.</param>
    public IEnumerable<string> Lines(ValidatorClient client, long? memoryMib)
    {
        yield return $"client: {client.Text()}";
        if (TcReason is not null)
        {
            yield return $"xdpSlot: tcx # {TcReason}";
        }

        yield return "cpus:";
        yield return $"  housekeeping: \"{Housekeeping}\"";
        yield return $"  network: \"{Network}\"";
        yield return $"  workload: \"{Workload}\" # the validator gets {ValidatorThreads} of these "
            + $"{Workload.Count} CPUs; other pods need the rest";
        if (NumaNode is { } node)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"  numaNode: {node}");
        }

        yield return "  isolation: interrupts";
        yield return "  governor: performance";
        if (ProposeHugePages(client, memoryMib) is { } pages)
        {
            yield return "hugepages: # for Frankendancer's defaults; 'fdctl mem' or 'firedancer mem' prints what your config needs";
            yield return string.Create(CultureInfo.InvariantCulture, $"  1Gi: {pages.Gigantic}");
            yield return string.Create(CultureInfo.InvariantCulture, $"  2Mi: {pages.Huge}");
        }

        // Firedancer sets the number of queues itself, and does not run with another one.
        if (Queues is { } queues && client != ValidatorClient.Firedancer)
        {
            yield return "nic:";
            yield return string.Create(CultureInfo.InvariantCulture, $"  queues: {queues}");
        }
    }

    /// <returns>
    /// Null if the client needs no huge pages, or if they could use more than half of the memory. In the second case, 'validate' warns
    /// about the missing pages.
    /// </returns>
    private HugePagesSpec? ProposeHugePages(ValidatorClient client, long? memoryMib)
    {
        if (ClientBuild.ForClient(client).HugePages is not { } needed)
        {
            return null;
        }

        // The kernel spreads the pages over all NUMA nodes, but a validator on one node can only use that node's share.
        var shares = NumaNode is null ? 1 : NumaNodeCount;
        var pages = new HugePagesSpec { Gigantic = needed.Gigantic * shares, Huge = needed.Huge * shares };
        return pages.TotalMib <= memoryMib / 2 ? pages : null;
    }
}
