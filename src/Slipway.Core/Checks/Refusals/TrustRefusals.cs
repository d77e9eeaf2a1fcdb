namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses to remove keys, tokens and CAs that a running cluster still uses. Adding is allowed: a key or CA can be rotated in steps, with
/// both the old and the new one accepted.
/// </summary>
internal static class TrustRefusals
{
    /// <summary>
    /// The secrets that all nodes share: the path in the machine config, the path in secrets.yaml, and the effect of a change.
    /// </summary>
    private static readonly (string Path, string Secret, string Harm)[] s_shared =
    [
        ("machine.token", "trustdinfo.token", "the node could not renew its certificate for the Talos API"),
        ("cluster.token", "secrets.bootstraptoken", "new nodes could not join Kubernetes"),
        ("cluster.id", "cluster.id", "the nodes would not find each other any more"),
        ("cluster.secret", "cluster.secret", "the nodes would not find each other any more"),
    ];

    public static IEnumerable<ChangeRefusal> Find(
        DesiredState desired,
        ObservedState observed,
        NodeSpec node,
        ConfigCredentials before,
        ConfigCredentials after
    )
    {
        if (before.EncryptionKeys.Except(after.EncryptionKeys).Any())
        {
            yield return Key(
                "the key that encrypts Kubernetes Secrets in etcd cannot be replaced: existing Secrets would become unreadable",
                $"restore the original secretboxencryptionsecret (or aescbcencryptionsecret) in " + $"{desired.Spec.SecretsFile}"
            );
        }

        if (before.TokenKeys is [var signing, ..] && after.TokenKeys.Count > 0 && !after.TokenKeys.Contains(signing))
        {
            yield return Key(
                "the key that signs service account tokens cannot be replaced in one step: the tokens of running pods, "
                    + "including Cilium's, would be rejected",
                $"restore certs.k8sserviceaccount in {desired.Spec.SecretsFile}; Talos 1.14 can accept an old and a new key "
                    + "(KubeServiceAccountConfig, accepted.publicKeys)"
            );
        }

        foreach (var (path, secret, harm) in s_shared)
        {
            if (before.Shared.TryGetValue(path, out var old) && after.Shared.TryGetValue(path, out var wanted) && old != wanted)
            {
                yield return Key(
                    $"{path} of a running cluster cannot be exchanged: {harm}",
                    $"remove {path} from the patch, or restore {secret} in {desired.Spec.SecretsFile}"
                );
            }
        }

        var issues = node.Role == NodeRole.ControlPlane;
        if (!Overlaps(before.TalosCas, after.TalosCas, issues) && !FinishesRotation(trust => trust.TalosCas))
        {
            yield return Key(
                "the Talos API's CA cannot be exchanged at once: the nodes would reject each other and every operator",
                $"remove machine.ca from the patch, or restore certs.os in {desired.Spec.SecretsFile} if it was changed by mistake; "
                    + CaRotation.WayOn
            );
        }

        if (!Overlaps(before.KubernetesCas, after.KubernetesCas, issues) && !FinishesRotation(trust => trust.KubernetesCas))
        {
            yield return OtherKubernetesCa(desired, node);
        }

        if (before.EtcdCa is { } ca && after.EtcdCa is { } other && ca != other)
        {
            yield return Key(
                "the etcd CA cannot be replaced: the members would reject each other",
                $"restore certs.etcd in {desired.Spec.SecretsFile}"
            );
        }

        ChangeRefusal Key(string message, string hint) => OtherKey(node, message, hint);

        // True if the change only completes a CA rotation: all control planes use the new CA, so a worker that already accepts it may drop
        // the old CA.
        bool FinishesRotation(Func<ConfigCredentials, IReadOnlyList<string>> cas) =>
            !issues
            && cas(before).Contains(cas(after)[0])
            && desired.Spec.ControlPlanes.All(plane => FindIssuingCa(plane, cas) == cas(after)[0]);

        string? FindIssuingCa(NodeSpec controlPlane, Func<ConfigCredentials, IReadOnlyList<string>> cas)
        {
            if (observed.Nodes.GetValueOrDefault(controlPlane.Name)?.Config is not { } live)
            {
                return null;
            }

            return cas(ConfigCredentials.Read(live, desired.Spec.TalosOf(controlPlane))) is [var issuing, ..] ? issuing : null;
        }
    }

    /// <summary>
    /// Finds nodes that would not accept the cluster's issuing Kubernetes CA. Comparing a node's own configs does not reveal this: a blank
    /// machine has no config, and a rotation may have stopped before it reached the node.
    /// </summary>
    public static IEnumerable<ChangeRefusal> FindBehindRotation(DesiredState desired, ObservedState observed)
    {
        List<string>? issuing = null;
        foreach (var node in desired.ActiveNodes)
        {
            var seen = observed.Nodes.GetValueOrDefault(node.Name);
            var wanted = desired.Configs[node.Name];
            if (seen is not ({ Mode: NodeMode.Maintenance } or { Config: not null }) || seen.Config?.Reveal() == wanted.Reveal())
            {
                continue;
            }

            issuing ??= KubernetesCas.ReadIssuing(desired, observed);
            if (
                issuing.Count > 0
                && KubernetesCas.Read(desired, node, wanted) is [_, ..] after
                && issuing.Except(after).Any(ca => seen.Config is null || KubernetesCas.Read(desired, node, seen.Config).Contains(ca))
            )
            {
                yield return OtherKubernetesCa(desired, node);
            }
        }
    }

    /// <summary>
    /// True if restoring the previous config would bring back a CA that the node has dropped, or would change its issuing CA.
    /// </summary>
    public static bool BringsCaBack(ConfigCredentials live, ConfigCredentials former)
    {
        return Differs(live.TalosCas, former.TalosCas) || Differs(live.KubernetesCas, former.KubernetesCas);

        static bool Differs(IReadOnlyList<string> now, IReadOnlyList<string> then) =>
            now.Count > 0 && then.Count > 0 && (now[0] != then[0] || then.Except(now).Any());
    }

    private static ChangeRefusal OtherKubernetesCa(DesiredState desired, NodeSpec node) =>
        OtherKey(
            node,
            "the Kubernetes CA cannot be replaced in one step: nodes and the API server would reject each other",
            $"restore certs.k8s in {desired.Spec.SecretsFile} if it was changed by mistake; {CaRotation.WayOn}"
        );

    private static ChangeRefusal OtherKey(NodeSpec node, string message, string hint) =>
        new([node.Name], message, "the key of the running cluster", "another key", hint);

    /// <summary>
    /// True if the old and the new CA lists accept each other's issuing CA. This is required because nodes change one at a time.
    /// </summary>
    /// <param name="issues">False for a worker, which issues no certificates and only needs to keep accepting the current CA.</param>
    private static bool Overlaps(IReadOnlyList<string> before, IReadOnlyList<string> after, bool issues) =>
        before.Count == 0 || after.Count == 0 || (after.Contains(before[0]) && (!issues || before.Contains(after[0])));
}
