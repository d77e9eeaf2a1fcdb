namespace Slipway.Core.Validators.Effects;

/// <summary>Reads the state of the validators that are deployed in the cluster.</summary>
internal sealed class ValidatorFacts(
    DesiredState desired,
    ICluster kubernetes,
    PairAccess pairs,
    NextPodFactsReader successors,
    KubernetesFacts api,
    FactStore latest
) : ObjectFacts("validators", api, latest)
{
    public static ValidatorFacts For(RunContext run) =>
        new(run.Wanted, run.Kubernetes, PairAccess.For(run), NextPodFactsReader.For(run), KubernetesFacts.For(run), run.Facts);

    public static async Task<IReadOnlyList<DeployedValidator>> FindAsync(
        ICluster kubernetes,
        NodeSpec node,
        CancellationToken cancellationToken
    ) => DeployedValidator.Find(node, await kubernetes.StatefulSetsAsync(cancellationToken));

    protected override async Task ReadAsync(CancellationToken cancellationToken)
    {
        var all = await kubernetes.StatefulSetsAsync(cancellationToken);
        var sets = StatefulSetView.Pick(all);
        var ports = await ReadPortsAsync(kubernetes, desired.ActiveNodes, sets, cancellationToken);
        var seen = await InParallel.SelectAsync(
            desired.Spec.Validators,
            (validator, token) => ObservePairAsync(validator, sets, token),
            cancellationToken
        );
        if (desired.Keypairs.Count > 0)
        {
            var stored = await ReadIdentitiesAsync(cancellationToken);
            Latest.Cluster = Latest.Cluster with { StoredIdentities = stored };
        }

        Latest.Cluster = Latest.Cluster with { StatefulSets = all, AreStatefulSetsRead = true, ValidatorPorts = ports, Pairs = seen };
        var obstacles =
            from successor in await successors.GatherPlannedAsync(desired, Latest.Snapshot(), cancellationToken)
            let obstacle = successor.FindObstacle()
            where obstacle is not null
            select (successor.Node.Name, obstacle);
        Latest.Cluster = Latest.Cluster with { StartObstacles = [.. obstacles] };
    }

    private async Task<PairObservation> ObservePairAsync(
        ValidatorSpec validator,
        IReadOnlyList<StatefulSetView> sets,
        CancellationToken cancellationToken
    )
    {
        var pair = await pairs.ObserveSettledAsync(validator, new() { Sets = sets }, cancellationToken) with
        {
            Service = await kubernetes.GetAsync(RpcService.IdOf(validator), cancellationToken),
        };

        // Avoid fetching a key that is in use: read the Secret only if no node votes and no pod reports that it has the key file.
        if (
            pair is not { HasSecret: true, Voter: null }
            || pair.Members.Any(member => member.SecretKey is not null)
            || desired.ActiveNodes.FirstOrDefault(node => validator.Nodes.Contains(node.Name)) is not { } first
        )
        {
            return pair;
        }

        var wanted = ValidatorObjects.StatefulSet(desired.Spec, validator, first, ValidatorMemory.Default);
        return pair with { MissingIdentity = await kubernetes.FindMissingIdentityAsync(new(wanted), cancellationToken) };
    }

    /// <summary>Reads the identities in the validators' Secrets. Only public keys leave this method.</summary>
    private async Task<Dictionary<string, string>> ReadIdentitiesAsync(CancellationToken cancellationToken)
    {
        var keys = new Dictionary<string, string>();
        foreach (var validator in desired.Spec.Validators)
        {
            var secret = await kubernetes.GetAsync(ValidatorObjects.SecretOf(validator), cancellationToken);
            if (IdentityFile.ReadPublicKey(secret.FieldText("data", IdentitySecrets.FileName)) is { } key)
            {
                keys[validator.Name] = key;
            }
        }

        return keys;
    }

    /// <returns>For each validator, the ports of its present pod and those of its next start.</returns>
    public static async Task<IReadOnlyList<ValidatorPorts>> ReadPortsAsync(
        ICluster kubernetes,
        IReadOnlyList<NodeSpec> nodes,
        IReadOnlyList<StatefulSetView> sets,
        CancellationToken cancellationToken
    )
    {
        var ports = new List<ValidatorPorts>();
        foreach (var node in nodes)
        {
            foreach (var set in sets.WantedOn(node))
            {
                var pod = await kubernetes.FindPodAsync(set.PodId, cancellationToken);
                ports.Add(DeployedValidator.ReadPorts(node.Name, pod));
                ports.Add(DeployedValidator.ReadPorts(node.Name, set.Template));
            }
        }

        return ports;
    }
}
