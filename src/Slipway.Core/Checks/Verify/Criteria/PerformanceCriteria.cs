using System.Globalization;
using Slipway.Core.Benchmarks;
using Slipway.Core.Cilium;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Probes.Reports;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Criteria for network performance: tuning is enabled, and the measured speed.</summary>
internal static class PerformanceCriteria
{
    /// <summary>Id of the criterion with the measured figures.</summary>
    public const string Targets = "performance.measured";

    private const string Fix = "run 'slipway up'; agents use new values after a restart";

    public static IReadOnlyList<Criterion> All { get; } =
    [
        new(
            "performance.socket-lb",
            "Services are resolved when a socket connects, not for each packet",
            CiliumCriteria.UnlessKubeProxyStays(JudgeSockets)
        )
        {
            ReadsSettings = true,
        },
        new("performance.dsr", "Replies go straight back to the client (DSR)", CiliumCriteria.UnlessKubeProxyStays(JudgeReplies)),
        new("performance.bandwidth-manager", "The bandwidth manager paces all NICs (fq)", JudgeQueues)
        {
            // Fail only if the bandwidth manager is off. Otherwise a queue merely lacks fq, which Cilium sets on new queues later.
            AfterRun = answers =>
                answers.Nodes.Any(node => node.Status.Value is { BandwidthDevices.Count: 0 }) ? FailureImpact.Binds : FailureImpact.Warns,
        },
        new("performance.mtu", "All NICs have the spec's MTU", answers => DoctorProofs.Find(answers, "link.mtu")),
        new("performance.queues", "Several CPUs take packets from the NIC", JudgeReceivers),
        new("performance.cpu-affinity", "Validators run on CPUs of their own, apart from those for packets", CpuAffinityJudge.Judge),
        new(Targets, "50,000 packets/s, services below 1 ms, 20 Gbit/s, eBPF below 10 % CPU", JudgeMeasured),
    ];

    private static IEnumerable<Proof> JudgeSockets(ClusterAnswers answers) =>
        answers.PerNode(
            node => node.Status,
            status => Verdict.PassIf(status.SocketLoadBalancing, $"socketLB: {(status.SocketLoadBalancing ? "enabled" : "disabled")}", Fix)
        );

    /// <summary>
    /// Checks the receive queues. One queue is enough for a node without a validator, although 'slipway doctor' still warns about it.
    /// </summary>
    private static IEnumerable<Proof> JudgeReceivers(ClusterAnswers answers)
    {
        const string Check = "link.queues";
        var validators = ValidatorNodes.Find(answers.Desired.Spec).Select(node => node.Name).ToHashSet();
        var exempt = answers.Nodes.ToLookup(node => !validators.Contains(node.Node) && OnlyWarns(node));
        var enough = Verdict.NotApplicable("one queue, which is enough without a validator");
        return
        [
            .. DoctorProofs.Find(answers with { Nodes = [.. exempt[false]] }, Check),
            .. Proof.Group(exempt[true].Select(node => (node.Node, (string?)null, enough))),
        ];

        static bool OnlyWarns(NodeAnswers node) =>
            node
                .Checks.Where(line => line.Check == Check)
                .Select(line => line.Outcome)
                .Except([CheckOutcome.Pass])
                .SequenceEqual([CheckOutcome.Warn]);
    }

    private static IEnumerable<Proof> JudgeReplies(ClusterAnswers answers)
    {
        var routing = PodRouting.For(answers.Desired.Spec, answers.Desired.CiliumValues);
        var modes = answers.PerNode(node => node.Status, status => JudgeMode(status.NodePortMode)).Select(Proof.MarkConfigured);
        return answers.Probes?.NodePort is { } probe ? modes.Append(CheckNodePort(probe)) : modes;

        Verdict JudgeMode(string? mode)
        {
            if (!routing.LoadBalancerMode.Equals(mode, StringComparison.OrdinalIgnoreCase))
            {
                return Verdict.Fail($"nodePort mode: {mode ?? "disabled"}", Fix);
            }

            if (routing.UsesDsr)
            {
                return Verdict.Pass($"nodePort mode: {mode}");
            }

            var reason = routing.IsTunnel ? "the tunnel needs" : "cilium.values ask";
            return Verdict.NotApplicable($"nodePort mode: {mode}, as {reason}");
        }
    }

    private static Proof CheckNodePort(NodePortProbe probe) =>
        Proof.From(probe.Answer, answer =>
            Verdict.PassIf(
                answer.Outcome == ProbeOutcome.Answered,
                $"a SYN from {probe.Sender} to a NodePort on {probe.Entry}, with the backend on {probe.Backend}: "
                    + ConnectivityCriteria.Describe(answer),
                "the network must pass NodePorts, IP options, and replies that carry another node's source address; "
                    + "if it cannot, set 'loadBalancer: {mode: snat}' in cilium.values and run 'slipway up'"
            )
        );

    /// <summary>Evaluates the stored benchmark. 'verify' does not run one, because it saturates the network.</summary>
    private static IEnumerable<Proof> JudgeMeasured(ClusterAnswers answers)
    {
        if (answers.Bench is not { } bench)
        {
            return [Proof.From(null, Verdict.Skipped("not measured yet: 'slipway bench network' does, with full load for some seconds"))];
        }

        var command = $"slipway bench network --from {bench.From} --to {bench.To}, {bench.Time:yyyy-MM-dd}";
        if (BenchRelevance.FindFlaw(answers.Desired.Spec, bench, answers.BenchNetwork, answers.Time) is { } flaw)
        {
            const string Again = "Run 'slipway bench network' between a validator's node and another";
            return [Proof.From(command, Verdict.Skipped($"not measured: the last result does not count, because {flaw}. {Again}"))];
        }

        return bench
            .Figures.Where(figure => (figure.AtLeast ?? figure.AtMost) is not null)
            .Select(figure => Proof.From(command, Judge(figure)));
    }

    private static Verdict Judge(BenchFigure figure)
    {
        var value = string.Create(CultureInfo.InvariantCulture, $"{figure.Title}: {figure.Value:#,0.##} {figure.Unit}");
        return figure.Met is { } met
            ? Verdict.PassIf(met, value, "'slipway bench network' shows how the value came about")
            : Verdict.Unknown($"{figure.Title}: {figure.Unknown ?? "not measured"}");
    }

    private static IEnumerable<Proof> JudgeQueues(ClusterAnswers answers)
    {
        if (!new ValueReader(answers.Desired.CiliumValues).Flag("bandwidthManager/enabled"))
        {
            return [Proof.From(null, Verdict.NotApplicable("bandwidthManager.enabled is false in cilium.values"))];
        }

        return Proof.PerNode(answers.Nodes, node => node.Queues, CheckQueueDisciplines);
    }

    /// <summary>Checks the qdiscs in the kernel, because the agent's status only repeats its settings.</summary>
    private static Verdict CheckQueueDisciplines(NodeAnswers node, IReadOnlyList<QueueDiscipline> queues)
    {
        if (node.Status.Value is not { } status)
        {
            return Verdict.Unknown(node.Status.Problem ?? "no response");
        }

        if (status.BandwidthDevices.Count == 0)
        {
            return Verdict.Fail("the agent switched its bandwidth manager off", "search its log for 'bandwidth manager' to see why");
        }

        var kinds = status
            .BandwidthDevices.SelectMany(FindSenders)
            .Distinct()
            .Select(device => (Device: device, Kinds: ListKinds(device)))
            .ToList();
        return Verdict.PassIf(
            kinds.TrueForAll(pair => pair.Kinds is ["fq"]),
            string.Join("; ", kinds.Select(pair => $"{pair.Device}: {string.Join(", ", pair.Kinds.DefaultIfEmpty("no queue"))}")),
            "restart the agent on this node; if it stays, its kernel may lack the fq scheduler"
        );

        List<string> ListKinds(string device) =>
            [
                .. queues
                    .Where(queue => queue.Device == device && queue is { IsParent: false, IsIngress: false })
                    .Select(queue => queue.Kind)
                    .Distinct(),
            ];

        // From Cilium 1.20 on, fq is set on a bond's members instead of the bond (cilium/cilium#45370).
        IEnumerable<string> FindSenders(string device) =>
            ListKinds(device) is not ["fq"] && node.Links.FirstOrDefault(link => link.Name == device) is { Kind: "bond" } bond
                ? node.Links.Where(bond.RestsOn).Select(member => member.Name).DefaultIfEmpty(device)
                : [device];
    }
}
