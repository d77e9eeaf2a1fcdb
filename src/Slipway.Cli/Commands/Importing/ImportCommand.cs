using System.CommandLine;
using Slipway.Cli.Completion;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Importing;
using Slipway.Core.Importing.Tools;
using Slipway.Core.Secrets;
using Slipway.MachineConfig;
using Spectre.Console;

namespace Slipway.Cli.Commands.Importing;

internal sealed class ImportCommand : SlipwayCommand
{
    private readonly Argument<string?> _file = new("file")
    {
        Description = "talconfig.yaml of talhelper or topf.yaml of topf; without it, a running cluster is read",
        Arity = ArgumentArity.ZeroOrOne,
        CompletionSources = { FileCompletions.Source(".yaml", ".yml") },
    };

    private readonly Option<string?> _talosconfig = new("--talosconfig")
    {
        Description = "access to the cluster, with the role os:admin (default: talosctl's file)",
        HelpName = "file",
        CompletionSources = { FileCompletions.Source("config", ".yaml") },
    };

    private readonly Option<string?> _context = new("--context")
    {
        Description = "talosconfig context (default: the current one)",
        HelpName = "name",
    };

    private readonly Option<string[]> _nodes = new("--node", "-n")
    {
        Description = "address of a control plane; repeatable (default: those in the talosconfig)",
        HelpName = "address",
    };

    private readonly Option<string?> _folder = new("--dir")
    {
        Description = "folder for cluster.yaml, secrets.yaml and patches; existing files are never replaced (default: this one)",
        HelpName = "folder",
        CompletionSources = { FileCompletions.Folders },
    };

    public ImportCommand()
        : base("import", "Write the spec of a running cluster, or of one that talhelper or topf describes; changes nothing in the cluster")
    {
        Arguments.Add(_file);
        AddOptions(_talosconfig, _context, _nodes, _folder);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway import --talosconfig ./talosconfig --dir solana",
            "'slipway plan -f solana/cluster.yaml' then shows what would change"
        ),
        new("slipway import talconfig.yaml", "writes cluster.yaml beside it, and lists what has no place in a spec"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (context.Get(_file) is { } file)
        {
            if (context.Get(_folder) is not null)
            {
                throw TextFiles.Bad("--dir", "the spec names patches by their paths, so it is written beside the file", "no --dir");
            }

            var place = Path.GetDirectoryName(context.FullPath(file))!;
            var text = await TextFiles.ReadAsync(context, file, cancellationToken);
            return Write(context, place, ToolImport.Create(file, text, new ToolFolder(place)), secrets: null);
        }

        var given = context.Get(_talosconfig);
        await using var known = TalosconfigNodes.Find(context, given, context.Get(_context), context.Get(_nodes) ?? [])
            ?? throw TextFiles.Bad("--talosconfig", "no talosconfig was found", "a file with access to the cluster");
        var cluster = await new LiveClusterReader(context, known).ReadAsync(cancellationToken);
        var imported = ClusterImport.Create(cluster);
        return Write(context, context.FullPath(context.Get(_folder) ?? "."), imported, new Sensitive(SecretsYaml.Write(cluster.Secrets)));
    }

    private static int Write(CommandContext context, string folder, ImportedSpec imported, Sensitive? secrets)
    {
        var files = imported.Files.ToDictionary();
        files["cluster.yaml"] = new Sensitive(WithNotes(imported));
        if (secrets is not null)
        {
            files["secrets.yaml"] = secrets;
        }

        var paths = files.ToDictionary(file => Path.Combine(folder, file.Key), file => file.Value);
        if (paths.Keys.FirstOrDefault(File.Exists) is { } taken)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{taken} already exists; nothing was written")
            {
                Hint = "choose another folder with --dir",
            };
        }

        foreach (var (path, content) in paths)
        {
            if (Path.GetFileName(path) == "cluster.yaml")
            {
                PrivateFiles.Write(path, content.Reveal());
            }
            else
            {
                SecretFiles.Create(path, content);
            }
        }

        var result = new Result(folder, [.. files.Keys.Order(StringComparer.Ordinal)], imported.Notes);
        context.Output.Write("Import", result, paths.Keys.Order(StringComparer.Ordinal));
        foreach (var note in imported.Notes)
        {
            context.Output.Warn(note);
        }

        context.Output.Hint("'slipway plan' shows what 'slipway up' would change in the cluster");
        return ExitCodes.Ok;
    }

    private static string WithNotes(ImportedSpec imported) =>
        string.Concat(imported.Notes.Select(note => $"# {note.ReplaceLineEndings(" ")}\n").Prepend("# Made by 'slipway import'.\n"))
        + "\n"
        + imported.Text;

    private sealed record Result(string Folder, IReadOnlyList<string> Files, IReadOnlyList<string> Notes);
}

/// <summary>The folder in which another tool keeps its files.</summary>
internal sealed class ToolFolder(string path) : IToolFolder
{
    private const int Most = 10_000;

    public IReadOnlyList<string> Files(string folder)
    {
        var root = Path.GetFullPath(folder, path);
        return Directory.Exists(root)
            ?
            [
                .. Directory
                    .EnumerateFiles(root, "*", SearchOption.AllDirectories)
                    .Where(file => Path.GetExtension(file) is ".yaml" or ".yml" or ".tpl")
                    .Take(Most)
                    .Select(file => Path.GetRelativePath(path, file))
                    .Order(StringComparer.Ordinal),
            ]
            : [];
    }

    public string? Read(string file)
    {
        try
        {
            return RegularFile.ReadText(Path.GetFullPath(file, path));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
