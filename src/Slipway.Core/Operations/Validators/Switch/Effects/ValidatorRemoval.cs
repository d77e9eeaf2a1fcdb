using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Operating;

/// <summary>'slipway validator remove'.</summary>
internal static class ValidatorRemoval
{
    /// <summary>Retires a validator that the spec does not have any more. No restore of etcd brings its identity back.</summary>
    public static Operation Create(string validatorOrNode) =>
        async (readOnly, cancellationToken) =>
        {
            await KubernetesFacts.For(readOnly).RequireAsync(cancellationToken);
            var all = await readOnly.Kubernetes.ValidatorsAsync(cancellationToken);
            var name = FindName(all, validatorOrNode);
            if (readOnly.Desired.Spec.Validators.Any(validator => validator.Name == name))
            {
                throw new SlipwayException(FailureReason.BadInput, $"{validatorOrNode} runs {name}, which is still in the spec")
                {
                    Hint =
                        $"take {name} out of the spec first. To stop it only on {validatorOrNode}, take that node out of its nodes "
                        + "and run 'slipway up'",
                };
            }

            if (all.Where(set => set.Pair == name).ToList() is not [var first, ..] sets)
            {
                throw new SlipwayException(FailureReason.NotFound, $"no validator {name} runs in this cluster")
                {
                    Hint = DidYouMean.Hint(name, [.. all.Select(set => set.Pair).OfType<string>()])
                        ?? "one that 'slipway validator manifest' made is deleted with kubectl",
                };
            }

            var account = first.VoteAccount;
            var ns = first.Id.Namespace;
            var validator = new ValidatorSpec
            {
                Name = name,
                Image = "",
                Nodes = [],
                Namespace = ns,
                VoteAccount = account,
            };
            var unseen = (await PairAccess.For(readOnly).ObserveAsync(validator, new() { Sets = all }, cancellationToken)).Members.Where(
                member => account is not null && member.Identity is null
            );
            var service = RpcService.IdOf(validator);
            var hasService = RpcService.IsOwn(await readOnly.Kubernetes.GetAsync(service, cancellationToken));
            var action = PlannedAction.For(
                ActionKind.Delete,
                ValidatorObjects.TargetOf(name),
                $"stop it at once on {string.Join(" and ", sets.Select(set => set.Node))}, and delete its StatefulSets"
                    + (hasService ? " and its Service" : "")
            ) with
            {
                TargetKind = TargetKind.KubernetesObject,
                Consequences =
                [
                    "its Secret and its disks stay; the last vote history is in the holder's ledger folder, with the ending .released",
                    .. unseen.Select(member =>
                        $"{member.Node} cannot be asked, and keeps its record: restoring an older etcd may start it again"
                    ),
                ],
            };
            var phases = IdentityOperations.Phases("Retire the validator", [action], RetireAsync, null);
            return new Proposal(new Plan(phases.Plan(readOnly.Wanted, readOnly.Facts.Snapshot()), []), phases);

            async Task RetireAsync(RunContext run, CancellationToken token)
            {
                if (account is not null)
                {
                    await IdentitySwitch.For(run).RetireAsync(validator, token);
                }

                // The StatefulSets go last, since a repeated command finds the validator by them.
                if (hasService)
                {
                    await run.Effects.StepAsync($"{service}", "delete", () => run.Kubernetes.DeleteAsync(service, token));
                }

                foreach (var set in sets)
                {
                    await run.Effects.StepAsync($"{set.Id}", "delete", () => run.Kubernetes.DeleteAsync(set.Id, token));
                }
            }
        };

    private static string FindName(IReadOnlyList<SetView> sets, string validatorOrNode) =>
        sets.Where(set => set.Pair == validatorOrNode)
            .Concat(sets.Where(set => set.Node == validatorOrNode))
            .Select(set => set.Pair)
            .FirstOrDefault()
        ?? validatorOrNode;
}
