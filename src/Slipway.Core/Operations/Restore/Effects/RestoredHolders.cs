using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// What a restore means for validators. The records of their holders lie on the ledger disks and stay. The ConfigMap that revokes the
/// record of a machine which was off at a switch goes back with etcd, so it is written again from the disks.
/// </summary>
/// <param name="Terms">Of each validator whose holder was read.</param>
internal sealed record RestoredHolders(IReadOnlyList<RestoredTerm> Terms, IReadOnlyList<string> Warnings)
{
    /// <summary>Asks Talos, since there may be no Kubernetes.</summary>
    /// <exception cref="SlipwayException">Unsafe: two machines would start with one identity.</exception>
    public static async Task<RestoredHolders> ReadAsync(RunContext run, CancellationToken cancellationToken)
    {
        var spec = run.Desired.Spec;
        var terms = new List<RestoredTerm>();
        var warnings = new List<string>();
        if (spec.Workers.Any(node => node.Client != ValidatorClient.None))
        {
            warnings.Add(
                "every validator in the snapshot starts again, also one that was deleted since. One that 'validator manifest' made starts "
                    + "with the identity in its Secret: if that votes elsewhere by now, first switch its machine off"
            );
        }

        foreach (var validator in spec.Validators.Where(validator => validator.VoteAccount is not null))
        {
            var records = await DiskRecords
                .For(run)
                .ReadAsync(
                    [.. validator.Nodes.Where(node => run.Facts.Nodes.GetValueOrDefault(node)?.Mode == NodeMode.Configured)],
                    node => new AgaveArguments(spec, node, new NodeCommandLine(spec, validator, node.Name).Request).Ledger,
                    validator.VoteAccount!,
                    cancellationToken
                );
            var holders = records.Where(one => one.Value.State == HolderRecord.Holder).OrderBy(one => one.Value.Term).ToList();
            if (holders is [var former, var present])
            {
                throw new SlipwayException(
                    FailureReason.Unsafe,
                    $"{former.Key} and {present.Key} could both start as the holder of {validator.Name}"
                )
                {
                    Node = former.Key,
                    Found = $"{former.Key} was off when the identity moved, and an older snapshot does not know of that",
                    Step = NextStep.Do(
                        new ManualStep.Retry($"--dead {former.Key}"),
                        $"nothing was changed; switch {former.Key} off, and restore with --dead {former.Key}. Later it boots as a spare"
                    ),
                };
            }

            if (HolderRecord.FindNewestTerm(records.Values) is > 0 and var term)
            {
                terms.Add(holders is [var holder] ? new(validator, holder.Value.Term, holder.Key) : new(validator, term, null));
            }

            warnings.AddRange(
                holders.Select(holder =>
                    $"{holder.Key} starts as the holder of {validator.Name}: after 'slipway up', if the snapshot lacks its pod. If it was "
                    + "replaced with --switched-off, and the new holder cannot be read, first switch it off"
                )
            );
            warnings.AddRange(
                validator
                    .Nodes.Except(records.Keys)
                    .Select(unread =>
                        holders.Count > 0
                            ? $"{unread} may have been the holder of {validator.Name}: if it is off, keep it off until this run has ended"
                            : $"the record of {validator.Name} on {unread} cannot be read; 'slipway validator status' shows afterwards "
                                + "whether it has a holder"
                    )
            );
        }

        return new(terms, warnings);
    }

    public IEnumerable<PhaseDefinition> Phases =>
        Terms.Count == 0
            ? []
            :
            [
                new(
                    PhaseIds.Identities,
                    "Revoke former holders",
                    (_, _) => [.. Terms.Select(Plan)],
                    run => new RevokePhase(Terms, KubernetesFacts.For(run), run.Kubernetes, run.Effects)
                ),
            ];

    private static PlannedAction Plan(RestoredTerm one) =>
        PlannedAction
            .Update(
                ValidatorObjects.TargetOf(one.Validator.Name),
                "revoke its former holders again, and stop a pod of theirs that ignores that"
            )
            .On(TargetKind.KubernetesObject);

    private sealed class RevokePhase(IReadOnlyList<RestoredTerm> terms, KubernetesFacts api, ICluster kubernetes, EffectRecorder effects)
        : Phase
    {
        public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
        {
            foreach (var (action, (validator, term, holder)) in actions.Zip(terms))
            {
                await effects.EffectAsync(action, () => api.AwaitAsync(WriteAsync, cancellationToken));

                async Task WriteAsync(CancellationToken token)
                {
                    await StopOlderPodsAsync(validator, holder, token);
                    var map = ValidatorObjects.Term(validator.Name, validator.Namespace, term);
                    if ((await kubernetes.ReadTermAsync(validator, token)).Term < term)
                    {
                        await kubernetes.ApplyAsync(ValidatorManifest.Namespace(validator.Namespace), token);
                        await kubernetes.ApplyAsync(map, token);
                    }
                }
            }
        }

        /// <summary>A snapshot from before the take-over has the pod of 'validator manifest', which starts with the staked key.</summary>
        private async Task StopOlderPodsAsync(ValidatorSpec validator, string? holder, CancellationToken cancellationToken)
        {
            var sets = await kubernetes.ValidatorsAsync(cancellationToken);
            var others =
                from set in sets
                where set.Node != holder
                where validator.Nodes.Contains(set.Node) || set.VoteAccount == validator.VoteAccount
                select set;
            foreach (var set in others)
            {
                var pod = set.PodId;
                var obeys = set.Template.ObeysRecord;
                if (!obeys || await kubernetes.FindPodAsync(pod, cancellationToken) is { ObeysRecord: false })
                {
                    await kubernetes.DeleteAsync(obeys ? pod : set.Id, cancellationToken);
                }
            }
        }
    }
}

/// <param name="Holder">Null when none was read.</param>
internal sealed record RestoredTerm(ValidatorSpec Validator, long Term, string? Holder);
