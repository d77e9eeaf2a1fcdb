using System.Text.RegularExpressions;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Secrets;

/// <param name="Key">The key of cluster.yaml that has the credential.</param>
internal sealed record SpecCredential(string Key, Sensitive Value)
{
    /// <summary>True if a config or a Kubernetes object has the credential, in any quoting.</summary>
    public bool IsIn(string text) => PlainSecrets.ListAlphanumericRuns(Value.Reveal()).All(text.Contains);
}

/// <summary>Finds the recognizable credentials in cluster.yaml, which is committed and cannot be encrypted.</summary>
internal static partial class SpecCredentials
{
    /// <summary>A shorter value under a name such as 'auth-token' is more likely a setting.</summary>
    private const int MinLength = 8;

    /// <param name="spec">A spec whose variables are not filled in.</param>
    /// <param name="readPatch">Returns the text of a patch; null if it cannot be read.</param>
    public static List<SpecCredential> Find(ClusterSpec spec, Func<PatchRef, string?> readPatch)
    {
        var rpc = spec.Xdp.Stake?.Rpc?.OriginalString ?? "";
        IEnumerable<SpecCredential> found =
        [
            .. spec.AllPatches.SelectMany(patch => FindInYaml(patch.Inline, prefix: "a config patch's ")),
            .. FindInYaml(spec.Cilium.ValuesOverride, prefix: "cilium.values."),
            .. HasApiKey(rpc) ? [new("xdp.stake.rpc", new(rpc))] : (SpecCredential[])[],
            .. spec.Validators.SelectMany(FindInValidator),
            .. FindInVariables(spec, readPatch),
        ];
        return [.. found.Where(credential => credential.Value.Reveal().Length >= MinLength)];
    }

    /// <summary>True if the URL of an RPC has an API key in its query or as a part of its path.</summary>
    public static bool HasApiKey(string url) =>
        PlainSecrets.IsSecretText(url) || (Uri.TryCreate(url, UriKind.Absolute, out var parsed) && LooksRandom(parsed.PathAndQuery));

    /// <summary>True if a text has a UUID or a long run of both letters and digits, other than an image's digest.</summary>
    public static bool LooksRandom(string text) => RandomPart().IsMatch(text.Split("sha256:")[0]);

    private static IEnumerable<SpecCredential> FindInYaml(string? yaml, string prefix) =>
        from root in yaml is null ? [] : SopsFile.ReadDocuments(yaml)
        from secret in PlainSecrets.Find(root)
        select new SpecCredential($"{prefix}{secret.Path}", new(secret.Node.Value!));

    private static IEnumerable<SpecCredential> FindInValidator(ValidatorSpec validator)
    {
        var words =
            from word in validator.AllArguments.SelectMany(arguments => arguments.Words)
            where word.Parts.All(part => part.Variable is null) && IsSecretSetting(word.Text)
            select new SpecCredential($"an argument of the validator {validator.Name}", new(word.Text));
        var environment =
            from variable in ListEnvironment(validator)
            where IsSecretSetting($"{variable.Key}={variable.Value}")
            select new SpecCredential($"the variable {variable.Key} of the validator {validator.Name}", new(variable.Value));
        return [.. words, .. environment, .. FindInYaml(validator.Patch?.Inline, prefix: $"the validator {validator.Name}'s patch.")];
    }

    private static IEnumerable<SpecCredential> FindInVariables(ClusterSpec spec, Func<PatchRef, string?> readPatch)
    {
        var variables = spec.Variables.Concat(spec.Nodes.SelectMany(node => node.Variables)).ToList();
        if (variables.Count == 0)
        {
            return [];
        }

        IEnumerable<string?> texts =
        [
            .. spec.AllPatches.DistinctBy(patch => patch.Path ?? patch.Inline).Select(readPatch),
            .. spec.Validators.Select(validator => validator.Patch?.Inline),
            spec.Cilium.ValuesOverride,
        ];
        var secretNames = texts.OfType<string>().SelectMany(PlainSecrets.ListSecretVariables).ToHashSet();
        var rpc = spec.Xdp.Stake?.UnfilledRpc ?? "";
        var settings = spec.Validators.SelectMany(ListSettings).ToList();
        return from variable in variables
            where secretNames.Contains(variable.Key) || IsCredential(variable.Key, variable.Value.Text, rpc, settings)
            select new SpecCredential($"variables.{variable.Key}", new(variable.Value.Text));
    }

    /// <summary>True if a variable is a credential by its name, or makes one of the RPC's URL or of a validator's setting.</summary>
    private static bool IsCredential(string name, string value, string rpc, List<string> settings)
    {
        return PlainSecrets.IsSecretText($"{name}={value}")
            || Completes(rpc, HasApiKey)
            || settings.Any(text => Completes(text, IsSecretSetting));

        bool Completes(string text, Func<string, bool> isSecret) =>
            !isSecret(text) && isSecret(VariableReference.Fill(text, used => used == name ? value : null));
    }

    /// <summary>Returns a validator's arguments and environment, with their references to variables.</summary>
    private static IEnumerable<string> ListSettings(ValidatorSpec validator) =>
        validator
            .AllArguments.SelectMany(arguments => arguments.Words)
            .Select(word => string.Concat(word.Parts.Select(part => part.Variable is { } used ? $"${{{used}}}" : part.Text)))
            .Concat(ListEnvironment(validator).Select(variable => $"{variable.Key}={variable.Value}"));

    private static IEnumerable<KeyValuePair<string, string>> ListEnvironment(ValidatorSpec validator) =>
        validator.Variables.Concat(validator.AllArguments.SelectMany(arguments => arguments.Exports));

    /// <summary>True if an argument or a variable has a password, a keypair, a bearer token or a URL with an API key.</summary>
    public static bool IsSecretSetting(string text) =>
        PlainSecrets.IsSecretText(text)
        || Keypair().IsMatch(text)
        || BearerToken().IsMatch(text)
        || Url().Matches(text).Any(url => HasApiKey(url.Value));

    [GeneratedRegex(@"\bBearer [\w.-]{8}", RegexOptions.CultureInvariant)]
    private static partial Regex BearerToken();

    [GeneratedRegex(@"\b(https?|wss?)://[^\s,$]+", RegexOptions.CultureInvariant)]
    private static partial Regex Url();

    /// <summary>Matches a Solana keypair in base58, as wallets export it.</summary>
    [GeneratedRegex(@"(^|=)[1-9A-HJ-NP-Za-km-z]{86,88}$", RegexOptions.CultureInvariant)]
    private static partial Regex Keypair();

    [GeneratedRegex(@"(?=[A-Za-z]*[0-9])(?=[0-9]*[A-Za-z])[A-Za-z0-9]{16}|([0-9a-f]{4}-){4}[0-9a-f]{12}", RegexOptions.CultureInvariant)]
    private static partial Regex RandomPart();
}
