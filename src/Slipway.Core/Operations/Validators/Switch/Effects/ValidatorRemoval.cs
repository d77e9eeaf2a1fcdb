using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Operating;

/// <summary>'slipway validator remove'.</summary>
internal static class ValidatorRemoval
{
    /// <summary>
    /// Creates the operation that retires a validator that is no longer in the spec. A later etcd restore does not reactivate its staked
    /// identity.
    /// </summary>
    public static Operation Create(string validatorOrNode) =>
        (readOnly, cancellationToken) => ProposeAsync(readOnly, validatorOrNode, cancellationToken);

    private static async Task<Proposal> ProposeAsync(RunContext readOnly, string validatorOrNode, CancellationToken cancellationToken)
    {
        await KubernetesFacts.For(readOnly).RequireAsync(cancellationToken);
        var all = await readOnly.Kubernetes.ValidatorsAsync(cancellationToken);
        var name = FindName(all, validatorOrNode);
        if (readOnly.Desired.Spec.Validators.Any(validator => validator.Name == name))
        {
            throw new SlipwayException(FailureReason.BadInput, $"{validatorOrNode} runs {name}, which is still in the spec")
            {
                Hint =
                    $"remove {name} from the spec first. To stop it only on {validatorOrNode}, remove that node from its nodes "
                    + "and run 'slipway up'",
            };
        }

        var sets = all.Where(set => set.Pair == name).ToList();
        if (sets.Count == 0)
        {
            throw new SlipwayException(FailureReason.NotFound, $"no validator {name} runs in this cluster")
            {
                Hint = DidYouMean.Hint(name, [.. all.Select(set => set.Pair).OfType<string>()])
                    ?? "one that 'slipway validator manifest' made is deleted with kubectl",
            };
        }

        var validator = new ValidatorSpec
        {
            Name = name,
            Image = "",
            Nodes = [],
            Namespace = sets[0].Id.Namespace,
            VoteAccount = sets[0].VoteAccount,
        };
        var pair = await PairAccess.For(readOnly).ObserveAsync(validator, new() { Sets = all }, cancellationToken);
        var hasService = RpcService.IsOwn(await readOnly.Kubernetes.GetAsync(RpcService.IdOf(validator), cancellationToken));
        var phases = IdentityOperations.Phases(
            "Retire the validator",
            [CreateAction(pair, sets, hasService)],
            (run, token) => RetireAsync(run, validator, sets, hasService, token),
            begin: null
        );
        return new Proposal(new Plan(phases.Plan(readOnly.Wanted, readOnly.Facts.Snapshot()), []), phases);
    }

    private static PlannedAction CreateAction(PairObservation pair, List<StatefulSetView> sets, bool hasService)
    {
        var nodes = string.Join(" and ", sets.Select(set => set.Node));
        var objects = hasService ? "its StatefulSets and its Service" : "its StatefulSets";
        var summary = $"stop it at once on {nodes}, and delete {objects}";
        var unreachable = pair.Members.Where(member => pair.VoteAccount is not null && member.Identity is null);
        return PlannedAction.For(ActionKind.Delete, ValidatorObjects.TargetOf(pair.Name), summary) with
        {
            TargetKind = TargetKind.KubernetesObject,
            Consequences =
            [
                "its Secret and its disks stay; the last vote history is in the holder's ledger directory, with the suffix .released",
                .. unreachable.Select(member =>
                    $"{member.Node} cannot be asked, and keeps its record: restoring an older etcd may start it again"
                ),
            ],
        };
    }

    private static async Task RetireAsync(
        RunContext run,
        ValidatorSpec validator,
        List<StatefulSetView> sets,
        bool hasService,
        CancellationToken cancellationToken
    )
    {
        if (validator.VoteAccount is not null)
        {
            await IdentitySwitch.For(run).RetireAsync(validator, cancellationToken);
        }

        // Delete the StatefulSets last, because a repeated command needs them to find the validator.
        if (hasService)
        {
            var service = RpcService.IdOf(validator);
            await run.Effects.StepAsync($"{service}", "delete", () => run.Kubernetes.DeleteAsync(service, cancellationToken));
        }

        foreach (var set in sets)
        {
            await run.Effects.StepAsync($"{set.Id}", "delete", () => run.Kubernetes.DeleteAsync(set.Id, cancellationToken));
        }
    }

    private static string FindName(IReadOnlyList<StatefulSetView> sets, string validatorOrNode) =>
        sets.Where(set => set.Pair == validatorOrNode)
            .Concat(sets.Where(set => set.Node == validatorOrNode))
            .Select(set => set.Pair)
            .FirstOrDefault()
        ?? validatorOrNode;
}
