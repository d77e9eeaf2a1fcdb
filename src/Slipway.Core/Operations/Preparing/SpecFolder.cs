using System.ComponentModel;
using Slipway.Core.Files;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Preparing;

/// <summary>Where cluster.yaml lies: the paths in it are relative to that folder, not to where the user stands.</summary>
/// <param name="file">The name of cluster.yaml in findings.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SpecFolder(string file, string folder)
{
    public string File { get; } = file;

    public string Path { get; } = folder;

    /// <summary>Gets the full path of each file that the spec names, before the file is read.</summary>
    public Action<string>? OnFile { get; init; }

    /// <summary>Null leaves an encrypted file as it is, and its parser then reports it.</summary>
    internal SopsReader? Sops { get; init; }

    /// <summary>Gets decrypted variables before any finding can quote them.</summary>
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

    /// <summary>Null, and a finding, when the file cannot be read.</summary>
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

    /// <summary>A patch from its file, or from the spec itself.</summary>
    public PatchSource? Read(PatchRef patch, ICollection<Diagnostic> findings)
    {
        var source = patch.Path is { } path ? Read(path, patch.Line, findings) : new PatchSource(File, patch.Placed ?? patch.Inline ?? "");
        var open = source is null ? [] : Placeholders.Check(source).ToList();
        // Many nodes may name the same file.
        open.Except(findings).ToList().ForEach(findings.Add);
        return open.Count == 0 ? source : null;
    }

    /// <summary>The user's machine config by role; null where one is generated.</summary>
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

    /// <summary>As <see cref="ThrowIfErrors"/>, but lets those errors pass that stop only one change.</summary>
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
