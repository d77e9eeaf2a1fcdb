using Slipway.Core.Validators;

namespace Slipway.Core.Refusals;

/// <summary>Refuses changes to <c>validators</c> that would stop a staked identity, or run a second validator on a node.</summary>
internal static class ValidatorRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        [
            .. ValidatorPlanner.Sets(desired, observed).Select(set => Check(set, observed.Cluster)).OfType<ChangeRefusal>(),
            .. FindSharedVoteAccounts(desired, observed),
            .. FindDroppedHolders(desired, observed),
            .. FindForeignServices(desired, observed),
            .. FindSecondHolders([.. ValidatorPlanner.Sets(desired, observed)], observed.Cluster),
            .. FindStartObstacles(desired, observed),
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

        // Do not warn about a validator that was only renamed; the entry with the new name adopts it.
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

    private static IEnumerable<ChangeRefusal> FindSharedVoteAccounts(DesiredState desired, ObservedState observed) =>
        from one in ValidatorPlanner.Pairs(desired, observed)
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
            $"add that node to the nodes of {one.Validator.Name}, which then adopts the StatefulSet, or delete the StatefulSet"
        );

    private static IEnumerable<ChangeRefusal> FindDroppedHolders(DesiredState desired, ObservedState observed) =>
        from one in ValidatorPlanner.Pairs(desired, observed)
        from member in one.Pair.Members
        where !one.Validator.Nodes.Contains(member.Node) && !Handover.IsHeldWithout(member, one.Pair)
        select new ChangeRefusal(
            [member.Node],
            $"it may be the holder of {one.Validator.Name}, and the spec does not name it for that validator",
            $"{member.Node} under the nodes of {one.Validator.Name}, or another holder",
            string.Join(", ", one.Validator.Nodes),
            $"name it there again until 'slipway validator switch {one.Validator.Name}' has moved the identity"
        );

    private static IEnumerable<ChangeRefusal> FindForeignServices(DesiredState desired, ObservedState observed) =>
        from one in ValidatorPlanner.Pairs(desired, observed)
        where one.Validator.HasRpcService && desired.FormerValidators is null
        where one.Pair.Service is { } service && !RpcService.IsOwn(service)
        let id = RpcService.IdOf(one.Validator)
        select new ChangeRefusal(
            [],
            $"rpcService would overwrite {id}, which Slipway did not create",
            "no Service of that name",
            $"{id}",
            $"remove rpcService to keep yours, or first run: kubectl delete service -n {id.Namespace} {id.Name}"
        );

    /// <summary>
    /// Refuses pods that could not start. Skipped for rollbacks and runs for selected nodes, which do not deploy the spec's pods.
    /// </summary>
    private static IEnumerable<ChangeRefusal> FindStartObstacles(DesiredState desired, ObservedState observed) =>
        from one in observed.Cluster.StartObstacles
        where desired is { FormerValidators: null, Scope: null }
        select new ChangeRefusal(
            [one.Node],
            $"its validator could not start again: {one.Obstacle.Cause}",
            "a pod that can start",
            one.Obstacle.Cause,
            one.Obstacle.Step
        );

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

    private static ChangeRefusal? Check(WantedSet set, ClusterObservation cluster) =>
        set.Live is { } live ? new UpdateRules(set, live).FindRefusal(cluster) : null;

    /// <summary>The reasons why a deployed StatefulSet must not be updated to the wanted one.</summary>
    private sealed class UpdateRules(WantedSet set, PairMember member)
    {
        private ValidatorSpec Validator => set.Validator;

        private StatefulSetView Deployed => member.Set;

        private StatefulSetView Wanted => set.Wanted;

        private string RetireCommand =>
            Deployed.Pair is { } pair
                ? $"slipway validator remove {pair}"
                : $"kubectl delete statefulset -n {Deployed.Id.Namespace} {Deployed.Id.Name}";

        public ChangeRefusal? FindRefusal(ClusterObservation cluster) =>
            NodeHasOtherValidator(cluster) ?? GenesisChanges() ?? VoteAccountChanges() ?? HolderLosesLedger() ?? TakeoverLacksSecret();

        private ChangeRefusal? NodeHasOtherValidator(ClusterObservation cluster)
        {
            var other = cluster.Validators.WantedOn(set.Node).Append(Deployed).FirstOrDefault(one => one.Id != Wanted.Id);
            if (other is null)
            {
                return null;
            }

            return Refuse(
                $"it has the validator {other.Id}, which cannot become {Wanted.Id}",
                $"namespace: {other.Id.Namespace}",
                Validator.Namespace,
                "name that namespace in the spec, or first retire that validator"
            );
        }

        private ChangeRefusal? GenesisChanges()
        {
            var genesis = Deployed.Template.Genesis;
            var wanted = Wanted.Template.Genesis;
            if (genesis is null || wanted is null || genesis == wanted || Deployed.StopMark == StopMarks.Emptied)
            {
                return null;
            }

            return Refuse(
                "its ledger is of another Solana cluster, and the client would not start with it",
                $"the genesis hash {genesis}, or empty data disks",
                wanted,
                $"keep the cluster, or run 'slipway validator stop {Validator.Name}', 'slipway validator empty {Validator.Name}', "
                    + $"'slipway up' and 'slipway validator start {Validator.Name}'"
            );
        }

        private ChangeRefusal? VoteAccountChanges()
        {
            if (Deployed.VoteAccount is not { } account || account == Validator.VoteAccount)
            {
                return null;
            }

            // A manifest may give its vote account as a file path, which cannot be compared with a key.
            if (!ValidatorAnswers.IsKey(account) && Validator.VoteAccount is not null)
            {
                return null;
            }

            return Refuse(
                $"its validator votes with {account}, and would stop that",
                $"voteAccount: {account}",
                Validator.VoteAccount ?? "none",
                $"correct the spec, or remove the validator from it and first run: {RetireCommand}"
            );
        }

        private ChangeRefusal? HolderLosesLedger()
        {
            var ledger = Deployed.Template.Ledger;
            var next = Wanted.Template.Ledger;
            var hasHolder = set.Pair.Voter is not null || set.Pair.Recorded is not null;

            // The holder record says whether a node holds the staked identity, but it cannot be read on a stopped validator. In that case,
            // check whether any node has ever held the identity.
            var mayHaveHolder = hasHolder || (member.IsStopped && set.Pair.HasHadHolder);
            if (Validator.VoteAccount is null || ledger == next || !mayHaveHolder)
            {
                return null;
            }

            return Refuse(
                "a different ledger directory has neither the vote history nor the holder record",
                $"--ledger={ledger}",
                $"{next}",
                $"keep the directory, or remove the validator from the spec and first run: {RetireCommand}"
            );
        }

        /// <summary>
        /// Refuses to adopt a running pod if its Secret is missing. An adopted pod is not restarted, so no other check verifies that its
        /// replacement could start.
        /// </summary>
        private ChangeRefusal? TakeoverLacksSecret()
        {
            var mounted = Deployed.Secrets.FirstOrDefault()?.Name;
            var takesOverRunningPod = ValidatorPlanner.IsTakenOver(set) && member.Pod?.Phase == PodPhase.Running;
            if (!takesOverRunningPod || set.Pair.HasSecret || mounted == Validator.Secret)
            {
                return null;
            }

            return Refuse(
                $"its validator could not start again: there is no Secret {Validator.Secret}",
                $"secret: {mounted}",
                Validator.Secret,
                "name the Secret that it has now in the spec, or create the new one first"
            );
        }

        private ChangeRefusal Refuse(string message, string expected, string found, string hint) =>
            new([set.Node.Name], message, expected, found, hint);
    }
}
