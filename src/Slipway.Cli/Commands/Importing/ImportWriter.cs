using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Importing;
using Slipway.Core.Installers;
using Slipway.Core.Policies;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Importing;

/// <summary>Writes and validates the files of an import, and reports the result.</summary>
internal static class ImportWriter
{
    /// <returns>The exit code.</returns>
    public static async Task<int> WriteAsync(CommandContext context, string folder, ImportedSpec imported, Sops sops, Sensitive? secrets)
    {
        var files = imported.Files.ToDictionary(file => Path.Combine(folder, file.Key), file => file.Value);
        foreach (var (path, source) in imported.EncryptedSources)
        {
            var model = Path.GetFullPath(source, folder);
            files[Path.Combine(folder, path)] = new(sops.EncryptLike(model, RegularFile.ReadText(model), imported.Files[path].Reveal()));
        }

        var ignored = ListPossibleSecretFiles(imported);
        var forGit = imported.Files.Keys.Except(ignored).Select(path => Path.Combine(folder, path)).ToHashSet();
        if (secrets is not null)
        {
            files[Path.Combine(folder, "secrets.yaml")] = secrets;
        }

        var spec = Path.Combine(folder, GlobalOptions.DefaultFile);
        List<string> paths = [.. files.Keys.Append(spec).Order(StringComparer.Ordinal)];
        var elsewhere = secrets is null ? "import a copy of the tool's files in another directory" : "choose another directory with --dir";
        ThrowIfAnyExists(folder, paths, spec, elsewhere);

        var written = new List<string>();
        List<Diagnostic> errors;
        try
        {
            foreach (var (path, content) in files)
            {
                if (forGit.Contains(path))
                {
                    PrivateFiles.Write(path, content.Reveal());
                }
                else
                {
                    SecretFiles.Create(path, content);
                }

                written.Add(path);
            }

            errors = await ValidateAsync(context, folder, imported, sops);
            // Write the spec last, so that it never exists without the files that it references.
            PrivateFiles.Write(spec, WithNotes(imported, [.. errors.Select(WithoutValues)]));
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.LocalState)
        {
            written.ForEach(File.Delete);
            throw new SlipwayException(error.Reason, error.Message, error) { Hint = $"check free space and permissions, or {elsewhere}" };
        }

        var refused = errors.Select(error => $"{error}").ToList();
        var result = new Result(
            folder,
            [.. paths.Select(path => Path.GetRelativePath(folder, path))],
            [.. imported.Notes.Union(refused)],
            [.. imported.LeftOut.Union(refused)]
        );
        context.Output.Write("Import", result, paths);
        foreach (var note in result.Notes.Except(refused))
        {
            context.Output.Warn(note);
        }

        DiagnosticsView.Write(context.Output, errors.DistinctBy(error => $"{error}").ToList());
        AdviseOnSecrets(context, folder, ignored, hasSecretsFile: secrets is not null);
        if (result.LeftOut.Count > 0)
        {
            context.Output.Hint("the import is incomplete: the top of cluster.yaml lists what to add or correct before 'slipway up'");
            return ExitCodes.Failure;
        }

        context.Output.Hint(DescribeNextStep(imported, Path.GetRelativePath(context.Environment.WorkingFolder, spec)));
        return ExitCodes.Ok;
    }

    private static List<string> ListPossibleSecretFiles(ImportedSpec imported)
    {
        var known = imported.PlainSources.SelectMany(PlainSecrets.ListAlphanumericRuns).ToHashSet();
        return
        [
            .. from file in imported.Files
            where file.Key != ImportedSpecBuilder.StakeFile && !imported.EncryptedSources.ContainsKey(file.Key)
            where file.Key == ImportedVariables.File || PlainSecrets.MayAddSecret(file.Value.Reveal(), known)
            select file.Key,
        ];
    }

    private static void ThrowIfAnyExists(string folder, List<string> paths, string spec, string hint)
    {
        var taken = paths.FindAll(path => path == spec ? LoadedSpec.HasContent(path) : File.Exists(path));
        if (taken.Count > 0)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{taken[0]} already exists; nothing was written")
            {
                Found = ShortList.Names(taken.ConvertAll(path => Path.GetRelativePath(folder, path)), 10),
                Hint = hint,
            };
        }
    }

    private static void AdviseOnSecrets(CommandContext context, string folder, List<string> ignored, bool hasSecretsFile)
    {
        if (hasSecretsFile)
        {
            context.Output.Hint($"back up {Path.Combine(folder, "secrets.yaml")}: it holds all keys of the cluster");
        }

        if (ignored.Count > 0)
        {
            context.Output.Hint(
                $"these files may contain secrets, so a .gitignore keeps them out of git: {ShortList.Names(ignored, 10)}. A "
                    + "clone needs them: encrypt the ones that contain secrets with sops, then add all of them with 'git add -f'"
            );
        }
    }

    private static string DescribeNextStep(ImportedSpec imported, string spec)
    {
        var option = spec == GlobalOptions.DefaultFile ? "" : $" -f {ShellText.Quote(spec)}";
        if (imported.HasPlaceholders)
        {
            return $"'slipway validate{option}' lists the placeholders that need a value";
        }

        if (imported.Draft is null && !imported.ReplacesNetworking)
        {
            return $"'slipway plan{option}' shows what 'slipway up' would change in the cluster";
        }

        var commands = ListNextCommands(imported).Select(command => $"'{command}{option}'");
        return $"run {string.Join(", then ", commands)}, which shows its plan before it changes anything";
    }

    private static IEnumerable<string> ListNextCommands(ImportedSpec imported)
    {
        const string Up = "slipway up";
        var commands = imported.Draft is { } draft
            ? SpecWriter.ListNextCommands(draft, SpecWriter.NeedsRegistry(draft) || NamesInstallerOfValidator(imported))
            : [Up];
        return commands.Select(command =>
            imported.ReplacesNetworking && command.StartsWith(Up, StringComparison.Ordinal)
                ? $"{command} --allow-pod-network-outage"
                : command
        );
    }

    /// <summary>
    /// True if a validator node uses a custom installer that 'up' does not build. The import keeps such an installer, so it will lack an
    /// XDP filter that was requested with the import.
    /// </summary>
    private static bool NamesInstallerOfValidator(ImportedSpec imported) =>
        SpecReader.Read(GlobalOptions.DefaultFile, imported.Text).Spec is { } spec
        && ValidatorNodes.Find(spec).Any(node => !NodeImage.Select(spec, node).IsBuiltByUp);

    /// <summary>
    /// Formats an error for the header of cluster.yaml. Errors in other files are reduced to the file name, because they may quote a secret
    /// and cluster.yaml is committed to git.
    /// </summary>
    private static string WithoutValues(Diagnostic error) =>
        error.File == GlobalOptions.DefaultFile ? $"{error}" : $"{error.File} has errors: 'slipway validate' shows them";

    /// <summary>
    /// Returns the errors that 'slipway validate' would report, except those caused by placeholders. Omits line numbers, because the header
    /// notes shift the lines.
    /// </summary>
    private static async Task<List<Diagnostic>> ValidateAsync(CommandContext context, string folder, ImportedSpec imported, Sops sops)
    {
        var input = new SpecInput
        {
            File = GlobalOptions.DefaultFile,
            Text = imported.Text,
            Folder = folder,
            StateFolder = Path.Combine(folder, ".slipway"),
            Time = context.Environment.Time,
            Sops = sops,
            // Importing unencrypted files must not require a decryption key.
            SkipsEncryptedSecrets = true,
        };
        try
        {
            await using var session = ClusterSession.Load(input.ForCheck());
            return [];
        }
        catch (BadInputException error)
        {
            return
            [
                .. error
                    .Diagnostics.Where(found => found.Severity == Severity.Error && !imported.MayBeOfPlaceholder(found))
                    .Select(found => found with { Line = 0 }),
            ];
        }
    }

    private static string WithNotes(ImportedSpec imported, IReadOnlyList<string> errors)
    {
        var title = imported.LeftOut.Count + errors.Count > 0 ? "Made by 'slipway import', and INCOMPLETE:" : "Made by 'slipway import'.";
        var lines = imported.LeftOut.Union(errors).Union(imported.Notes).Prepend(title);
        return string.Concat(lines.Select(line => $"# {line.ReplaceLineEndings(" ")}\n")) + "\n" + imported.Text;
    }

    internal sealed record Result(string Folder, IReadOnlyList<string> Files, IReadOnlyList<string> Notes, IReadOnlyList<string> LeftOut);
}
