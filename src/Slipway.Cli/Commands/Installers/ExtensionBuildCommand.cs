using System.CommandLine;
using Slipway.Cli.Completion;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Files;
using Slipway.Extension.Building;
using Slipway.Extension.Checking;
using Slipway.Extension.Oci;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Commands.Installers;

internal sealed class ExtensionBuildCommand : SlipwayCommand
{
    private readonly Option<string> _agent = new("--agent")
    {
        Description = "node agent (static executable)",
        DefaultValueFactory = _ => "artifacts/agent/xdp-agent",
        CompletionSources = { FileCompletions.Source("", ".bin") },
    };

    private readonly Option<string> _object = new("--object")
    {
        Description = "compiled filter (BPF object)",
        DefaultValueFactory = _ => "artifacts/bpf/solana_xdp.bpf.o",
        CompletionSources = { FileCompletions.Source(".o") },
    };

    private readonly Option<string> _target = new("--to")
    {
        Description = "output: a .tar file, or a folder for an OCI layout",
        DefaultValueFactory = _ => "slipway-xdp.tar",
        HelpName = "folder|file.tar",
        CompletionSources = { FileCompletions.Source(".tar") },
    };

    // Its version is slipway's own. Reading it from the manifest would cost every command the start of a YAML parser.
    private readonly Option<ImageReference?> _tag = ExtensionOptions.Reference(
        "--tag",
        $"image reference (default {ExtensionLayout.Name}:{BuildInfo.Version.Split('+')[0]})"
    );

    public ExtensionBuildCommand()
        : base("build", "Build the system extension image (reproducible)")
    {
        AddOptions(_agent, _object, _target, _tag);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway extension build", "package the output of image/build.sh as slipway-xdp.tar"),
        new("slipway extension build --to layout --tag registry.example/slipway-xdp:0.1.0", "write an OCI layout folder"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var (agent, program, target) = (context.Get(_agent)!, context.Get(_object)!, context.Get(_target)!);
        var content = new ExtensionContent
        {
            AgentFile = agent,
            Agent = await PartAsync(context, agent, cancellationToken),
            XdpObjectFile = program,
            XdpObject = await PartAsync(context, program, cancellationToken),
        };
        var image = ExtensionBuilder.Build(content, context.Get(_tag) ?? ExtensionBuilder.DefaultReference);
        var path = context.FullPath(target);
        await LayoutWriter.WriteAsync(image, path, cancellationToken);
        // Check the written image like any other.
        var report = ExtensionChecker.Check(target, path, null, CheckLimits.Default);
        DiagnosticsView.Write(context.Output, [.. report.Findings.Where(finding => finding.Severity == Severity.Warning)]);
        if (!report.Valid)
        {
            throw new BadInputException(report.Findings);
        }

        var built = new BuiltImage(
            target,
            image.Reference.ToString(),
            image.Manifest.Descriptor.Digest,
            $"{image.Platform.Os}/{image.Platform.Architecture}",
            image.Size
        );
        context.Output.Write("ExtensionImage", built, console =>
            console.WriteLine($"{target}: {built.Reference} for {built.Platform}, {built.Bytes:N0} bytes, {built.Digest}")
        );
        return ExitCodes.Ok;
    }

    private static async Task<byte[]> PartAsync(CommandContext context, string name, CancellationToken cancellationToken)
    {
        var path = context.FullPath(name);
        try
        {
            return RegularFile.ReadBytes(path);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw TextFiles.Bad(name, "file not found", null, "image/build.sh in Slipway's sources builds agent, filter and image");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw TextFiles.Bad(name, $"cannot be read: {error.Message}", null);
        }
    }

    private sealed record BuiltImage(string File, string Reference, string Digest, string Platform, long Bytes);
}
