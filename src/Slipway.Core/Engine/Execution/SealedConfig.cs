using System.Buffers.Text;
using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Secrets;

namespace Slipway.Core.Running;

/// <summary>
/// Encrypts the stored previous machine configs, Helm values and validators if the cluster has encrypted files, because they contain the
/// values of those files.
/// </summary>
internal static class SealedConfig
{
    private const string Header = "# Encrypted with a key from the cluster's secrets, for 'slipway rollback'.\n";

    /// <param name="name">The node of a config, or the name of another file.</param>
    public static Sensitive Seal(DesiredState desired, string name, Sensitive plain) =>
        desired.HasEncryptedFiles && !IsSealed(plain.Reveal())
            ? new(Header + Convert.ToBase64String(SealedFiles.For(desired).Seal(name, [new(name, plain.Reveal(), default)])))
            : plain;

    /// <summary>Encrypts a file from a run of another state directory, if the file may contain secrets.</summary>
    public static SealedFile Seal(DesiredState desired, SealedFile file) =>
        FindName(file.Name) is { } name ? file with { Text = Seal(desired, name, new(file.Text)).Reveal() } : file;

    /// <summary>
    /// Encrypts the files that runs stored before the secrets were moved to SOPS. The caller must hold the state directory's lock.
    /// </summary>
    public static void SealEarlier(DesiredState desired, StateFolder folder)
    {
        foreach (var path in desired.HasEncryptedFiles ? ListPlainFiles(folder) : [])
        {
            try
            {
                var text = RegularFile.ReadText(path);
                // Encrypt only configs with the current CA. If the secrets were overwritten by mistake, a config with another CA is the
                // last copy of the cluster's keys.
                if (!IsConfig(path) || text.Contains(SecretsYaml.Encode(desired.TalosCa), StringComparison.Ordinal))
                {
                    PrivateFiles.Write(path, Seal(desired, FindName(path)!, new(text)).Reveal());
                }
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or SlipwayException)
            {
                // This must not stop a run. 'up' reports the files that remain unencrypted.
            }
        }
    }

    /// <summary>Lists the previous configs of all runs that are unencrypted or cannot be read.</summary>
    public static List<string> ListPlain(StateFolder folder) => [.. ListPlainFiles(folder).Where(IsConfig)];

    private static List<string> ListPlainFiles(StateFolder folder)
    {
        var everywhere = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 };
        var files = Directory.Exists(folder.Runs) ? Directory.EnumerateFiles(folder.Runs, "*", everywhere) : [];
        return [.. files.Where(path => FindName(path) is not null && IsPlain(path))];

        static bool IsPlain(string path)
        {
            try
            {
                return !IsSealed(RegularFile.ReadText(path));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                return File.Exists(path);
            }
        }
    }

    /// <summary>Decrypts a stored file. An unencrypted file is returned unchanged.</summary>
    /// <exception cref="SlipwayException">The file is damaged, or the secrets have changed.</exception>
    public static Sensitive Open(DesiredState desired, string name, Sensitive kept)
    {
        if (!IsSealed(kept.Reveal()))
        {
            return kept;
        }

        var text = kept.Reveal()[Header.Length..];
        return Base64.IsValid(text) && SealedFiles.For(desired).Open(name, Convert.FromBase64String(text)) is [var file]
            ? new(file.Text)
            : throw new SlipwayException(FailureReason.LocalState, $"the stored copy of {name} is damaged, or belongs to other secrets")
            {
                Hint = "undo the change in the spec, and run 'slipway up'",
            };
    }

    public static bool IsSealed(string text) => text.StartsWith(Header, StringComparison.Ordinal);

    private static bool IsConfig(string path) => Path.GetFileName(Path.GetDirectoryName(path)) == FormerFiles.Configs;

    /// <summary>Returns the name under which a run's file is encrypted; null for a file that holds no secrets.</summary>
    private static string? FindName(string path) =>
        path.Split('/') switch
        {
            [.., FileJournal.FormerFolder, FormerFiles.Configs, var config] => Path.GetFileNameWithoutExtension(config),
            [.., FileJournal.FormerFolder, (FormerFiles.Release or FormerFiles.Validators) and var name] => name,
            _ => null,
        };
}
