using System.Text.Json.Nodes;
using Slipway.Cli.Commands.Network;
using Slipway.Cli.Input;
using Slipway.Cli.Installers;
using Slipway.Cli.Output;
using Slipway.Core.Cilium;
using Slipway.Core.Files;
using Slipway.Core.Installers;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Core.Support;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Exporting;

/// <summary>A Talos installer image that the exported script builds.</summary>
/// <param name="Profile">The path of the imager's profile in the export.</param>
internal sealed record ExportedInstaller(InstallerRequest Request, ImagerRun Run, string Profile);

/// <summary>The files of an export. Each is checked for secrets before any is written.</summary>
internal sealed class ExportFiles
{
    /// <summary>The directory in which the script writes credentials, complete machine configs and installers. Git ignores it.</summary>
    public const string Generated = "generated";

    /// <summary>The script that applies the export. Git ignores it, because it contains local paths.</summary>
    public const string Script = "apply.sh";

    public const string Values = "cilium/values.yaml";

    public const string Policies = "policies.yaml";

    private readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);

    private readonly List<string> _notes = [];

    private readonly List<ExportedInstaller> _installers = [];

    private readonly ExportedCluster _cluster;

    private readonly Redactor _redactor;

    private ExportFiles(ExportedCluster cluster, string folder, Redactor redactor)
    {
        _cluster = cluster;
        Folder = folder;
        _redactor = redactor;
    }

    public string Folder { get; }

    /// <summary>The paths of all exported files, relative to <see cref="Folder"/>.</summary>
    public IReadOnlyList<string> Paths => [.. _files.Keys.Union(ListExtensions().Select(PathOfExtension))];

    public IReadOnlyList<string> Notes => _notes;

    public IReadOnlyList<ExportedInstaller> Installers => _installers;

    /// <summary>The schematics to register with the image factory, keyed by their paths in the export.</summary>
    public Dictionary<string, Schematic> Schematics { get; } = [];

    /// <summary>The folder that receives a copy of the fake Cilium chart that simulated clusters use.</summary>
    public string ChartFolder => Path.Combine(Folder, Generated);

    public static async Task<ExportFiles> CreateAsync(
        CommandContext context,
        ExportedCluster cluster,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var export = new ExportFiles(cluster, folder, context.Output.Redactor);
        export.Add(".gitignore", $"/{Generated}/\n/{Script}\n");
        export.AddPatches();
        export.AddSchematics();
        await export.AddInstallersAsync(context, cancellationToken);
        export.AddValues();
        if (cluster.Desired.Policies.Count > 0)
        {
            export.Add(Policies, ManifestText.Write(cluster.Desired.Policies.Select(PolicyRenderCommand.WithReason)));
        }

        return export;
    }

    /// <summary>
    /// Returns the paths of a node's patches. There can be two, because Talos' merge cannot clear a value or shorten a list: the first
    /// patch deletes what the second sets.
    /// </summary>
    public static IReadOnlyList<string> ListPatches(ExportedNode node) =>
        node.Patches.Count == 1
            ? [$"patches/{node.Spec.Name}.yaml"]
            : [.. node.Patches.Select((_, index) => $"patches/{node.Spec.Name}/{index + 1}.yaml")];

    /// <exception cref="BadInputException">The file would hold a secret.</exception>
    public void Add(string path, string text)
    {
        if (_redactor.Redact(text) != text || PlainSecrets.HasKey(text))
        {
            throw Refuse(path, "a key, a value of an encrypted file, or the API key in xdp.stake.rpc");
        }

        _files[path] = text;
    }

    public void Write()
    {
        foreach (var (path, text) in _files.Where(file => file.Key != Script))
        {
            PrivateFiles.Write(Path.Combine(Folder, path), text);
        }

        foreach (var archive in ListExtensions())
        {
            File.Copy(archive, Path.Combine(Folder, PathOfExtension(archive)));
        }

        if (_cluster.Spec.Cilium.Chart.Kind == ChartSourceKind.StandIn)
        {
            StandInChart.Copy(ChartFolder, _cluster.Spec.Cilium.Version.ToString());
        }

        // The script comes last, so that an incomplete export cannot be applied.
        PrivateFiles.Write(Path.Combine(Folder, Script), _files[Script]);
    }

    /// <summary>Returns the path of an extension's archive in the export.</summary>
    public static string PathOfExtension(string archive) => $"installers/{Path.GetFileName(archive)}";

    private IEnumerable<string> ListExtensions() =>
        _installers.SelectMany(installer => installer.Run.Unpacked).Select(extension => extension.Archive).Distinct();

    private void AddPatches()
    {
        foreach (var node in _cluster.Nodes)
        {
            var hidden = ListHiddenValues(node);
            foreach (var (path, patch) in ListPatches(node).Zip(node.Patches))
            {
                if (hidden.Exists(value => patch.Reveal().Contains(value, StringComparison.Ordinal)))
                {
                    throw Refuse(path, $"a value from the config of {node.Spec.Name}, in a list that the patch has to replace");
                }

                AddYaml(path, patch.Reveal());
            }
        }
    }

    /// <summary>Lists the values in the node's running config that Slipway masks as secrets.</summary>
    private List<string> ListHiddenValues(ExportedNode node)
    {
        if (_cluster.Running?.Facts.Nodes.First(live => live.Name == node.Spec.Name).Config.Reveal() is not { } config)
        {
            return [];
        }

        var hidden = OperatorFiles.FindHidden(config, ConfigRedactor.Redact(config)).Select(value => value.Reveal());
        return [.. hidden.Where(value => value.Length >= Redactor.Shortest && value != CiliumPlanner.ReleaseNamespace)];
    }

    private void AddSchematics()
    {
        var images = _cluster
            .Nodes.Where(node => _cluster.Running is null || node is { NeedsUpgrade: true, Image.Archive: null })
            .Select(node => node.Image.ReferenceSchematic);
        foreach (var schematic in images.OfType<Schematic>().Where(schematic => !schematic.IsEmpty))
        {
            var path = $"installers/schematic-{schematic.Id[..8]}.yaml";
            Schematics[path] = schematic;
            AddYaml(path, schematic.ToYaml());
        }
    }

    /// <summary>
    /// Adds the installers that 'up' would send as archives. talosctl cannot send an archive to a node, so the script pushes them to a
    /// registry.
    /// </summary>
    private async Task AddInstallersAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var nodes = _cluster.Nodes.Where(node => node is { NeedsUpgrade: true, Image.Archive: not null }).ToList();
        if (nodes.Count == 0)
        {
            return;
        }

        var sources = ExtensionSources.Read(context, _cluster.Spec, [], AppContext.BaseDirectory, isPrinted: false);
        foreach (var same in nodes.GroupBy(node => InstallerTag.For(node.Image, sources.Filter.Version)))
        {
            var request = new InstallerRequest
            {
                Image = same.First().Image,
                Nodes = [.. same.Select(node => node.Spec.Name)],
                Tag = same.Key,
                Delivery = new(DeliveryKind.NewArchive, ""),
                Extensions = await sources.CollectAsync(same.First().Image, cancellationToken),
            };
            var work = Path.Combine(Folder, Generated, $"installer-{same.Key}");
            var run = new Imager("docker").Prepare(request, work, $"{work}/out", context.FullPath(InstallerRequest.DefaultKeysFolder));
            var path = $"installers/profile-{same.Key}.yaml";
            _installers.Add(new(request, run, path));
            AddYaml(path, run.Profile);
        }
    }

    private void AddValues()
    {
        var masked = CiliumValues.Explain(_cluster.Spec, reveal: false);
        if (JsonNode.DeepEquals(masked.Tree, _cluster.Desired.CiliumValues))
        {
            Add(Values, masked.ToYaml());
            return;
        }

        Add(Values, CiliumValues.ToYaml(MaskedRendering.RemoveSecrets(_cluster.Desired.CiliumValues, masked.Tree)));
        if (_cluster.Running is null)
        {
            _notes.Add($"{Values} lacks the entries of cilium.values that may be secrets: give them to helm in another file");
        }
    }

    private void AddYaml(string path, string text)
    {
        // A known secret is left to Add, which says where it comes from.
        if (_redactor.Redact(text) == text && PlainSecrets.Find(text) is [var field, ..])
        {
            throw Refuse(path, field);
        }

        Add(path, text);
    }

    private static BadInputException Refuse(string path, string secret) =>
        TextFiles.Bad(
            path,
            $"this file would hold a secret ({secret}), so nothing was exported",
            null,
            "export a spec without that setting, and add the setting to your own patches"
        );
}
