using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Completion;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Files;
using Slipway.Core.Importing;
using Slipway.Core.Importing.Tools;
using Slipway.Core.Secrets;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;

namespace Slipway.Cli.Commands.Importing;

internal sealed class ImportCommand : SlipwayCommand
{
    private readonly Argument<string?> _file = new("file")
    {
        Description = "talhelper's talconfig.yaml or topf's topf.yaml (default: read a running cluster)",
        Arity = ArgumentArity.ZeroOrOne,
        CompletionSources = { FileCompletions.Source(".yaml", ".yml") },
    };

    private readonly TalosconfigOptions _talosconfig = new("talosconfig for the cluster, with the role os:admin");

    private readonly NodesOption _nodes = new("addresses of control planes (default: those in the talosconfig)");

    private readonly Option<string?> _folder = new("--dir")
    {
        Description =
            "directory for cluster.yaml, secrets.yaml and config patches; existing files are never replaced (default: "
            + "the current directory)",
        HelpName = "directory",
        CompletionSources = { FileCompletions.Folders },
    };

    private readonly DraftOptions _choices = new();

    private readonly Option<WantedCilium?> _cilium = CreateCiliumOption();

    public ImportCommand()
        : base(
            "import",
            "Generate a spec for a running Talos cluster. Can also convert the files of talhelper or topf. Changes nothing in the cluster. "
                + "Exits with code 1 if the spec is incomplete, or 5 if a node or the Kubernetes API is unreachable"
        )
    {
        Arguments.Add(_file);
        Arguments.Add(_choices.ValidatorArguments);
        AddOptions([.. _talosconfig.All, _nodes, _folder, .. ChoiceOptions]);
    }

    private IEnumerable<Option> ChoiceOptions => [_cilium, .. _choices.Options, _choices.Operators];

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway import --talosconfig ./talosconfig --dir solana",
            "import into ./solana; 'slipway plan -f solana/cluster.yaml' then shows what would change"
        ),
        new(
            "slipway import --cilium-version 1.16 --mtu 9000 --masquerade none --filter guard",
            "import a cluster without a CNI, and add Cilium 1.16, jumbo frames and the XDP filter to the spec"
        ),
        new(
            "slipway import talconfig.yaml",
            "write cluster.yaml next to talconfig.yaml, and list the settings that could not be converted"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (context.Settings.File is not null)
        {
            throw TextFiles.Bad(
                "--file",
                "an import reads no spec, and always writes cluster.yaml",
                null,
                "name the file of talhelper or topf without -f, as in 'slipway import talconfig.yaml'; for a "
                    + "running cluster, choose the directory with --dir"
            );
        }

        var file = context.Get(_file);
        var arguments = context.Get(_choices.ValidatorArguments) ?? [];
        if (file is null)
        {
            return await ImportClusterAsync(context, [], cancellationToken);
        }

        // With validator options, the parser mistakes the validator's first argument for the file argument.
        return _choices.HasValidator(context)
            ? await ImportClusterAsync(context, [file, .. arguments], cancellationToken)
            : await ImportFileAsync(context, file, cancellationToken);
    }

    private async Task<int> ImportFileAsync(CommandContext context, string file, CancellationToken cancellationToken)
    {
        if (context.Get(_choices.ValidatorArguments) is [var extra, ..])
        {
            throw TextFiles.Bad("import", $"unexpected argument '{extra}'", "one file of talhelper or topf");
        }

        _talosconfig.ThrowIfGiven(context, "a file is imported as it is, without contacting a cluster", [_nodes, .. ChoiceOptions]);
        if (context.Get(_folder) is not null)
        {
            throw TextFiles.Bad(
                "--dir",
                "the spec references config patches by their paths, so it is written next to the imported file",
                "no --dir"
            );
        }

        if (file == "-" || RegularFile.IsInherited(context.FullPath(file)))
        {
            throw TextFiles.Bad(
                file,
                "the spec is written next to the imported file, so a pipe cannot be imported",
                "a file in the tool's directory"
            );
        }

        var sops = new Sops(context.Environment.Variable);
        var place = Path.GetDirectoryName(context.FullPath(file))!;
        var text = await TextFiles.ReadAsync(context, file, cancellationToken);
        var folder = new ToolFolder(place, context.Environment.Variable) { Texts = { [context.FullPath(file)] = text } };
        var converted = ToolImport.Create(file, text, folder, sops.Read);
        var states = GitFiles.FindStates(folder.Texts.Keys);
        converted = converted with
        {
            PlainSources = [.. folder.Texts.Where(one => states[one.Key] != GitState.Ignored).Select(one => one.Value)],
        };
        return await ImportWriter.WriteAsync(context, place, converted, sops, secrets: null);
    }

    private async Task<int> ImportClusterAsync(CommandContext context, string[] validatorArguments, CancellationToken cancellationToken)
    {
        var choices = _choices.Read(context, validatorArguments);
        await using var known = _talosconfig.Open(context, context.Get(_nodes) ?? []);
        context.Output.Note($"using {known.Path}, context {known.Context}");
        var cluster = await new LiveClusterReader(context, known).ReadAsync(cancellationToken);
        choices = choices with { Cilium = ChooseCilium(context.Get(_cilium), cluster) };
        var imported = ClusterImport.Create(cluster, choices);
        if (choices.Cilium is { } cilium)
        {
            InitVersionChecks.WarnOfNewKernel(context, cluster.Nodes.Max(node => node.Talos)!, cilium);
        }

        if (choices.Validator is not null)
        {
            CheckValidator(context, imported);
        }

        var folder = context.FullPath(context.Get(_folder) ?? ".");
        var secrets = new Sensitive(SecretsYaml.Write(cluster.Secrets));
        var code = await ImportWriter.WriteAsync(context, folder, imported, new Sops(context.Environment.Variable), secrets);
        return cluster.Unread.Count > 0 ? ExitCodes.Unreachable : code;
    }

    /// <summary>Rejects invalid validator options before any file is written, so that the command can be run again.</summary>
    private void CheckValidator(CommandContext context, ImportedSpec imported)
    {
        var findings = DraftValidatorOptions.ReadDraft(Name, imported.Text).Findings;
        var ofValidator = findings.Where(finding => finding.Path.StartsWith("validators", StringComparison.Ordinal));
        DiagnosticsView.WriteOrThrow(context.Output, [.. ofValidator.Select(DraftValidatorOptions.ForCommandLine)]);
    }

    public static Option<WantedCilium?> CreateCiliumOption() =>
        WantedCilium.CreateOption(
            "Cilium version, as a minor or an exact version; 'slipway up' cannot later downgrade Cilium to an earlier minor version "
                + "(default: the running version, or the newest that is compatible with the cluster's Kubernetes)"
        );

    /// <summary>Chooses the Cilium version. A cluster that already runs the requested minor version keeps its patch release.</summary>
    public static ReleaseVersion? ChooseCilium(WantedCilium? wanted, LiveCluster cluster)
    {
        var running = LiveCilium.FindVersion(cluster.Cluster);
        return wanted is { IsExact: false } && wanted.Version.Line == running?.Line ? running : wanted?.Version;
    }
}

/// <summary>The directory that contains the files of talhelper or topf.</summary>
internal sealed class ToolFolder(string path, Func<string, string?> variable) : IToolFolder
{
    private const int Max = 10_000;

    /// <summary>The files that were read, by their full paths.</summary>
    public Dictionary<string, string> Texts { get; } = [];

    public IReadOnlyList<string> Files(string folder)
    {
        var root = Path.GetFullPath(folder, path);
        return Directory.Exists(root)
            ?
            [
                .. Directory
                    .EnumerateFiles(root, "*", SearchOption.AllDirectories)
                    .Where(file => Path.GetExtension(file) is ".yaml" or ".yml" or ".tpl")
                    .Take(Max)
                    .Select(file => Path.GetRelativePath(path, file))
                    .Order(StringComparer.Ordinal),
            ]
            : [];
    }

    public string? Variable(string name) => variable(name);

    public string? Read(string file)
    {
        try
        {
            var full = Path.GetFullPath(file, path);
            return Texts[full] = RegularFile.ReadText(full);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
