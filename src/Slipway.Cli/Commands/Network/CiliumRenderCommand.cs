using System.CommandLine;
using Slipway.Cli.Completion;
using Slipway.Cli.Composition;
using Slipway.Cli.Output;
using Slipway.Core.Cilium;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig;

namespace Slipway.Cli.Commands.Network;

/// <summary>Prints what helm makes of the chart and the values of the spec.</summary>
internal sealed class CiliumRenderCommand : SlipwayCommand
{
    private readonly Option<string?> _chart = new("--chart")
    {
        Description = "chart of Cilium as .tgz or folder, instead of the spec's; with it, no network is needed",
        HelpName = "path",
        CompletionSources = { FileCompletions.Source(".tgz") },
    };

    private readonly Option<bool> _reveal = RevealOption.Create();

    public CiliumRenderCommand()
        : base("render", "Print the Kubernetes objects of Cilium's chart; contacts no cluster")
    {
        AddOptions(_chart, _reveal);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway cilium render -f cluster.yaml --chart cilium-1.16.19.tgz", "without a network"),
        new("slipway cilium render -f cluster.yaml | grep -A200 'name: cilium-config'", "the configuration that agents read"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = ClusterSession.Open(context, (await SpecInput.ReadAsync(context, cancellationToken)).ForCheck());
        var spec = session.Spec;
        var reveal = context.Get(_reveal);
        var manifests = await session.Helm.RenderAsync(
            new HelmRendering(
                CiliumPlanner.Release,
                CiliumPlanner.ReleaseNamespace,
                context.Get(_chart) is { } chart ? Local(context.FullPath(chart)) : spec.Cilium.Chart,
                spec.Cilium.Version.ToString()[1..],
                spec.Kubernetes.ToString()[1..],
                // Mask the input, so that secrets cannot reach the output.
                new Sensitive(CiliumValues.ToYaml(CiliumValues.Explain(spec, reveal).Tree))
            ),
            cancellationToken
        );
        var shown = reveal ? manifests : ManifestText.MaskSecrets(manifests);
        RevealOption.Print(context, reveal, "CiliumManifests", new Rendering(spec.Cilium.Version.ToString(), shown), () => shown);
        return ExitCodes.Ok;
    }

    private static ChartSource Local(string path) => new(Directory.Exists(path) ? ChartSourceKind.Folder : ChartSourceKind.Archive, path);

    private sealed record Rendering(string Version, string Manifests);
}
