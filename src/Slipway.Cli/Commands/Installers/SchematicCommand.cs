using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Identity;
using Slipway.Core.Installers;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Installers;

/// <summary>Prints the installer image and the schematic of each node. Computed locally; contacts no image factory.</summary>
internal sealed class SchematicCommand : SlipwayCommand
{
    private readonly NodesOption _nodes = new();

    public SchematicCommand()
        : base(
            "schematic",
            "Print the Image Factory schematic and installer image of each node. Nodes with the same installer are grouped"
        ) => Options.Add(_nodes);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway schematic -f cluster.yaml", "show the installer of each node, and its contents"),
        new(
            "slipway schematic -f cluster.yaml --node worker1 | curl --data-binary @- https://factory.talos.dev/schematics",
            "register the schematic with the Image Factory yourself; 'slipway up' normally does this"
        ),
        new("slipway schematic -f cluster.yaml -o json", "print JSON for a pipeline"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var spec = WithBaseInstallers(context, await LoadedSpec.LoadAsync(context, cancellationToken));
        var images = _nodes.Select(context, spec).Select(node => SelectInstaller(spec, node)).ToList();
        var groups = images.GroupBy(image => (image.Image, image.Schematic));
        context.Output.Text("Schematics", new InstallerList(images), () => string.Join("---\n", groups.Select(Text)));
        return ExitCodes.Ok;
    }

    /// <summary>Returns the spec with the installers that the user's base configs name, which 'slipway up' also keeps.</summary>
    private static ClusterSpec WithBaseInstallers(CommandContext context, LoadedSpec loaded)
    {
        var folder = loaded.Files;
        var findings = new List<Diagnostic>();
        var spec = BaseInstallers.Keep(loaded.Spec, folder.ReadBaseConfigs(loaded.Spec, findings), findings);
        DiagnosticsView.WriteOrThrow(context.Output, findings);
        return spec;
    }

    private static NodeInstaller SelectInstaller(ClusterSpec spec, NodeSpec node)
    {
        var image = NodeImage.Select(spec, node);
        return new NodeInstaller(
            node.Name,
            NodeIdentityCheck.TalosName(node.Role),
            image.Name,
            image.SchematicId,
            (image.Schematic ?? (image.ReferenceSchematic is { IsEmpty: false } first ? first : null))?.ToYaml(),
            image.KernelArguments,
            image.Extensions,
            ArgumentPlaces.Find(spec, node)
        )
        {
            IsBuiltByUp = image.IsBuiltByUp,
        };
    }

    /// <summary>Formats the schematic as YAML that an image factory accepts, with explanations as comments.</summary>
    private static string Text(IEnumerable<NodeInstaller> same)
    {
        var first = same.First();
        var contents = first.IsBuiltByUp
            ? $"# 'slipway up' builds it with:\n{Wanted(first)}"
            : $"# your own image; it must include:\n{Wanted(first)}";
        var what =
            first is { Schematic: not null, SchematicId: null }
                ? contents
                    + $"# a blank machine is first installed from schematic {Schematic.ComputeId(first.Schematic)}:\n{first.Schematic}"
            : first.Schematic is not null ? $"# schematic {first.SchematicId}\n{first.Schematic}"
            : first.SchematicId is not null ? $"# your own image, built from schematic {first.SchematicId}; its contents are unknown\n"
            : first.KernelArguments.Count + first.Extensions.Count > 0 ? contents
            : "# standard image, no schematic needed\n";
        var place =
            first.KernelArguments.Count > 0 && first.ArgumentPlace == ArgumentPlace.MachineConfig
                ? "# these nodes boot with GRUB: their kernel arguments are also in the machine config\n"
                : "";
        return $"# {string.Join(", ", same.Select(node => node.Node))}: {first.Image}\n{place}{what}";
    }

    private static string Wanted(NodeInstaller image) =>
        string.Concat(
            image
                .KernelArguments.Select(argument => $"#   kernel argument {argument}\n")
                .Concat(image.Extensions.Select(extension => $"#   extension {extension}\n"))
        );

    internal sealed record InstallerList(IReadOnlyList<NodeInstaller> Nodes);

    internal sealed record NodeInstaller(
        string Node,
        string Role,
        string Image,
        string? SchematicId,
        string? Schematic,
        IReadOnlyList<string> KernelArguments,
        IReadOnlyList<string> Extensions,
        ArgumentPlace ArgumentPlace
    )
    {
        internal bool IsBuiltByUp { get; init; }
    }
}
