using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Commands.Importing;
using Slipway.Cli.Completion;
using Slipway.Cli.Composition;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Importing;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Exporting;

internal sealed class ExportCommand : SlipwayCommand
{
    private readonly TalosconfigOptions _talosconfig = new("export for the running cluster of this talosconfig instead of a spec");

    private readonly NodesOption _nodes = NodesOption.ForFinding();

    private readonly Option<string> _folder = new("--dir")
    {
        Description = "directory for the files; it must be empty or new",
        DefaultValueFactory = _ => "exported",
        HelpName = "directory",
        CompletionSources = { FileCompletions.Folders },
    };

    private readonly DraftOptions _choices = new();

    private readonly Option<WantedCilium?> _cilium = ImportCommand.CreateCiliumOption();

    public ExportCommand()
        : base(
            "export",
            "Write Talos patches, installer inputs, Cilium's Helm values and network policies as files. Prints the talosctl, helm and "
                + "kubectl commands that apply them. Changes nothing in the cluster"
        ) => AddOptions([.. _talosconfig.All, _nodes, _folder, .. ChoiceOptions]);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway export --filter guard --mtu 9000", "export the tuning, the XDP filter and Cilium for the cluster of your talosconfig"),
        new("slipway export -f cluster.yaml --dir talos", "export a spec, to build its cluster with talosctl, topf or Omni"),
    ];

    private IEnumerable<Option> ChoiceOptions => [_cilium, .. _choices.MachineOptions, _choices.Operators];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var folder = context.FullPath(context.Get(_folder)!);
        if (File.Exists(folder) || (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any()))
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{folder} already exists; nothing was written")
            {
                Hint = "delete it, or choose another directory with --dir",
            };
        }

        var cluster = await ReadAsync(context, cancellationToken);
        var export = await ExportFiles.CreateAsync(context, cluster, folder, cancellationToken);
        var script = new ExportScript(cluster, export).Write();
        export.Add(ExportFiles.Script, $"#!/usr/bin/env bash\n{script}");
        export.Write();
        if (cluster.Running is null && !File.Exists(cluster.Desired.SecretsPath))
        {
            // The script creates this file.
            GitIgnore.TryAdd(cluster.Desired.SecretsPath);
        }

        var notes = cluster.Notes.Concat(export.Notes).ToList();
        context.Output.Text("Export", new Result(folder, export.Paths, script, notes), () => script);
        notes.ForEach(context.Output.Warn);
        var run = $"bash {ShellText.Quote(Path.Combine(folder, ExportFiles.Script))}";
        context.Output.Hint($"review the files in {folder}, then run the commands above, or: {run}");
        return ExitCodes.Ok;
    }

    private async Task<ExportedCluster> ReadAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var known = _talosconfig.OpenInsteadOfSpec(context, context.Get(_nodes) ?? []);
        if (known is null)
        {
            var input = await SpecInput.ReadAsync(context, cancellationToken);
            _talosconfig.ThrowIfGiven(context, "cannot be combined with a spec, which has its own settings", [_nodes, .. ChoiceOptions]);
            return await ExportedCluster.FromSpecAsync(context, input);
        }

        var choices = _choices.Read(context, validatorArguments: []);
        context.Output.Note($"no spec: using {known.Path}, context {known.Context}");
        var running = await new LiveClusterReader(context, known).ReadAsync(cancellationToken);
        if (running.Unread is [var first, ..])
        {
            throw new SlipwayException(FailureReason.Unreachable, "nothing was exported, because a part of the cluster could not be read")
            {
                Found = first,
                Hint = "export again when all nodes and Kubernetes respond",
            };
        }

        choices = choices with { Cilium = ImportCommand.ChooseCilium(context.Get(_cilium), running) };
        return ExportedCluster.FromRunning(context, known, running, ClusterImport.Create(running, choices));
    }

    /// <param name="Files">Paths relative to the export directory.</param>
    internal sealed record Result(string Folder, IReadOnlyList<string> Files, string Commands, IReadOnlyList<string> Notes);
}
