using Slipway.Core.Refusals;

namespace Slipway.Core.Validators;

/// <summary>Plans the Secrets for the keypairs passed to 'up --identity'. Never changes an existing Secret.</summary>
internal static class IdentitySecrets
{
    public const string FileName = "identity.json";

    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        [
            .. from one in ListGiven(desired, observed)
            where !one.Pair.HasSecret
            select PlannedAction
                .Create($"{ValidatorObjects.SecretOf(one.Validator)}", $"store the identity {one.Key} of {one.Validator.Name}")
                .On(TargetKind.KubernetesObject),
        ];

    /// <summary>
    /// Plans which node first gets each staked identity, as if the given keys were already stored. One approval then covers both the Secret
    /// and that assignment.
    /// </summary>
    public static IReadOnlyList<PlannedAction> PlanHolders(DesiredState desired, ObservedState observed)
    {
        var pairs = ValidatorPlanner.Pairs(desired, observed).Select(one => one.Pair with { HasSecret = !IsMissing(desired, one.Pair) });
        return ValidatorPlanner.GiveIdentity(desired, observed with { Cluster = observed.Cluster with { Pairs = [.. pairs] } });
    }

    /// <summary>True if the validator will still have no Secret after this run.</summary>
    public static bool IsMissing(DesiredState desired, PairObservation pair) => !pair.HasSecret && !desired.Keypairs.ContainsKey(pair.Name);

    public static string DescribeMissing(ClusterSpec spec, ValidatorSpec validator) =>
        $"{validator.Name} starts when its Secret is there. Run 'slipway up --identity "
        + $"{(spec.Validators.Count > 1 ? $"{validator.Name}=" : "")}FILE' with its keypair, "
        + $"or after this run '{KubectlCommand(validator)}'"
        + (validator.VoteAccount is null ? "" : " and 'slipway up'");

    public static string KubectlCommand(ValidatorSpec validator) =>
        $"kubectl create secret generic {validator.Secret} -n {validator.Namespace} --from-file={FileName}=FILE";

    public static IEnumerable<ChangeRefusal> FindRefusals(DesiredState desired, ObservedState observed) =>
        ListGiven(desired, observed)
            .Select(one => Check(one.Validator, one.Pair, one.Key, observed.Cluster.StoredIdentities))
            .OfType<ChangeRefusal>();

    private static IEnumerable<(ValidatorSpec Validator, PairObservation Pair, string Key)> ListGiven(
        DesiredState desired,
        ObservedState observed
    ) =>
        from one in ValidatorPlanner.Pairs(desired, observed)
        where desired.Keypairs.ContainsKey(one.Validator.Name)
        select (one.Validator, one.Pair, desired.Keypairs[one.Validator.Name].PublicKey);

    private static ChangeRefusal? Check(
        ValidatorSpec validator,
        PairObservation pair,
        string key,
        IReadOnlyDictionary<string, string> stored
    )
    {
        if (pair.MissingIdentity is { } missing)
        {
            return Refuse($"{missing.Cause}, and is never overwritten", $"a Secret with {FileName}, or none", missing.Hint);
        }

        if (pair.HasSecret)
        {
            var present = stored.GetValueOrDefault(validator.Name, "no keypair");
            return present == key
                ? null
                : Refuse(
                    $"{ValidatorObjects.SecretOf(validator)} holds {present}, and is never overwritten",
                    "the key that the Secret holds",
                    "name the right file, or leave out --identity. "
                        + "docs/reference/validators.md#the-identity-key explains how to replace a key"
                );
        }

        if (stored.FirstOrDefault(other => other.Value == key).Key is { } owner)
        {
            return Refuse($"that is the identity of {owner}", "one validator for an identity", $"name the keypair of {validator.Name}");
        }

        // Pods keep running without their Secret, and would receive a new Secret's key immediately. So the key must be a known identity.
        List<string> known = [.. new[] { pair.Identity, pair.AccountIdentity, pair.LastIdentity }.OfType<string>()];
        return known.Count == 0 || known.Contains(key)
            ? null
            : Refuse(
                $"its staked identity is {known[0]}",
                known[0],
                $"name the keypair of {known[0]}. If the identity has changed, run '{KubectlCommand(validator)}'"
            );

        ChangeRefusal Refuse(string reason, string expected, string hint) =>
            new([], $"--identity gives {validator.Name} the key {key}, but {reason}", expected, key, hint);
    }
}
