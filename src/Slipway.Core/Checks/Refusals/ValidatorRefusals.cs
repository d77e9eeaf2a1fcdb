using Slipway.Core.Validators;

namespace Slipway.Core.Refusals;

/// <summary>Changes of <c>validators</c> that would stop a staked identity, or run a second validator on a node.</summary>
internal static class ValidatorRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        [
            .. ValidatorPlanner.Sets(desired, observed).Select(set => Check(set, observed.Cluster)).OfType<ChangeRefusal>(),
            .. from one in ValidatorPlanner.Pairs(desired, observed)
            where one.Validator.VoteAccount is not null
            from set in observed.Cluster.Validators
            where set.VoteAccount == one.Validator.VoteAccount
            where one.Pair.Members.All(member => member.Set.Id != set.Id)
            where !set.IsScaledToZero || set.IsStoppedOnPurpose
            select new ChangeRefusal(
                [set.Node],
                $"{set.Id} has the vote account of {one.Validator.Name}, and could start with its identity at any time",
                "one validator for a vote account",
                $"{set.Id}",
                $"name that node under the nodes of {one.Validator.Name}, which takes it over, or delete that StatefulSet"
            ),
            .. from one in ValidatorPlanner.Pairs(desired, observed)
            from member in one.Pair.Members
            where !one.Validator.Nodes.Contains(member.Node) && !Handover.IsHeldWithout(member, one.Pair)
            select new ChangeRefusal(
                [member.Node],
                $"it may be the holder of {one.Validator.Name}, and the spec does not name it for that validator",
                $"{member.Node} under the nodes of {one.Validator.Name}, or another holder",
                string.Join(", ", one.Validator.Nodes),
                $"name it there again until 'slipway validator switch {one.Validator.Name}' has moved the identity"
            ),
            .. from one in ValidatorPlanner.Pairs(desired, observed)
            where one.Validator.HasRpcService && desired.FormerValidators is null
            where one.Pair.Service is { } service && !RpcService.IsOwn(service)
            let id = RpcService.IdOf(one.Validator)
            select new ChangeRefusal(
                [],
                $"rpcService would overwrite {id}, which Slipway did not create",
                "no Service of that name",
                $"{id}",
                $"remove rpcService to keep yours, or first run: kubectl delete service -n {id.Namespace} {id.Name}"
            ),
            .. FindSecondHolders([.. ValidatorPlanner.Sets(desired, observed)], observed.Cluster),
            // These are about the spec's pods, which neither a rollback nor a run for some nodes brings.
            .. from one in observed.Cluster.StartObstacles
            where desired is { FormerValidators: null, Scope: null }
            select new ChangeRefusal(
                [one.Node],
                $"its validator could not start again: {one.Obstacle.Cause}",
                "a pod that can start",
                one.Obstacle.Cause,
                one.Obstacle.Step
            ),
        ];

    public static IEnumerable<PlanWarning> Warnings(DesiredState desired, ObservedState observed)
    {
        foreach (var (validator, pair) in ValidatorPlanner.Pairs(desired, observed))
        {
            foreach (var stopped in pair.Members.Where(member => member.IsStopped && validator.Nodes.Contains(member.Node)))
            {
                yield return new(
                    $"{validator.Name} stays stopped on {stopped.Node} until you {StopMarks.StartHint(stopped.Node)}"
                        + (pair.Voter is { } voter ? $"; until then its holder {voter.Node} restarts only with --skip-catch-up" : "")
                );
            }

            if (IdentitySecrets.IsMissing(desired, pair))
            {
                yield return new(IdentitySecrets.DescribeMissing(desired.Spec, validator));
            }
            else if (RecordFault.Find(pair) is { NeedsPerson: true } fault)
            {
                yield return new($"{fault.Advice}") { Validator = validator.Name, Advice = fault.Advice };
            }
            else if (pair.MissingIdentity is { } missing)
            {
                yield return new($"{validator.Name} has no identity: {missing}") { Validator = validator.Name, Advice = missing };
            }
            else if (
                pair is { HasHadHolder: true, Voter: null, Recorded: null }
                && pair.Members.FirstOrDefault(member => member is { Problem: not null, IsStopped: false }) is { } unseen
            )
            {
                var votes = pair.Members.Any(one =>
                    one is { IsLevel: true, Votes: { } seen } && seen.SlotsSinceVote <= CatchUp.MaxSlotsBehind
                );
                var state = votes ? $"{validator.Name} votes, but" : $"the holder of {validator.Name} is unknown, because";
                yield return new($"{state} its pod on {unseen.Node} cannot be asked: {unseen.Problem}. 'slipway status' has the next step")
                {
                    Validator = validator.Name,
                };
            }
        }

        // A validator that was only renamed is taken over by its new name.
        var members = (observed.Cluster.Pairs ?? []).SelectMany(pair => pair.Members).Select(member => member.Set.Id).ToHashSet();
        var names = observed.Cluster.Validators.Where(set => !members.Contains(set.Id)).Select(set => set.Pair).OfType<string>();
        foreach (var name in names.Except(desired.Spec.Validators.Select(validator => validator.Name)))
        {
            yield return new(
                $"the validator {name} is not in the spec, and keeps running. To manage it, add it under 'validators'. "
                    + $"Only to stop it for good, run 'slipway validator remove {name}'"
            );
        }
    }

    private static IEnumerable<ChangeRefusal> FindSecondHolders(IReadOnlyList<WantedSet> sets, ClusterObservation cluster) =>
        from set in sets
        let obstacle = SecondHolders.Find(set.Wanted, sets.Select(other => other.Wanted).Concat(cluster.Validators))
        where obstacle is not null
        select new ChangeRefusal(
            [set.Node.Name],
            $"its validator {obstacle.Cause}",
            "one holder of a staked identity",
            $"secret: {set.Validator.Secret}",
            obstacle.Step
        );

    private static ChangeRefusal? Check(WantedSet set, ClusterObservation cluster)
    {
        if (set.Live is not { Set: var live })
        {
            return null;
        }

        var validator = set.Validator;
        var pair = live.Pair;
        var retire = pair is null
            ? $"kubectl delete statefulset -n {live.Id.Namespace} {live.Id.Name}"
            : $"slipway validator remove {pair}";
        var other = cluster.Validators.WantedOn(set.Node).Append(live).FirstOrDefault(one => one.Id != set.Wanted.Id);
        if (other is not null)
        {
            return Refuse(
                $"it has the validator {other.Id}, which cannot become {set.Wanted.Id}",
                $"namespace: {other.Id.Namespace}",
                validator.Namespace,
                "name that namespace in the spec, or first retire that validator"
            );
        }

        if (
            (live.Template.Genesis, set.Wanted.Template.Genesis) is ({ } genesis, { } wanted)
            && genesis != wanted
            && live.StopMark != StopMarks.Emptied
        )
        {
            return Refuse(
                "its ledger is of another Solana cluster, and the client would not start with it",
                $"the genesis hash {genesis}, or empty data disks",
                wanted,
                $"keep the cluster, or run 'slipway validator stop {validator.Name}', 'slipway validator empty {validator.Name}', "
                    + $"'slipway up' and 'slipway validator start {validator.Name}'"
            );
        }

        // A manifest may name its vote account by a file.
        if (
            live.VoteAccount is { } account
            && account != validator.VoteAccount
            && (ValidatorAnswers.IsKey(account) || validator.VoteAccount is null)
        )
        {
            return Refuse(
                $"its validator votes with {account}, and would stop that",
                $"voteAccount: {account}",
                validator.VoteAccount ?? "none",
                $"correct the spec, or take the validator out of it and first run: {retire}"
            );
        }

        var ledger = live.Template.Ledger;
        var next = set.Wanted.Template.Ledger;

        // The record of a stopped holder cannot be read, so only the term tells of it.
        var mayHaveHolder = (set.Pair.Voter ?? set.Pair.Recorded) is not null || (set.Live.IsStopped && set.Pair.HasHadHolder);
        if (validator.VoteAccount is not null && ledger != next && mayHaveHolder)
        {
            return Refuse(
                "another ledger folder has neither the vote history nor the record of the holder",
                $"--ledger={ledger}",
                $"{next}",
                $"keep the folder, or take the validator out of the spec and first run: {retire}"
            );
        }

        // A pod that is taken over is not restarted, so nothing else looks at its successor.
        var mounted = live.Secrets.FirstOrDefault()?.Name;
        return
            ValidatorPlanner.IsTakenOver(set)
            && !set.Pair.HasSecret
            && set.Live.Pod?.Phase == PodPhase.Running
            && mounted != validator.Secret
            ? Refuse(
                $"its validator could not start again: there is no Secret {validator.Secret}",
                $"secret: {mounted}",
                validator.Secret,
                "name the Secret that it has now in the spec, or create the new one first"
            )
            : null;

        ChangeRefusal Refuse(string message, string expected, string found, string hint) =>
            new([set.Node.Name], message, expected, found, hint);
    }
}
