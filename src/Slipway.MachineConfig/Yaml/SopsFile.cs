using System.Text.RegularExpressions;
using Slipway.MachineConfig.Diagnostics;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Yaml;

/// <summary>Recognises files that SOPS has encrypted: their keys are readable and their values are not.</summary>
internal static partial class SopsFile
{
    private const string ValueStart = "ENC[";

    private const string Mark = $"{ValueStart}AES256_GCM,";

    /// <summary>
    /// True if SOPS encrypted this file. False for a plain file that only embeds encrypted text, for example in an inline manifest.
    /// </summary>
    public static bool IsEncrypted(string text) => HasCiphertext(text) && (IsJson(text) ? JsonSection() : YamlSection()).IsMatch(text);

    public static bool HasCiphertext(string text) => text.Contains(Mark, StringComparison.Ordinal);

    public static bool IsCiphertext(YamlNode node) =>
        node is YamlScalarNode { Value: { } value } && value.StartsWith(ValueStart, StringComparison.Ordinal);

    public static bool IsJson(string text) => text.AsSpan().TrimStart() is ['{', ..];

    /// <summary>Reads the documents of a plain or encrypted file, without the sops section; empty if the file is not YAML.</summary>
    public static IReadOnlyList<YamlNode> ReadDocuments(string text)
    {
        // Shorten the ciphertext marker, or the parser would reject the file as encrypted.
        var roots = YamlText.Load("", AsYaml(text).Replace(Mark, ValueStart, StringComparison.Ordinal), []);
        foreach (var root in roots.OfType<YamlMappingNode>())
        {
            root.Children.Remove("sops");
        }

        return roots;
    }

    /// <summary>Replaces the tabs that sops uses to indent JSON. This is safe because JSON strings cannot contain literal tabs.</summary>
    public static string AsYaml(string text) => IsJson(text) ? text.Replace('\t', ' ') : text;

    /// <summary>
    /// Returns the command that encrypts a file as one binary value. If sops parsed the file as YAML, its rules could leave parts
    /// unencrypted, and 1.10 would become 1.1.
    /// </summary>
    /// <param name="isPartlyEncrypted">
    /// True if the file is already partly encrypted. The command then decrypts it into a pipe first, so that a failure leaves the file
    /// unchanged.
    /// </param>
    public static string WriteEncryptCommand(string file, bool isPartlyEncrypted = false)
    {
        const string Encrypt = "sops encrypt --input-type binary";
        var quoted = ShellText.Quote(file);
        return isPartlyEncrypted
            ? $"sops exec-file {quoted} {ShellText.Quote($"{Encrypt} --filename-override {quoted} --output {quoted} {{}}")}"
            : $"{Encrypt} --in-place {quoted}";
    }

    /// <summary>Returns the error for an encrypted file that the caller cannot decrypt; null if the file is not encrypted.</summary>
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
