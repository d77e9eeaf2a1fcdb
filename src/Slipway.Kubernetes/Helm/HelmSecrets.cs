using System.Text.RegularExpressions;
using Slipway.Core.Access;
using Slipway.Core.Secrets;
using Slipway.MachineConfig;

namespace Slipway.Kubernetes.Helm;

/// <summary>Removes secrets from helm's output: kubeconfig credentials, PEM keys, passwords in URLs, bearer tokens.</summary>
internal sealed partial class HelmSecrets
{
    /// <summary>Limits the line length, because helm quotes a chart repository's whole response on one line.</summary>
    private const int LongestLine = 8 * 1024;

    private readonly IReadOnlyList<string> _values;
    private readonly QuotedSecrets? _sent;

    private HelmSecrets(IReadOnlyList<string> values, QuotedSecrets? sent = null)
    {
        _values = values;
        _sent = sent;
    }

    public static HelmSecrets None { get; } = new([]);

    /// <summary>Collects the secrets to remove: the client key as encoded in the kubeconfig. PEM keys are found by their format.</summary>
    /// <param name="sent">Values passed to helm, if any.</param>
    public static HelmSecrets In(KubernetesAccess access, Sensitive? sent) =>
        new([SecretsYaml.Encode(access.Client.Key!.Reveal())], sent is null ? null : QuotedSecrets.InValues(sent));

    /// <param name="sent">The values passed to a helm command that needs no cluster.</param>
    public static HelmSecrets InValues(Sensitive sent) => new([], QuotedSecrets.InValues(sent));

    public string Redact(string text)
    {
        text = _sent?.Mask(text) ?? text;
        text = _values.Aggregate(text, (current, value) => current.Replace(value, Sensitive.Mask, StringComparison.Ordinal));
        text = Pem().Replace(text, Sensitive.Mask);
        text = UserInfo().Replace(text, $"{Sensitive.Mask}@");
        text = Bearer().Replace(text, $"$1{Sensitive.Mask}");
        // Truncate only after masking, because a truncated secret would no longer be recognized.
        return text.Length <= LongestLine ? text : string.Join('\n', text.Split('\n').Select(Shorten));
    }

    private static string Shorten(string line) => line.Length <= LongestLine ? line : $"{line.AsSpan(0, LongestLine)}…";

    [GeneratedRegex(
        "-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----.*?(-----END [A-Z0-9 ]*PRIVATE KEY-----|$)",
        RegexOptions.Singleline | RegexOptions.CultureInvariant
    )]
    private static partial Regex Pem();

    // The match begins after '://', because a pattern that begins with the URL scheme can take hours on a long text.
    [GeneratedRegex(@"(?<=[a-z0-9+.-]://)[^\s/@:]+:[^\s/@]*@", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex UserInfo();

    [GeneratedRegex(@"(\bBearer\s+)[A-Za-z0-9._~+/-]+=*", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Bearer();
}
