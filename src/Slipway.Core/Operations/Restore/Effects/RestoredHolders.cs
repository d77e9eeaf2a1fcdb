using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// Prevents a restore from starting two validators with the same staked identity. Each ledger disk records whether its node holds the
/// identity, together with a switch counter (the "term"). A ConfigMap stores the newest counter, which invalidates older disk records, such
/// as that of a machine that was off during a switch. A restore rolls that ConfigMap back, so the counter is rewritten from the disks.
/// </summary>
/// <param name="Terms">One entry for each validator whose disks record a switch counter.</param>
internal sealed record RestoredHolders(IReadOnlyList<RestoredTerm> Terms, IReadOnlyList<string> Warnings)
{
    /// <summary>Reads the holder records through Talos, because Kubernetes may be down.</summary>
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
            var records = await ReadRecordsAsync(run, validator, cancellationToken);
            var holders = records
                .Where(record => record.Value.State == HolderRecord.Holder)
                .Select(record => new RecordedHolder(record.Key, record.Value.Term))
                .OrderBy(holder => holder.Term)
                .ToList();
            ThrowIfTwoHolders(validator, holders);

            var newestTerm = HolderRecord.FindNewestTerm(records.Values);
            if (newestTerm > 0)
            {
                terms.Add(holders is [var only] ? new(validator, only.Term, only.Node) : new(validator, newestTerm, Holder: null));
            }

            warnings.AddRange(ListWarnings(validator, holders, unreadNodes: validator.Nodes.Except(records.Keys)));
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
                    "Revoke previous holders",
                    (_, _) => [.. Terms.Select(Plan)],
                    run => new RevokePhase(Terms, KubernetesFacts.For(run), run.Kubernetes, run.Effects)
                ),
            ];

    private static Task<Dictionary<string, HolderRecord>> ReadRecordsAsync(
        RunContext run,
        ValidatorSpec validator,
        CancellationToken cancellationToken
    )
    {
        var spec = run.Desired.Spec;
        var running = validator.Nodes.Where(node => run.Facts.Nodes.GetValueOrDefault(node)?.Mode == NodeMode.Configured).ToList();
        return DiskRecords.For(run).ReadAsync(running, FindLedger, validator.VoteAccount!, cancellationToken);

        string FindLedger(NodeSpec node) => new AgaveArguments(spec, node, new NodeCommandLine(spec, validator, node.Name).Request).Ledger;
    }

    private static void ThrowIfTwoHolders(ValidatorSpec validator, List<RecordedHolder> holders)
    {
        if (holders is [var previous, var current])
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                $"{previous.Node} and {current.Node} could both start as the holder of {validator.Name}"
            )
            {
                Node = previous.Node,
                Found = $"{previous.Node} was off when the identity moved, and an older snapshot does not know of that",
                Step = NextStep.Do(
                    new ManualStep.Retry($"--dead {previous.Node}"),
                    $"nothing was changed; switch {previous.Node} off, and restore with --dead {previous.Node}. Later it boots as a spare"
                ),
            };
        }
    }

    private static IEnumerable<string> ListWarnings(ValidatorSpec validator, List<RecordedHolder> holders, IEnumerable<string> unreadNodes)
    {
        foreach (var holder in holders)
        {
            yield return $"{holder.Node} starts as the holder of {validator.Name}: after 'slipway up', if the snapshot lacks its pod. "
                + "If it was replaced with --switched-off, and the new holder cannot be read, first switch it off";
        }

        foreach (var unread in unreadNodes)
        {
            yield return holders.Count > 0
                ? $"{unread} may have been the holder of {validator.Name}: if it is off, keep it off until this run has ended"
                : $"the record of {validator.Name} on {unread} cannot be read; 'slipway validator status' shows afterwards "
                    + "whether it has a holder";
        }
    }

    private static PlannedAction Plan(RestoredTerm term) =>
        PlannedAction
            .Update(
                ValidatorObjects.TargetOf(term.Validator.Name),
                "revoke its previous holders again, and stop any of their pods that ignores the revocation"
            )
            .On(TargetKind.KubernetesObject);

    private sealed record RecordedHolder(string Node, long Term);

    private sealed class RevokePhase(IReadOnlyList<RestoredTerm> terms, KubernetesFacts api, ICluster kubernetes, EffectRecorder effects)
        : Phase
    {
        public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
        {
            foreach (var (action, term) in actions.Zip(terms))
            {
                await effects.EffectAsync(action, () => api.AwaitAsync(token => RevokeAsync(term, token), cancellationToken));
            }
        }

        private async Task RevokeAsync(RestoredTerm restored, CancellationToken cancellationToken)
        {
            var (validator, term, holder) = restored;
            await StopOlderPodsAsync(validator, holder, cancellationToken);
            var stored = await kubernetes.ReadTermAsync(validator, cancellationToken);
            if (stored.Term < term)
            {
                await kubernetes.ApplyAsync(ValidatorManifest.Namespace(validator.Namespace), cancellationToken);
                await kubernetes.ApplyAsync(ValidatorObjects.Term(validator.Name, validator.Namespace, term), cancellationToken);
            }
        }

        /// <summary>
        /// Deletes workloads that always start with the staked key, except on the node that holds the identity. A snapshot has such a
        /// workload if it was taken while the validator was still deployed with 'validator manifest'.
        /// </summary>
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
                if (!set.Template.ObeysRecord)
                {
                    await kubernetes.DeleteAsync(set.Id, cancellationToken);
                }
                else if (await kubernetes.FindPodAsync(set.PodId, cancellationToken) is { ObeysRecord: false })
                {
                    await kubernetes.DeleteAsync(set.PodId, cancellationToken);
                }
            }
        }
    }
}

/// <param name="Holder">The node that holds the staked identity; null if no readable disk records its node as the holder.</param>
internal sealed record RestoredTerm(ValidatorSpec Validator, long Term, string? Holder);
