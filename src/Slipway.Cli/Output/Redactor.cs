using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using Slipway.Core.Secrets;
using Slipway.MachineConfig;

namespace Slipway.Cli.Output;

/// <summary>
/// Masks registered secrets in output, in case one leaks despite being wrapped in <see cref="Sensitive"/>. A secret is matched as plain
/// text, in base64, and escaped for JSON or a shell; a PEM block is also matched line by line. If a whole config file is registered, only
/// the keys, tokens and secrets in it are masked. Thread-safe.
/// </summary>
public sealed partial class Redactor
{
    /// <summary>
    /// The minimum length of a registered secret. Shorter texts are ignored, because they would match inside ordinary words.
    /// </summary>
    internal const int Shortest = 8;

    private readonly Lock _lock = new();
    private readonly HashSet<string> _secrets = new(StringComparer.Ordinal);
    private volatile SecretSet _known = SecretSet.Nothing;

    public void Register(Sensitive? secret)
    {
        if (secret is not null)
        {
            Register([secret]);
        }
    }

    public void Register(IEnumerable<Sensitive> secrets)
    {
        lock (_lock)
        {
            foreach (var secret in secrets)
            {
                AddForms(secret.Reveal().Trim());
            }

            // Longest first, because a secret may contain another one.
            string[] sorted = [.. _secrets.OrderByDescending(text => text.Length).ThenBy(text => text, StringComparer.Ordinal)];
            _known = new SecretSet(sorted, SearchValues.Create([.. sorted.Select(Middle)], StringComparison.Ordinal));
        }
    }

    /// <summary>
    /// Replaces the set of registered secrets. Each session creates new client keys, so those of earlier sessions would otherwise
    /// accumulate.
    /// </summary>
    public void Replace(IEnumerable<Sensitive> secrets)
    {
        lock (_lock)
        {
            _secrets.Clear();
            Register(secrets);
        }
    }

    public void Register(SecretsBundle bundle) => Register(bundle.Secrets);

    public string Redact(string text)
    {
        var known = _known;
        if (known.Secrets.Length == 0 || !text.AsSpan().ContainsAny(known.Any))
        {
            return text;
        }

        var result = new StringBuilder(text);
        foreach (var secret in known.Secrets)
        {
            result.Replace(secret, Sensitive.Mask);
        }

        return result.ToString();
    }

    /// <summary>
    /// Returns the middle <see cref="Shortest"/> characters of a secret. <see cref="Redact"/> searches for these fragments first, to skip
    /// text that contains no secret. Building that search index from whole secrets would take longer than most commands run.
    /// </summary>
    private static string Middle(string secret) => secret.Substring((secret.Length - Shortest) / 2, Shortest);

    private void AddForms(string secret)
    {
        if (secret.Contains('\n', StringComparison.Ordinal) && !secret.StartsWith("-----BEGIN", StringComparison.Ordinal))
        {
            // A whole config or access file: redact only its keys and tokens.
            foreach (Match match in SecretValue().Matches(secret))
            {
                Add(match.Groups["value"].Value);
            }

            return;
        }

        Add(secret);
        Add(JsonEncodedText.Encode(secret).Value);
        Add(JsonEncodedText.Encode(secret, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value);
        Add(secret.Replace("'", @"'\''", StringComparison.Ordinal));
        Add(Convert.ToBase64String(Encoding.UTF8.GetBytes(secret)));
        // talosctl includes the last newline when it encodes PEM.
        Add(Convert.ToBase64String(Encoding.UTF8.GetBytes(secret + "\n")));
        if (!secret.Contains('\n', StringComparison.Ordinal))
        {
            return;
        }

        foreach (var line in secret.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            // Skip the BEGIN and END lines of PEM blocks.
            if (!line.StartsWith("-----", StringComparison.Ordinal))
            {
                Add(line);
            }
        }
    }

    [GeneratedRegex(
        """^[ \t-]*[\w-]*(key|token|secret)(-data)?\s*:\s*["']?(?<value>[^\s"'{}\[\],]{16,})""",
        RegexOptions.Multiline | RegexOptions.IgnoreCase
    )]
    private static partial Regex SecretValue();

    private void Add(string form)
    {
        if (form.Length >= Shortest)
        {
            _secrets.Add(form);
        }
    }

    private sealed record SecretSet(string[] Secrets, SearchValues<string> Any)
    {
        public static SecretSet Nothing { get; } = new([], SearchValues.Create(Array.Empty<string>(), StringComparison.Ordinal));
    }
}
