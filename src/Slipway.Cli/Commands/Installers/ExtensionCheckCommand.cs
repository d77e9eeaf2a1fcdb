using System.CommandLine;
using Slipway.Cli.Output.Views;
using Slipway.Extension.Checking;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Spectre.Console;

namespace Slipway.Cli.Commands.Installers;

internal sealed class ExtensionCheckCommand : SlipwayCommand
{
    private readonly FileArgument _image = new("image", "OCI layout: a folder or a .tar file", [".tar"]);

    private readonly Option<ReleaseVersion?> _talos = VersionOption.TalosLine("Talos version to check for");

    public ExtensionCheckCommand()
        : base("check", "Check a system extension image for content that Talos would reject or silently ignore")
    {
        Arguments.Add(_image);
        Options.Add(_talos);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway extension check slipway-xdp.tar --talos-version v1.13.9",
            "check paths, manifest, services and digests; exit code 3 on errors"
        ),
        new("slipway extension check layout -o json", "for a pipeline"),
    ];

    public override Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var name = context.Get(_image)!;
        var report = ExtensionChecker.Check(name, context.FullPath(name), context.Get(_talos), CheckLimits.Default);
        if (!report.Valid)
        {
            throw new BadInputException(report.Findings);
        }

        DiagnosticsView.Write(context.Output, report.Findings);
        context.Output.Write("ExtensionCheck", report, console =>
        {
            foreach (var image in report.Images)
            {
                console.WriteLine(
                    $"{name}: {image.Extension!.Name} {image.Extension.Version} for {image.Platform}, {image.Compressed:N0} bytes, "
                        + $"{image.Unpacked:N0} unpacked"
                );
                console.WriteLine($"  digest    {image.Digest}");
                console.WriteLine(
                    $"  Talos     {(image.Extension.TalosRange.Length > 0 ? image.Extension.TalosRange : "any")} (supported: "
                        + $"{string.Join(", ", image.TalosLines)})"
                );
                console.WriteLine($"  services  {(image.Services.Count > 0 ? string.Join(", ", image.Services) : "none")}");
            }
        });
        return Task.FromResult(ExitCodes.Ok);
    }
}
