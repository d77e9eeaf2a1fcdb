namespace Slipway.Core.Evidence.Criteria;

/// <summary>Checks that validators have exclusive CPUs, based on the CPU affinity of their processes.</summary>
internal static class CpuAffinityJudge
{
    public static IEnumerable<Proof> Judge(ClusterAnswers answers)
    {
        var specs = answers.Desired.Spec.Nodes.Where(node => node.Layout?.Cpus is not null).ToDictionary(node => node.Name);
        var divided = answers.Nodes.Where(node => specs.ContainsKey(node.Node)).ToList();
        var running = divided.Where(node => node.ValidatorCpus is not null);
        var idle = divided.Where(node => node.ValidatorCpus is null && ValidatorNodes.Contains(specs[node.Node]));
        var notMeasured = Verdict.Skipped("not measured: no validator of Slipway's runs; see 'slipway validator status'");
        List<Proof> proofs =
        [
            // Keep only the failed and unknown results of the layout check. A layout that fits the machine does not prove that the
            // validator uses it.
            .. DoctorProofs.Find(answers with { Nodes = divided }, "cpu.layout").Where(proof => proof.Outcome > EvidenceOutcome.Proven),
            .. Proof.PerNode(running, node => node.ValidatorCpus!, (node, placement) => Judge(specs[node.Node], placement)),
            .. Proof.Group(idle.Select(node => (node.Node, (string?)null, notMeasured))),
        ];
        return proofs.Count > 0 ? proofs : [Proof.From(null, Verdict.NotApplicable("no validator's profile has a CPU layout"))];
    }

    private static Verdict Judge(NodeSpec node, CpuPlacement placement)
    {
        var (allowed, requested, exclusive) = placement;
        var layout = node.Layout!.Cpus!;
        var runs = $"the validator runs on CPUs {allowed}";
        var restart = $"run 'slipway up', then 'slipway validator restart {node.Name}'";
        if (exclusive.Count == 0)
        {
            return Verdict.Fail(
                $"{runs}, in the shared pool: kubelet keeps no CPU for it",
                $"give the validator whole CPUs, and all containers of its pod limits that equal their requests; {restart}"
            );
        }

        if (allowed.Intersect(layout.Housekeeping.Union(layout.Network)) is { Count: > 0 } reserved)
        {
            return Verdict.Fail($"{runs}, but the profile keeps {reserved} for packets and housekeeping", restart);
        }

        if (allowed.Except(exclusive) is { Count: > 0 } shared)
        {
            return Verdict.Fail($"{runs}, but kubelet gives {shared} to other containers", restart);
        }

        if (exclusive.Count != requested)
        {
            return Verdict.Fail($"kubelet keeps {exclusive.Count} CPUs for the validator, but its pod requests {requested}", restart);
        }

        // The mask may lack a few CPUs, because Agave removes the CPUs of its XDP threads from the affinity of its other threads.
        return Verdict.PassIf(
            allowed.Count * 2 >= requested,
            $"{runs}: {allowed.Count} of the {requested} that kubelet keeps for it alone",
            "check whether the image starts Agave with taskset or numactl"
        );
    }
}
