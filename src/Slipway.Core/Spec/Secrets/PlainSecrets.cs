using System.Text.RegularExpressions;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Secrets;

/// <summary>Returns the plain text of a file, which SOPS may have encrypted.</summary>
/// <param name="findings">Receives a warning if SOPS left any of the file's secrets unencrypted.</param>
/// <exception cref="Failures.SlipwayException">The file cannot be decrypted.</exception>
internal delegate string SopsReader(string file, string text, ICollection<Diagnostic> findings);

/// <summary>
/// Detects unencrypted secrets in a file by its content. Neither the file's name nor a 'sops' section proves that it is safe.
/// </summary>
internal static partial class PlainSecrets
{
    private const string SecretName =
        @"(token|pass(word|wd|phrase)|_pass|(\b|_|encryption|cluster|client)secret|(private|preshared|api|auth|access|secret)[-_]?key)";

    /// <summary>True if text in any format contains a private key, a Solana keypair or a node join token.</summary>
    public static bool HasKey(string text) => Key().IsMatch(text);

    public static bool LooksLikePatch(string text) => PatchStart().IsMatch(text);

    /// <summary>Lists the paths of the keys, tokens and passwords in YAML or JSON.</summary>
    public static List<string> Find(string text) => FindSecretPaths(ListValues(text));

    /// <summary>Lists the keys, tokens and passwords in a YAML node, each with its path.</summary>
    public static IEnumerable<(string Path, YamlScalarNode Node)> Find(YamlNode root) =>
        ListValues(root).Where(value => IsSecret(value.Path, value.Node));

    /// <summary>Lists the variables that a patch or a spec uses as keys, tokens or passwords.</summary>
    public static IEnumerable<string> ListSecretVariables(string text) =>
        from value in VariableReference.MayBeIn(text) ? ListValues(text) : []
        from line in value.Node.Value!.Split('\n')
        from reference in VariableReference.List(line)
        where
            SecretPath().IsMatch(value.Path)
            || (!IsSecretText(line) && IsSecretText(VariableReference.Fill(line, name => name == reference.Name ? "value" : null)))
        select reference.Name;

    /// <summary>Returns the first credential that a file of variables defines in plain text; null if there is none.</summary>
    /// <param name="names">The variables that are used as credentials.</param>
    public static string? FindPlainVariable(string text, IReadOnlySet<string> names) =>
        ListValues(text)
            .Where(value => !SopsFile.IsCiphertext(value.Node) && value.Path.Split('.')[0] != "sops")
            .FirstOrDefault(value => names.Contains(value.Path) || SpecCredentials.IsSecretSetting(value.Node.Value!))
            .Path;

    private static List<string> FindSecretPaths(IEnumerable<(string Path, YamlScalarNode Node)> values) =>
        [.. values.Where(value => IsSecret(value.Path, value.Node)).Select(value => value.Path).Distinct()];

    /// <summary>Returns the path of an encrypted value in a file that has lost its 'sops' section; null if there is none.</summary>
    public static string? FindOrphanedCiphertext(string text) =>
        SopsFile.HasCiphertext(text) && !SopsFile.IsEncrypted(text)
            ? ListValues(text).FirstOrDefault(value => SopsFile.IsCiphertext(value.Node)).Path
            : null;

    /// <summary>
    /// True if a patch may contain a secret. As in all of Slipway's output, a value counts as secret unless it is known to be harmless.
    /// </summary>
    public static bool MayBeIn(string patch) => Redact(patch) is not { } shown || shown.Contains(Sensitive.Mask, StringComparison.Ordinal);

    /// <summary>True if a patch may contain a secret that is not made of the given runs of letters and digits.</summary>
    /// <param name="known">The <see cref="ListAlphanumericRuns">runs</see> of the files that the user keeps in plain text.</param>
    public static bool MayAddSecret(string patch, IReadOnlySet<string> known) =>
        MayBeIn(patch) && !ListAlphanumericRuns(patch).Except(ListAlphanumericRuns(Redact(patch) ?? "")).All(known.Contains);

    /// <summary>Lists a text's runs of letters and digits, which stay the same however a file quotes or indents the text.</summary>
    public static IEnumerable<string> ListAlphanumericRuns(string text) => AlphanumericRun().Matches(text).Select(run => run.Value);

    /// <returns>Null if the patch cannot be parsed, or has a secret that is recognizable even outside a value.</returns>
    private static string? Redact(string patch)
    {
        try
        {
            return ConfigRedactor.RedactMessage(patch) == patch ? ConfigRedactor.Redact(patch) : null;
        }
        catch (BadInputException)
        {
            return null;
        }
    }

    public static bool IsSafelyEncrypted(string text) => SopsFile.IsEncrypted(text) && FindLeftBySops("", text) is null;

    /// <summary>Returns a warning if SOPS encrypted the file with a rule that left secrets in plain text; otherwise null.</summary>
    public static Diagnostic? FindLeftBySops(string file, string text)
    {
        if (!SopsFile.IsEncrypted(text))
        {
            return null;
        }

        var values = ListValues(text).ToList();
        var paths = FindSecretPaths(values);
        if (Comment().Matches(text).Any(comment => IsSecretText(comment.Value)))
        {
            paths.Add("a secret in a comment");
        }

        if (paths.Count == 0 && (values.Count == 0 || values.Exists(value => SopsFile.IsCiphertext(value.Node))))
        {
            return null;
        }

        return Diagnostic.ForFile(
            file,
            $"SOPS has left {(paths.Count > 0 ? ShortList.Names(paths, 10) : "all values")} in plain text; do not commit this file",
            hint: $"to encrypt all of it, run: {SopsFile.WriteEncryptCommand(file, isPartlyEncrypted: true)}"
        ) with
        {
            Severity = Severity.Warning,
        };
    }

    private static bool IsSecret(string path, YamlScalarNode node)
    {
        var text = node.TextOrNothing();
        if (SopsFile.IsCiphertext(node) || text is "true" or "false")
        {
            return false;
        }

        return (SecretPath().IsMatch(path) && !VariableReference.MayBeIn(text)) || IsSecretText(text);
    }

    /// <summary>True if a text has a key, a login in a URL, or a setting such as <c>password=value</c>.</summary>
    public static bool IsSecretText(string text)
    {
        var objects = text.Contains("metadata", StringComparison.Ordinal)
            ? SopsFile.ReadDocuments(text).Where(root => root.FindPath("metadata") is not null).ToList()
            : [];
        return HasKey(text) || (objects.Count > 0 ? objects.Exists(HasSecretData) : Login().IsMatch(text));
    }

    /// <summary>
    /// True if a Kubernetes object has secret values under 'data' or 'stringData'. Field names are no guide here, because many fields only
    /// reference a Secret.
    /// </summary>
    private static bool HasSecretData(YamlNode manifest) =>
        ListValues(manifest)
            .Any(value =>
                !SopsFile.IsCiphertext(value.Node)
                && value.Path.Split('.')[0] is "data" or "stringData"
                && (manifest.FindPath("kind").Text() == "Secret" || Login().IsMatch(value.Node.Value!))
            );

    private static IEnumerable<(string Path, YamlScalarNode Node)> ListValues(string text) =>
        SopsFile.ReadDocuments(text).SelectMany(root => ListValues(root));

    /// <summary>Lists the values below a node, each with its dotted path. The elements of a list have the list's path.</summary>
    public static IEnumerable<(string Path, YamlScalarNode Node)> ListValues(YamlNode node, string path = "") =>
        node switch
        {
            YamlMappingNode map => map.Children.SelectMany(child =>
                ListValues(child.Value, $"{path}.{NameOf(child.Key.KeyText(), map)}".TrimStart('.'))
            ),
            YamlSequenceNode list => list.Children.SelectMany(item => ListValues(item, path)),
            YamlScalarNode scalar when scalar.TextOrNothing().Length > 0 => [(path, scalar)],
            _ => [],
        };

    /// <summary>
    /// Returns a key's part of a path. Kubernetes writes a variable as 'name' and 'value', so that name says whether the value is secret,
    /// unless the value only refers to another variable.
    /// </summary>
    private static string NameOf(string key, YamlMappingNode map) =>
        key == "value"
        && map.Find("name").Text() is { } name
        && SecretPath().IsMatch(name)
        && !map.Find(key).TextOrNothing().StartsWith("$(", StringComparison.Ordinal)
            ? name
            : key;

    /// <summary>
    /// Matches a PEM private key, also in base64 at each of the three alignments, an age key, a Solana keypair and a Talos token.
    /// </summary>
    [GeneratedRegex(
        @"PRIVATE KEY-----(\s|\\n)+[A-Za-z0-9+/]{40}|UFJJVkFURSBLRVkt|BSSVZBVEUgS0VZLS|QUklWQVRFIEtFWS0|AGE-SECRET-KEY-[A-Z0-9-]{50}"
            + @"|\[\s*([0-9]{1,3}\s*,\s*){63}[0-9]{1,3}\s*\]|\n +token: ""?(?!abcdef)[a-z0-9]{6}\.[a-z0-9]{16}\b",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Key();

    [GeneratedRegex($@"({SecretName}|\.auth)$", RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)]
    private static partial Regex SecretPath();

    /// <summary>
    /// Matches a password in a URL, a setting such as TS_AUTHKEY=value or 'password: value', and the login in Agave's
    /// SOLANA_METRICS_CONFIG, except for those that Anza publishes.
    /// </summary>
    [GeneratedRegex(
        $@"://[^\s/:@]+:(?!\$\{{)[^\s/@]+@|{SecretName}[""']? ?(= ?|: +|:(?=""))[""']?(?!true|false|null|ENC\[)\w"
            + @"|\bu=(?!mainnet-beta_write,|testnet_write,|scratch_writer,)[\w-]+,p=\w",
        RegexOptions.CultureInvariant | RegexOptions.IgnoreCase
    )]
    private static partial Regex Login();

    [GeneratedRegex(@"^(machine:|cluster:|apiVersion: v1alpha1\b)", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex PatchStart();

    [GeneratedRegex("[A-Za-z0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex AlphanumericRun();

    [GeneratedRegex(@"^ *#(?!ENC\[).*", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex Comment();
}
