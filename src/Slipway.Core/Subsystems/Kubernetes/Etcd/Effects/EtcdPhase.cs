namespace Slipway.Core.Etcd.Effects;

/// <summary>Verifies that every control plane is a voting member of one etcd cluster.</summary>
internal sealed class EtcdPhase(NodeFacts nodes, DesiredState desired, IFacts latest, RunOptions options) : Phase
{
    public static EtcdPhase For(RunContext run) => new(NodeFacts.For(run), run.Wanted, run.Facts, run.Options);

    public override Verification Verify()
    {
        var expected = desired.ActiveControlPlanes.Count();
        var among = expected < desired.Spec.ControlPlanes.Count() ? " on the control planes of this run" : "";
        return new Verification(
            [new Condition($"etcd has {expected} voting {(expected == 1 ? "member" : "members")}{among}", null, CheckHealthAsync)],
            options.EtcdTimeout
        );
    }

    private async Task<Verdict> CheckHealthAsync(CancellationToken cancellationToken)
    {
        await nodes.ObserveEtcdAsync(cancellationToken);
        var voting = (latest.Cluster.Etcd ?? []).Where(member => !member.IsLearner).ToList();
        if (FindBlockedJoin() is { } blocked)
        {
            return blocked;
        }

        var missing = desired.ActiveControlPlanes.Where(node => !voting.Exists(member => member.IsOn(node))).ToList();
        if (missing.Count == 0)
        {
            // Members that are not in the spec are reported at the end of the run. They fail this check only if the quorum depends on them,
            // because switching them off would then stop etcd.
            var inSpec = voting.Count(member => desired.Spec.ControlPlanes.Any(member.IsOn));
            return inSpec > voting.Count / 2
                ? Verdict.Met
                : Verdict.Failed(
                    string.Join("; ", Leftovers.Find(desired.Spec, latest.Cluster with { Nodes = null })),
                    cause: FailureReason.Unsafe
                ) with
                {
                    Step = Leftovers.FindMemberStep(desired.Spec, latest.Cluster),
                };
        }

        if (missing.Find(node => latest.Cluster.StaleMembers.Contains(node.Name)) is { } stale)
        {
            var advice = EtcdAdvice.ForStaleMember(stale.Name);
            return Verdict.Failed(advice.Cause, stale.Name, FailureReason.Unsafe) with { Step = advice.Step };
        }

        // Observe the missing nodes again. An unreachable node explains the wait, and a node that is back can be queried next time.
        await nodes.ObserveAsync(missing, ObservationDepth.Full, cancellationToken);
        return ExplainMissingMembers([.. voting.Select(member => member.Hostname).Order(StringComparer.Ordinal)]);
    }

    private Verdict ExplainMissingMembers(List<string> voting)
    {
        if (latest.Cluster.IsEtcdLate)
        {
            var late = desired
                .ActiveControlPlanes.Select(node => latest.Nodes.GetValueOrDefault(node.Name))
                .FirstOrDefault(seen => seen?.Failure?.IsLate == true);
            var reason = late?.Failure!.Message ?? latest.Cluster.Gaps.Etcd ?? "no response in time";
            return Verdict.Waiting($"the members are unknown: {reason}", late?.Name, FailureReason.TimedOut);
        }

        var found = voting.Count == 0 ? ExplainEmptyMemberList() : $"so far {string.Join(", ", voting)}";
        var away = desired.ActiveControlPlanes.FirstOrDefault(node =>
            latest.Nodes.GetValueOrDefault(node.Name) is not { Mode: NodeMode.Configured }
        );
        if (away is null)
        {
            // The suggested next step is shown only after the timeout, because the member list can be briefly unavailable during a healthy
            // join.
            var step = EtcdProblems.Find(desired.Spec, latest.Snapshot()).FirstOrDefault()?.Step;
            return Verdict.Waiting(found) with { Step = step ?? Leftovers.FindMemberStep(desired.Spec, latest.Cluster) };
        }

        var seen = latest.Nodes.GetValueOrDefault(away.Name);
        return Verdict.Waiting(
            $"{found}; {away.Name} is {(seen is null ? "unreachable" : NodeDescription.Describe(seen))}",
            away.Name,
            seen?.Failure?.Reason
        );
    }

    private Verdict? FindBlockedJoin()
    {
        var leftovers = Leftovers.Members(desired.Spec, latest.Cluster).ToList();
        foreach (var node in desired.ActiveControlPlanes)
        {
            if (leftovers.Find(member => member.IsOn(node)) is { } old)
            {
                var cause = $"{node.Name} cannot join etcd, because the previous member {old.Hostname} has its address";
                return Verdict.Failed(cause, node.Name, FailureReason.Unsafe) with { Step = Leftovers.SuggestRemoval(desired.Spec, old) };
            }
        }

        return null;
    }

    private string ExplainEmptyMemberList()
    {
        if (latest.Cluster.IsEtcdSplit)
        {
            return "the control planes disagree about the members";
        }

        if (latest.Local.Bootstrap is not { Confirmed: true } record)
        {
            return "no member yet";
        }

        // Do not suggest data loss: etcd may be healthy behind a network fault, and a restore would lose everything newer than the
        // snapshot.
        if (desired.ActiveControlPlanes.Any(node => latest.Nodes.GetValueOrDefault(node.Name) is null or { Mode: NodeMode.Unreachable }))
        {
            return "the members are unknown, and etcd may still be running: check power and network of the unreachable control planes";
        }

        var place = record.Node is null ? "" : $" on {record.Node}";
        return $"no control plane lists a member, although etcd was bootstrapped{place}";
    }
}
