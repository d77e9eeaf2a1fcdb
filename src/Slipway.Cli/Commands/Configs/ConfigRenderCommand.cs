using System.CommandLine;
using Slipway.Cli.Commands.Access;
using Slipway.Cli.Commands.Network;
using Slipway.Cli.Completion;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Files;
using Slipway.Core.Identity;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Spectre.Console;

namespace Slipway.Cli.Commands.Configs;

/// <summary>Prints the machine configs that 'slipway up' would send. Uses the same code, but contacts no node.</summary>
internal sealed class ConfigRenderCommand : SlipwayCommand
{
    private readonly NodesOption _nodes = new();

    private readonly Option<ReleaseVersion?> _talos = VersionOption.Talos("render for this Talos version (default: the spec's version)");

    private readonly Option<bool> _reveal = new("--show-secrets") { Description = "include keys and tokens instead of masking them" };

    private readonly Option<string?> _folder = new("--output-dir")
    {
        Description = "write one NODE.yaml per node (mode 0600) to this directory instead of standard output",
        HelpName = "directory",
        CompletionSources = { FileCompletions.Folders },
    };

    public ConfigRenderCommand()
        : base("render", "Print the machine config of each node in the spec. Does not contact the cluster")
    {
        AddOptions(_nodes, _talos, _reveal, _folder);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway config render -f cluster.yaml --node worker1", "print the machine config of worker1, with secrets masked"),
        new(
            "slipway config render -f cluster.yaml --talos-version v1.14.0 --output-dir next",
            "before an upgrade: check and read the configs for the new version"
        ),
        new(
            "slipway config render -f cluster.yaml --show-secrets --output-dir configs",
            "write complete machine configs that you can apply with talosctl"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var talos = context.Get(_talos);
        await using var session = ClusterSession.Open(
            context,
            (await SpecInput.ReadAsync(context, cancellationToken)) with
            {
                Place = spec => talos is null ? spec : AtVersion(spec, talos),
            }
        );
        var reveal = context.Get(_reveal);
        var nodes = _nodes.Select(context, session.Spec);
        if (reveal)
        {
            AccessFile.RequireSecrets(session);
            // These configs can be applied to a node.
            SpecErrorRefusals.ThrowIfInConfigs(session.Desired, nodes);
        }

        var configs = nodes.Select(node => Render(session, node, reveal)).ToList();
        if (context.Get(_folder) is { } folder)
        {
            // Node names are DNS labels, so each path stays inside the folder.
            var files = configs
                .Select(config => config with { Path = Path.Combine(context.FullPath(folder), $"{config.Node}.yaml") })
                .ToList();
            Write(context, files, reveal);
        }
        else
        {
            RevealOption.Print(context, reveal, "RenderedConfigs", new Rendering(configs), () => Join(configs));
        }

        return ExitCodes.Ok;
    }

    private static RenderedConfig Render(ClusterSession session, NodeSpec node, bool reveal)
    {
        var config = session.Desired.Configs[node.Name].Reveal();
        return new RenderedConfig(
            node.Name,
            NodeIdentityCheck.TalosName(node.Role),
            session.Spec.TalosOf(node),
            null,
            reveal ? config : session.Desired.SecretPlaces.Redact(config)
        );
    }

    private static void Write(CommandContext context, List<RenderedConfig> files, bool reveal)
    {
        Action<string, Sensitive> write = reveal ? SecretFiles.Replace : (to, text) => PrivateFiles.Write(to, text.Reveal());
        files.ForEach(file => write(file.Path!, new Sensitive(file.Config!)));
        var written = files.ConvertAll(file => file with { Config = null });
        var masked = reveal ? "" : ", secrets masked";
        var lines = written.Select(config => $"{config.Path}: {config.Role}, Talos {config.Talos}, mode 0600{masked}");
        context.Output.Write("RenderedConfigs", new Rendering(written), lines);
    }

    /// <summary>
    /// Joins the configs for standard output. A single config is unchanged, so it can be piped. Several each get a header comment, because
    /// each has many YAML documents.
    /// </summary>
    private static string Join(IReadOnlyList<RenderedConfig> configs) =>
        configs is [var only]
            ? only.Config!
            : string.Join("---\n", configs.Select(config => $"# {config.Node}: {config.Role}, Talos {config.Talos}\n{config.Config}"));

    /// <summary>Returns the spec with another Talos version for all nodes, to preview the machine configs after an upgrade.</summary>
    /// <exception cref="BadInputException">Talos version not supported, or not compatible with the Kubernetes version.</exception>
    private ClusterSpec AtVersion(ClusterSpec spec, ReleaseVersion talos)
    {
        if (VersionTable.Known.Talos.IsOlder(talos))
        {
            throw TextFiles.Bad(_talos.Name, $"Talos {talos} is not supported", $"a release of {TalosRelease.SupportedRange}");
        }

        var release = TalosRelease.Assume(talos);
        return release.Supports(spec.Kubernetes)
            ? spec.At(talos)
            : throw TextFiles.Bad(
                _talos.Name,
                $"Talos {talos} does not support Kubernetes {spec.Kubernetes}, which the spec requires",
                $"Kubernetes {release.KubernetesRange}"
            );
    }

    internal sealed record Rendering(IReadOnlyList<RenderedConfig> Nodes);
}

/// <summary>The machine config of one node, as printed by <c>config render</c>.</summary>
/// <param name="Path">Output file; null when the config was printed.</param>
/// <param name="Config">Multi-document YAML; null when it was written to a file.</param>
internal sealed record RenderedConfig(string Node, string Role, ReleaseVersion Talos, string? Path, string? Config);
