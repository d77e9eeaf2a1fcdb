using System.ComponentModel;
using Slipway.Core.Files;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Preparing;

/// <summary>The directory of cluster.yaml. Paths in the spec are relative to it, and not to the working directory.</summary>
/// <param name="file">The name of cluster.yaml in findings.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SpecFolder(string file, string folder)
{
    public string File { get; } = file;

    public string Path { get; } = folder;

    /// <summary>Called with the full path of each file that the spec references, before the file is read.</summary>
    public Action<string>? OnFile { get; init; }

    /// <summary>Decrypts SOPS files. If null, an encrypted file is passed on unchanged, and its parser reports it.</summary>
    internal SopsReader? Sops { get; init; }

    /// <summary>Called with the decrypted variables before any finding can quote them.</summary>
    internal Action<IEnumerable<Sensitive>>? OnSecrets { get; init; }

    /// <summary>Files that exist only in memory, by their paths in the spec.</summary>
    internal IReadOnlyDictionary<string, Sensitive>? InMemory { get; init; }

    /// <summary>Whether one of the files that were read is encrypted.</summary>
    internal bool HasDecrypted { get; private set; }

    public string Resolve(string path)
    {
        var full = UserPaths.Resolve(path, Path);
        OnFile?.Invoke(full);
        return full;
    }

    /// <summary>Reads a file that the spec references. If that fails, adds a finding and returns null.</summary>
    public PatchSource? Read(string path, int line, ICollection<Diagnostic> findings)
    {
        try
        {
            var full = Resolve(path);
            var stored = InMemory?.GetValueOrDefault(path)?.Reveal() ?? RegularFile.ReadText(full);
            var text = Sops?.Invoke(full, stored, findings) ?? stored;
            HasDecrypted |= text != stored;
            foreach (
                var finding in TypedText
                    .FindOddCharacters(path, text)
                    .Concat(FindCiphertext(path, text))
                    .Where(finding => !findings.Contains(finding))
            )
            {
                findings.Add(finding);
            }

            return new PatchSource(path, text) { IsDecrypted = text != stored };
        }
        catch (SlipwayException error)
        {
            var finding = Diagnostic.ForFile(
                path,
                error.Found is null ? error.Message : $"{error.Message}: {error.Found}",
                hint: error.Hint
            );
            if (!findings.Contains(finding))
            {
                findings.Add(finding);
            }

            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            findings.Add(
                Diagnostic.AtLine(
                    File,
                    line,
                    line > 0 ? 1 : 0,
                    $"cannot read {path}: {error.Message}",
                    hint: "paths are relative to the directory of this file"
                )
            );
            return null;
        }
    }

    /// <summary>Reads a patch from its file, or from the spec if it is inline.</summary>
    public PatchSource? Read(PatchRef patch, ICollection<Diagnostic> findings)
    {
        var source = patch.Path is { } path ? Read(path, patch.Line, findings) : new PatchSource(File, patch.Placed ?? patch.Inline ?? "");
        var open = source is null ? [] : Placeholders.Check(source).ToList();
        // Many nodes may reference the same file, so skip duplicate findings.
        open.Except(findings).ToList().ForEach(findings.Add);
        return open.Count == 0 ? source : null;
    }

    /// <summary>Reads the user's base machine config for each role. The value is null if Slipway generates the config.</summary>
    public Dictionary<NodeRole, PatchSource?> ReadBaseConfigs(ClusterSpec spec, ICollection<Diagnostic> findings) =>
        new()
        {
            [NodeRole.ControlPlane] = spec.Configs.ControlPlane is { } controlPlane ? Read(controlPlane, 0, findings) : null,
            [NodeRole.Worker] = spec.Configs.Worker is { } worker ? Read(worker, 0, findings) : null,
        };

    /// <exception cref="BadInputException">When one of <paramref name="findings"/> is an error.</exception>
    public static void ThrowIfErrors(IReadOnlyList<Diagnostic> findings)
    {
        if (findings.Any(finding => finding.Severity == Severity.Error))
        {
            throw new BadInputException(findings);
        }
    }

    /// <summary>
    /// Throws like <see cref="ThrowIfErrors"/>, but only if an error makes the whole spec unusable rather than blocking one kind of change.
    /// </summary>
    internal static void ThrowIfClosed(IReadOnlyList<Diagnostic> findings) =>
        ThrowIfErrors(findings.Any(finding => finding.ClosesFile) ? findings : []);

    private static IEnumerable<Diagnostic> FindCiphertext(string path, string text)
    {
        if (PlainSecrets.FindOrphanedCiphertext(text) is { } field)
        {
            const string Message = "this value is encrypted, but the file has no section 'sops' to decrypt it with";
            yield return Diagnostic.At(path, null, field, Message, hint: "restore the whole file") with
            {
                Stops = FaultScope.Configs,
            };
        }
    }
}
