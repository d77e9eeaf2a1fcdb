using System.Text.RegularExpressions;
using Slipway.MachineConfig.Diagnostics;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Yaml;

/// <summary>Recognises files that SOPS has encrypted: their keys are readable and their values are not.</summary>
internal static partial class SopsFile
{
    private const string ValueStart = "ENC[";

    private const string Mark = $"{ValueStart}AES256_GCM,";

    /// <summary>False for a plain file that only quotes an encrypted one, as an inline manifest may.</summary>
    public static bool IsEncrypted(string text) => HasCiphertext(text) && (IsJson(text) ? JsonSection() : YamlSection()).IsMatch(text);

    public static bool HasCiphertext(string text) => text.Contains(Mark, StringComparison.Ordinal);

    public static bool IsCiphertext(YamlNode node) =>
        node is YamlScalarNode { Value: { } value } && value.StartsWith(ValueStart, StringComparison.Ordinal);

    public static bool IsJson(string text) => text.AsSpan().TrimStart() is ['{', ..];

    /// <summary>Reads the documents of a plain or encrypted file, without the section of sops; none when it is no YAML.</summary>
    public static IReadOnlyList<YamlNode> ReadDocuments(string text)
    {
        // With the whole mark, the parser would refuse the file as encrypted.
        var roots = YamlText.Load("", AsYaml(text).Replace(Mark, ValueStart, StringComparison.Ordinal), []);
        foreach (var root in roots.OfType<YamlMappingNode>())
        {
            root.Children.Remove("sops");
        }

        return roots;
    }

    /// <summary>Replaces the tabs with which sops indents JSON. No string of JSON has a bare tab.</summary>
    public static string AsYaml(string text) => IsJson(text) ? text.Replace('\t', ' ') : text;

    /// <summary>
    /// Writes the command that encrypts a file as one value. Parsed as YAML, it would be subject to rules that leave parts plain, and 1.10
    /// would become 1.1.
    /// </summary>
    /// <param name="isPartlyEncrypted">The command then decrypts into a pipe, so that a failure leaves the file as it is.</param>
    public static string WriteEncryptCommand(string file, bool isPartlyEncrypted = false)
    {
        const string Encrypt = "sops encrypt --input-type binary";
        var quoted = ShellText.Quote(file);
        return isPartlyEncrypted
            ? $"sops exec-file {quoted} {ShellText.Quote($"{Encrypt} --filename-override {quoted} --output {quoted} {{}}")}"
            : $"{Encrypt} --in-place {quoted}";
    }

    /// <summary>The error of a reader that does not decrypt; null when the file is not encrypted.</summary>
    public static Diagnostic? Finding(string file, string text) =>
        !IsEncrypted(text)
            ? null
            : Diagnostic.ForFile(
                file,
                $"{file} is encrypted by SOPS",
                "a decrypted file",
                $"pass <(sops decrypt {ShellText.Quote(file)}) instead of the file; for a spec, pipe the decrypted text into '-f -'"
            );

    [GeneratedRegex(@"^""?sops""?[ \t]*:", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex YamlSection();

    [GeneratedRegex(@"""sops""\s*:", RegexOptions.CultureInvariant)]
    private static partial Regex JsonSection();
}
