namespace Slipway.Core.Validators.Effects;

/// <summary>Reads validator objects from Kubernetes and runs commands in validator pods.</summary>
internal static class LiveValidators
{
    extension(ICluster kubernetes)
    {
        public Task<IReadOnlyList<Manifest>> StatefulSetsAsync(CancellationToken cancellationToken) =>
            kubernetes.ObjectsAsync("apps/v1", "StatefulSet", cancellationToken);

        public async Task<IReadOnlyList<StatefulSetView>> ValidatorsAsync(CancellationToken cancellationToken) =>
            StatefulSetView.Pick(await kubernetes.StatefulSetsAsync(cancellationToken));

        public async Task<PodView?> FindPodAsync(ManifestId pod, CancellationToken cancellationToken) =>
            PodView.From(await kubernetes.GetAsync(pod, cancellationToken));

        /// <returns>
        /// The term (the counter that increases with every switch) and the last holder's identity, from the validator's ConfigMap. The term
        /// is 0 if the ConfigMap is missing or damaged.
        /// </returns>
        public async Task<(long Term, string LastIdentity)> ReadTermAsync(ValidatorSpec validator, CancellationToken cancellationToken)
        {
            var map = await kubernetes.GetAsync(ValidatorObjects.Term(validator.Name, validator.Namespace, 0).Id, cancellationToken);
            return (
                HolderRecord.TryTerm(map.FieldText("data", HolderScripts.TermKey)) ?? 0,
                map.FieldText("data", HolderScripts.IdentityKeyOf(validator.VoteAccount))
            );
        }

        public async Task<KubernetesNode?> FindNodeAsync(string node, CancellationToken cancellationToken) =>
            (await kubernetes.NodesAsync(cancellationToken)).FirstOrDefault(known => known.Name == node);

        /// <summary>
        /// Finds a Secret that the pod needs but that does not exist. The kubelet reports this only in an event, while the pod's status
        /// just says that its containers are being created.
        /// </summary>
        public async Task<ManifestId?> FindMissingSecretAsync(StatefulSetView set, CancellationToken cancellationToken)
        {
            foreach (var secret in set.Secrets)
            {
                if (!await kubernetes.ExistsAsync(secret, cancellationToken))
                {
                    return secret;
                }
            }

            return null;
        }

        public async Task<Advice?> FindMissingIdentityAsync(StatefulSetView set, CancellationToken cancellationToken) =>
            set.KeyFile is { Id.Kind: "Secret" } file
                ? MissingIdentity.Find(file, await kubernetes.GetAsync(file.Id, cancellationToken))
                : null;

        public Task<CommandResult> ExecInClientAsync(
            StatefulSetView set,
            IReadOnlyList<string> command,
            TimeSpan deadline,
            CancellationToken cancellationToken
        ) => kubernetes.ExecAsync(ToClusterPod(set), ValidatorObjects.Container, command, default, deadline, cancellationToken);

        public Task<IStartedCommand> StartInClientAsync(
            StatefulSetView set,
            IReadOnlyList<string> command,
            TimeSpan deadline,
            CancellationToken cancellationToken
        ) => IUrgentPods.For(kubernetes).StartAsync(ToClusterPod(set), ValidatorObjects.Container, command, deadline, cancellationToken);
    }

    private static ClusterPod ToClusterPod(StatefulSetView set) => new(set.Id.Namespace, set.PodId.Name, set.Node, "", Ready: false);
}
