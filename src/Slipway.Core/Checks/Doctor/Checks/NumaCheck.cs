using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>
/// Checks that the NIC, the network CPUs and the workload CPUs are on one NUMA node: the node that the profile names, or else the NIC's.
/// </summary>
internal static class NumaCheck
{
    private const string Nodes = "/sys/devices/system/node";
    private const string Online = $"{Nodes}/online";
    private const string Fix = "use the CPUs of the NIC's NUMA node in the profile, or create a separate profile for this machine";

    public static Check Definition { get; } =
        new(
            "hardware.numa",
            "packets that arrive on one NUMA node and are processed on another cross the socket link twice",
            Judge,
            CheckStages.Always,
            folders: Folders,
            files: subject => IsApplicable(subject) ? [Online, .. subject.Nics.Select(NodeOf), .. NumbersOf(subject).Select(CpusOf)] : []
        );

    private static IEnumerable<Verdict> Judge(NodeSubject subject)
    {
        var cpus = subject.Node.Layout?.Cpus;
        if (!IsApplicable(subject))
        {
            yield return NotApplicable("the node's profile has no CPU layout");
            yield break;
        }

        if (cpus?.NumaNode is { } wanted)
        {
            yield return CheckCpuLocality(subject, wanted, cpus);
        }

        if (subject.Stage == CheckStages.BlankMachine)
        {
            yield return NotApplicable("the NIC's NUMA node is unknown in maintenance mode; it is checked after the installation", "nic");
        }
        else if (subject.File(Online) is not { Text: { } nodes })
        {
            yield return subject.Unread(Online, NotApplicable("the kernel reports no NUMA nodes"));
        }
        else
        {
            foreach (var nic in subject.Nics)
            {
                yield return CheckNicLocality(subject, nic, nodes, cpus);
            }
        }
    }

    private static IEnumerable<string> Folders(NodeSubject subject) =>
        !IsApplicable(subject) ? []
        : subject is { Stage: CheckStages.BlankMachine, Node.Layout.Cpus.NumaNode: { } wanted } ? [Nodes, $"{Nodes}/node{wanted}"]
        : [Nodes];

    /// <summary>True for every node in service. Before a change or an install, true only for a node with a CPU layout.</summary>
    private static bool IsApplicable(NodeSubject subject) => subject.Runs || subject.Node.Layout?.Cpus is not null;

    private static Verdict CheckCpuLocality(NodeSubject subject, int wanted, CpuLayoutSpec cpus)
    {
        var all = cpus.Network.Union(cpus.Workload);
        var expected = $"CPUs {cpus.Network.Union(cpus.Workload)} on node {wanted}";
        if (subject.Folder(Nodes) is null)
        {
            return subject.Stage == CheckStages.BlankMachine
                ? NotApplicable("not available in maintenance mode before Talos 1.13", "cpus")
                : Unknown($"{Nodes} cannot be listed", "cpus");
        }

        if (!NumbersOf(subject).Contains(wanted))
        {
            return Fail(
                expected,
                $"NUMA node {wanted} does not exist; available: {string.Join(", ", NumbersOf(subject))}",
                "correct numaNode, or check the NUMA or NPS setting in the firmware",
                "cpus"
            );
        }

        return CpusOn(subject, wanted) is { } there
            ? PassIf(all.Except(there).Count == 0, expected, $"node {wanted} has {there}", Fix, "cpus")
            : Unknown($"{CpusOf(wanted)}: {subject.File(CpusOf(wanted)).Problem ?? "not there"}", "cpus");
    }

    private static Verdict CheckNicLocality(NodeSubject subject, LinkObservation nic, string nodes, CpuLayoutSpec? cpus)
    {
        var at = subject.File(NodeOf(nic)).Text ?? "-1";
        if (cpus?.NumaNode is { } wanted && at != "-1")
        {
            return PassIf(at == $"{wanted}", $"node {wanted}, like the profile's CPUs", $"node {at}", Fix, nic.Name);
        }

        if (nodes == "0")
        {
            return Pass("any node (there is only one)", $"{nic.Name} on node 0", nic.Name);
        }

        if (at == "-1")
        {
            return Warn("a NUMA node", "not reported by the firmware", "check the NUMA or NPS setting in the firmware", nic.Name);
        }

        if (cpus is null || !int.TryParse(at, out var node) || CpusOn(subject, node) is not { } near)
        {
            return Pass("a NUMA node", $"{nic.Name} on node {at} of {nodes}", nic.Name);
        }

        // If the validator's CPUs span several NUMA nodes, packets cross between those nodes wherever the NIC is.
        var spansNodes = cpus.Workload.Intersect(near).Count > 0 && cpus.Workload.Except(near).Count > 0;
        // A bond may have a NIC on each NUMA node, so it is enough that some network CPUs are local to this NIC.
        return PassIf(
            cpus.Network.Intersect(near).Count > 0,
            $"network CPUs {cpus.Network} on the node of {nic.Name}",
            $"{nic.Name} on node {at}, which has {near}",
            spansNodes ? "in the profile, swap the network CPUs with workload CPUs of the NIC's node" : Fix,
            nic.Name,
            spansNodes ? Outcome.Warning : Outcome.Failed
        );
    }

    private static CpuSet? CpusOn(NodeSubject subject, int node)
    {
        if (subject.Stage == CheckStages.BlankMachine)
        {
            return subject.Folder($"{Nodes}/node{node}") is { } names ? CpuSet.Named(names) : null;
        }

        return subject.File(CpusOf(node)).Text switch
        {
            // A memory-only NUMA node.
            "" => CpuSet.Empty,
            { } text when CpuSet.TryParse(text, out var cpus) => cpus,
            _ => null,
        };
    }

    /// <summary>Lists the numbers of the machine's NUMA nodes.</summary>
    private static IEnumerable<int> NumbersOf(NodeSubject subject) =>
        (subject.Folder(Nodes) ?? [])
            .Select(name => name.StartsWith("node", StringComparison.Ordinal) && int.TryParse(name.AsSpan(4), out var number) ? number : -1)
            .Where(number => number >= 0)
            .Order();

    private static string CpusOf(int node) => $"{Nodes}/node{node}/cpulist";

    private static string NodeOf(LinkObservation nic) => $"/sys/class/net/{nic.Name}/device/numa_node";
}
