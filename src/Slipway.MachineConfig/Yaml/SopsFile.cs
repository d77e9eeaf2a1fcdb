using System.Text.RegularExpressions;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.MachineConfig.Yaml;

/// <summary>Recognises files that SOPS has encrypted: their keys are readable and their values are not.</summary>
internal static partial class SopsFile
{
    public static bool IsEncrypted(string text) => text.Contains("ENC[AES256_GCM,", StringComparison.Ordinal) && Section().IsMatch(text);

    /// <summary>The finding that tells how to decrypt the file; null when it is not encrypted.</summary>
    public static Diagnostic? Finding(string file, string text) =>
        !IsEncrypted(text)
            ? null
            : Diagnostic.ForFile(
                file,
                $"{file} is encrypted by SOPS",
                "a decrypted file",
                $"decrypt it for one run: name /dev/fd/9 in place of {file}, and run slipway … 9< <(sops decrypt {ShellText.Quote(file)})"
            );

    /// <summary>The indentation has no line breaks, or many blank lines would take quadratic time.</summary>
    [GeneratedRegex(@"^[ \t{]*""?sops""?\s*:|, ?""sops"":", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex Section();
}
