using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Checks;
using Slipway.Core.Filter;
using Slipway.Core.Layouts;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Criteria that the XDP filter is attached, sees traffic, prioritizes staked senders and enforces rate limits.</summary>
internal static class FilterCriteria
{
    public const string Protection = "xdp.protection";

    private const string Status = "'slipway xdp status' shows all details";

    /// <summary>
    /// The number of packets that the NICs must receive before an unchanged filter counter is a failure. Driver counters lag slightly, so
    /// fewer packets do not prove that traffic bypasses the filter.
    /// </summary>
    private const int MinReceivedPackets = 1000;

    public static IReadOnlyList<Criterion> All { get; } =
    [
        new("xdp.attached", "The XDP filter is attached to all NICs of validator nodes", answers => JudgeInstalled(answers, JudgeAttached)),
        new("xdp.counters", "Its packet counters move", answers =>
            Judge(answers, (node, samples) => JudgeCounters(answers.Desired.Spec, node, samples))
        ),
        new(Protection, "The filter drops floods", JudgeProtection),
        new("xdp.priorities", "Validators with stake have priority", JudgePriorities),
        new("xdp.limits", "Packets over a sender's rate limit are dropped", JudgeLimits),
    ];

    private static IEnumerable<Proof> Judge(ClusterAnswers answers, Func<NodeSpec, IReadOnlyList<FilterStatus>, Verdict> judge)
    {
        var spec = answers.Desired.Spec;
        var guarded = answers
            .Desired.ActiveNodes.Where(node => AgentConfigJson.IsWanted(spec, node))
            .ToDictionary(node => node.Name, StringComparer.Ordinal);
        if (guarded.Count == 0)
        {
            var reason =
                "the spec asks for no filter: set xdp.mode to guard, and give a worker "
                + $"'profile: {ValidatorNodes.SuggestProfile(spec)}'";
            return [Proof.From(null, Verdict.NotApplicable(reason))];
        }

        return Proof.PerNode(answers.Nodes.Where(node => guarded.ContainsKey(node.Node)), node => node.Filter, EvaluateNode);

        Verdict EvaluateNode(NodeAnswers node, IReadOnlyList<FilterStatus> samples)
        {
            // The status file of a stopped agent proves nothing.
            if (samples.Count < 2 || samples[^1].WrittenAt <= samples[0].WrittenAt)
            {
                return Verdict.Unknown("the filter's agent wrote no new status meanwhile: it may have ended", fix: Status);
            }

            return judge(guarded[node.Node], samples);
        }
    }

    /// <summary>Evaluates a criterion that fails on a node whose image lacks the filter.</summary>
    private static IEnumerable<Proof> JudgeInstalled(ClusterAnswers answers, Func<NodeSpec, IReadOnlyList<FilterStatus>, Verdict> judge)
    {
        var missing = answers.Nodes.Where(node => FindMissingExtension(node) is not null).ToList();
        var failures = missing.Select(node =>
            (node.Node, (string?)"talosctl get extensions", Verdict.Fail($"{FilterProtection.Missing}", FindMissingExtension(node)!.Fix!))
        );
        return [.. Proof.Group(failures), .. Judge(answers with { Nodes = [.. answers.Nodes.Except(missing)] }, judge)];

        static CheckLine? FindMissingExtension(NodeAnswers node) =>
            node.Checks.FirstOrDefault(line => line is { Check: FilterChecks.Id, Subject: null, Outcome: CheckOutcome.Fail });
    }

    /// <summary>
    /// Checks that the filter drops floods. A stopped or disabled agent yields no samples, so its state comes from the node's observation.
    /// </summary>
    private static IEnumerable<Proof> JudgeProtection(ClusterAnswers answers)
    {
        var spec = answers.Desired.Spec;
        var off = answers.Nodes.Where(node => node.Protection is { State: FilterState.Off }).ToList();
        if (spec.Xdp.Mode == FilterMode.Off && off.Count > 0)
        {
            return Describe(answers.Nodes.Where(node => node.Protection is { State: FilterState.Off or FilterState.Missing }));
        }

        var others = answers with { Nodes = [.. answers.Nodes.Except(off)] };
        return [.. Describe(off), .. JudgeInstalled(others, (node, samples) => JudgeProtection(spec, node, samples[^1]))];

        IEnumerable<Proof> Describe(IEnumerable<NodeAnswers> nodes) =>
            Proof.Group(nodes.Select(node => (node.Node, (string?)"slipway xdp status", JudgeIdle(spec, node.Protection!))));
    }

    private static Verdict JudgeIdle(ClusterSpec spec, FilterProtection protection) =>
        spec.Xdp.Mode.MayDrop()
            ? Verdict.Fail($"{protection}", protection.Fix!)
            : Verdict.NotApplicable($"{protection}") with
            {
                Step = protection.Step,
            };

    /// <summary>
    /// Checks that one node's filter protects it. An older agent that is in the right mode but still needs a stake table does not fail,
    /// because it matches the spec.
    /// </summary>
    private static Verdict JudgeProtection(ClusterSpec spec, NodeSpec node, FilterStatus status)
    {
        var protection = status.DecideProtection().WithStep(spec, node);
        if (protection.DropsFloods)
        {
            return Verdict.Pass($"{protection}");
        }

        return LacksMode(spec, status)
            ? Verdict.Fail($"xdp.mode is {spec.Xdp.Mode.ToString().ToLowerInvariant()}, but the filter is {protection}", protection.Fix!)
            : Verdict.NotApplicable($"{protection}") with
            {
                Step = protection.Step,
            };
    }

    /// <summary>True if the spec asks for a mode that drops packets, and the agent runs in a mode that does not.</summary>
    private static bool LacksMode(ClusterSpec spec, FilterStatus status) => spec.Xdp.Mode.MayDrop() && !status.Mode.MayDrop();

    private static Verdict JudgeAttached(NodeSpec node, IReadOnlyList<FilterStatus> samples)
    {
        var links = samples[^1].Guarded;
        if (links.Count == 0)
        {
            return Verdict.Fail("attached to no interface", Status);
        }

        var unfiltered = samples[^1].FindUnguarded(node);
        if (unfiltered.Count > 0)
        {
            return Verdict.Fail($"not attached to {string.Join(", ", unfiltered)}", Status);
        }

        var wrongMode = links.Where(link => !link.IsAsWanted).ToList();
        if (wrongMode.Count > 0)
        {
            return Verdict.Fail(
                string.Join("; ", wrongMode.Select(link => $"{link.Name}: {link.Attach} ({link.Why})")),
                "free the XDP hook: set cilium.acceleration to disabled, or stop the program that holds it. In the node's profile, "
                    + "'xdpSlot: follow' shares the hook with a validator, and 'xdpSlot: tcx' accepts tc"
            );
        }

        return Verdict.Pass(string.Join(", ", links.Select(link => $"{link.Name}: {link.Attach}")));
    }

    private static Verdict JudgeCounters(ClusterSpec spec, NodeSpec node, IReadOnlyList<FilterStatus> samples)
    {
        if (UnparsedPacketDetector.Find(samples[0], samples[^1]) is { } blind)
        {
            return Verdict.Fail(blind, UnparsedPacketDetector.SuggestFix(FilterProtection.SuggestUpgrade(spec, node)));
        }

        var before = Sum(samples[0], _ => true);
        var after = Sum(samples[^1], _ => true);
        if (after > before)
        {
            return Verdict.Counted(after - before, "packets more between two samples");
        }

        return after == before && Received(samples[^1]) - Received(samples[0]) >= MinReceivedPackets
            ? Verdict.Fail("the NICs received packets between two samples, and the filter counted none", Status)
            : Verdict.Unknown("no packet came between two samples", fix: "repeat it while the validator runs");

        static double Received(FilterStatus status) => status.Guarded.Sum(link => (double)link.RxPackets);
    }

    /// <summary>
    /// Checks that staked senders have priority. The agent's status can only disprove this; proving it takes a load test.
    /// </summary>
    private static IEnumerable<Proof> JudgePriorities(ClusterAnswers answers)
    {
        var tried = answers.Nodes.ToLookup(node => node.Trial is not null && HasStakedSenders(node));
        return
        [
            .. Proof.PerNode(tried[true], node => node.Trial!, PriorityTrial.Judge),
            .. Judge(answers with { Nodes = [.. tried[false]] }, (node, samples) => CheckStatus(node, samples[^1])),
        ];

        Verdict CheckStatus(NodeSpec node, FilterStatus status)
        {
            var isAbsent = answers.Nodes.Any(seen => seen.Node == node.Name && seen.IsValidatorAbsent);
            if (answers.Desired.Spec.Xdp.Stake is null && status.Stake is null)
            {
                return Verdict.NotApplicable($"no stakes are known: {status.Summarize().StakeProblem}");
            }

            var hasFailingSource = status.Stake?.AgeSeconds is null && answers.Desired.Spec.Xdp.Stake is { Rpc: not { IsLoopback: true } };
            if (isAbsent && !hasFailingSource)
            {
                return Verdict.Skipped("not measured: no validator runs on this node yet");
            }

            return FindFault(status) ?? NotTried(node);
        }

        Verdict NotTried(NodeSpec node) =>
            Verdict.Skipped(
                GuardTrial.FindObstacle(answers.Desired) is { } obstacle
                    ? $"not measured, and --provoke-guard cannot measure it here: {obstacle}"
                    : $"not measured: 'slipway verify --provoke-guard {node.Name}' compares staked and unstaked senders under load"
            );
    }

    /// <summary>True if the node runs a validator, so that staked senders send to it, and its filter gives them priority.</summary>
    private static bool HasStakedSenders(NodeAnswers node) =>
        node is { IsValidatorAbsent: false, Filter.Value: [.., var last] }
        && last.DecideProtection().State == FilterState.ProtectingWithPriority;

    /// <summary>Returns why the filter cannot prioritize staked senders, or null if its status shows no obstacle.</summary>
    private static Verdict? FindFault(FilterStatus status) =>
        status.Summarize() switch
        {
            { HasStakeSource: false } => Verdict.Unknown("the agent does not report it", fix: Status),
            { IsInStakeTable: false, StakeProblem: { } problem } => Verdict.Fail(
                problem,
                $"start the validator, or add the node to the stake list; {Status}"
            ),
            { Mode: FilterMode.Guard, StakeProblem: { } stale } => Verdict.Fail($"the stake table is stale: {stale}", Status),
            { MayDrop: false } => Verdict.NotApplicable("stakes are known, but the filter observes: it lets all senders pass"),
            { StakeProblem: { } stale } => Verdict.Skipped($"not measured: the stake table is stale: {stale}"),
            _ => null,
        };

    private static IEnumerable<Proof> JudgeLimits(ClusterAnswers answers)
    {
        var tried = answers.Nodes.Where(node => node.Trial is not null).ToList();
        var withStakedSenders = tried.Where(node => node.Trial!.Value is not null && HasStakedSenders(node));
        var hasOwnLimits = answers.Desired.Spec.Xdp.Limits is not null;
        return
        [
            .. Proof.PerNode(tried, node => node.Trial!, trial => trial.JudgeStranger(hasOwnLimits)),
            .. Proof.PerNode(withStakedSenders, node => node.Trial!, trial => trial.JudgeStakeholders()),
            .. Judge(answers with { Nodes = [.. answers.Nodes.Where(node => node.Trial is null)] }, (node, samples) =>
                JudgeDrops(answers.Desired.Spec, node, samples[^1])
            ),
        ];
    }

    private static Verdict JudgeDrops(ClusterSpec spec, NodeSpec node, FilterStatus last)
    {
        // Count only rate limit drops. Malformed packets and banned sources are dropped regardless of rate limits.
        var dropped = Sum(last, counter => counter is { Verdict: "Drop", Reason: "SourceLimit" or "ClassLimit" });
        var quarantined = Sum(last, counter => counter.Verdict == "Quarantine");
        return last.Mode switch
        {
            // Scripts rely on this criterion failing here. The cause and fix are reported only once, under xdp.protection.
            _ when LacksMode(spec, last) => Verdict.Fail("no rate limit is in force", $"fix {Protection} first"),
            _ when !last.DecideProtection().DropsFloods => Verdict.NotApplicable($"no rate limit is in force; {Protection} says why"),
            _ when dropped > 0 => Verdict.Counted(dropped, "packets dropped over a rate limit"),
            _ when quarantined > 0 => Verdict.Counted(quarantined, "packets over a rate limit sent to the quarantine CPU"),
            // The text names no node, so that the nodes of a healthy cluster share one proof.
            FilterMode.Guard => Verdict.NotApplicable(
                "the guard drops packets only during a flood, and has not dropped any over a rate limit yet; "
                    + "test it with 'slipway verify --provoke-guard NODE'"
            ),
            _ => Verdict.Skipped($"no source has exceeded a rate limit yet; test it with 'slipway verify --provoke-guard {node.Name}'"),
        };
    }

    private static ulong Sum(FilterStatus status, Func<FilterCounter, bool> which) =>
        (status.Counters ?? []).Where(which).Aggregate(0UL, (sum, counter) => unchecked(sum + counter.Packets));
}
