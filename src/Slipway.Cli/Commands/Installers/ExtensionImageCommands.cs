using System.CommandLine;
using Slipway.Cli.Completion;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Filter;
using Slipway.Core.Preparing;
using Slipway.Extension.Building;
using Slipway.Extension.Checking;
using Slipway.Extension.Oci;
using Slipway.Extension.Pushing;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Spectre.Console;

namespace Slipway.Cli.Commands.Installers;

internal sealed class ExtensionBuildCommand : SlipwayCommand
{
    private const string Shape = "[registry/]name[:tag]";

    private readonly Option<string> _agent = new("--agent")
    {
        Description = "the XDP filter's agent (a static executable)",
        DefaultValueFactory = _ => "artifacts/agent/xdp-agent",
        CompletionSources = { FileCompletions.Source("", ".bin") },
    };

    private readonly Option<string> _object = new("--object")
    {
        Description = "the compiled XDP filter (a BPF object)",
        DefaultValueFactory = _ => "artifacts/bpf/solana_xdp.bpf.o",
        CompletionSources = { FileCompletions.Source(".o") },
    };

    private readonly Option<string?> _notices = new("--notices")
    {
        Description = "license notices for the agent's third-party code, to include in the image",
        HelpName = "file",
        CompletionSources = { FileCompletions.Source(".txt") },
    };

    private readonly Option<string> _target = new("--to")
    {
        Description = "output: a .tar file, or a directory for an OCI layout",
        DefaultValueFactory = _ => "slipway-xdp.tar",
        HelpName = "directory|file.tar",
        CompletionSources = { FileCompletions.Source(".tar") },
    };

    // The description uses a version constant, because reading the version from the extension's manifest would load a YAML parser at the
    // start of every command.
    private readonly Option<ImageReference?> _tag = ValueOption.Parsed(
        "--tag",
        Shape,
        $"image reference (default {ExtensionLayout.Name}:{FilterExtension.Version})",
        text => ImageReference.TryParse(text, out var reference) ? reference : null,
        text => $"'{text}' is not an image reference; expected {Shape}, for example registry.example/slipway-xdp:0.3.0"
    );

    public ExtensionBuildCommand()
        : base("build", "Build the XDP filter's system extension image. The build is reproducible")
    {
        AddOptions(_agent, _object, _notices, _target, _tag);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway extension build", "package the output of image/build.sh as slipway-xdp.tar"),
        new("slipway extension build --to layout --tag registry.example/slipway-xdp:0.3.0", "write an OCI layout directory"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var agent = context.Get(_agent)!;
        var program = context.Get(_object)!;
        var target = context.Get(_target)!;
        var content = new ExtensionContent
        {
            AgentFile = agent,
            Agent = ReadPart(context, agent),
            XdpObjectFile = program,
            XdpObject = ReadPart(context, program),
            Notices = context.Get(_notices) is { } notices ? ReadPart(context, notices) : null,
        };
        var image = ExtensionBuilder.Build(content, context.Get(_tag) ?? ExtensionBuilder.DefaultReference);
        var path = context.FullPath(target);
        await LayoutWriter.WriteAsync(image, path, cancellationToken);
        // Validate the written image with the same checks as 'slipway extension check'.
        var report = ExtensionChecker.Check(target, path, null, CheckLimits.Default);
        DiagnosticsView.Write(context.Output, [.. report.Findings.Where(finding => finding.Severity == Severity.Warning)]);
        SpecFolder.ThrowIfErrors(report.Findings);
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

    private static byte[] ReadPart(CommandContext context, string name)
    {
        var path = context.FullPath(name);
        try
        {
            return RegularFile.ReadBytes(path);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw TextFiles.Bad(
                name,
                "file not found",
                null,
                "image/build.sh in Slipway's sources builds the agent, the XDP filter and the image"
            );
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw TextFiles.Bad(name, $"cannot be read: {error.Message}", null);
        }
    }

    internal sealed record BuiltImage(string File, string Reference, string Digest, string Platform, long Bytes);
}

internal sealed class ExtensionCheckCommand : SlipwayCommand
{
    private readonly FileArgument _image = new("image", "OCI layout: a directory or a .tar file", [".tar"]);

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
            "check paths, manifest, services and digests; exits with code 3 if there are errors"
        ),
        new("slipway extension check layout -o json", "print JSON for a pipeline"),
    ];

    public override Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var name = context.Get(_image)!;
        var report = ExtensionChecker.Check(name, context.FullPath(name), context.Get(_talos), CheckLimits.Default);
        DiagnosticsView.WriteOrThrow(context.Output, report.Findings);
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

internal sealed class ExtensionPushCommand : SlipwayCommand
{
    private readonly FileArgument _image = new("image", "OCI layout: a directory or a .tar file", [".tar"]);

    private readonly Argument<string> _reference = new("reference") { Description = "destination: registry/name:tag" };

    public ExtensionPushCommand()
        : base("push", "Push an extension image to a registry. Uses your Docker or Podman login")
    {
        Arguments.Add(_image);
        Arguments.Add(_reference);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway extension push slipway-xdp.tar registry.example/slipway-xdp:0.3.0", "push after 'docker login registry.example'"),
        new(
            "slipway extension push slipway-xdp.tar localhost:5000/slipway-xdp:0.3.0",
            "push to a registry on localhost, which is contacted without TLS"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var name = context.Get(_image)!;
        var text = context.Get(_reference)!;
        if (!ImageReference.TryParse(text, out var reference) || reference is { Registry: null } or { Tag: null } or { Digest: not null })
        {
            throw new SlipwayException(FailureReason.BadInput, $"'{text}' is not a registry reference")
            {
                Expected = "registry.example/name:tag",
            };
        }

        var path = context.FullPath(name);
        var report = ExtensionChecker.Check(name, path, null, CheckLimits.Default);
        DiagnosticsView.WriteOrThrow(context.Output, report.Findings);
        var pushed = await PushAsync(context, path, reference, cancellationToken);
        var result = new PushSummary(reference.ToString(), $"{reference.Name}@{pushed.Digest}", pushed.Sent, pushed.Present, pushed.Bytes);
        context.Output.Write("ExtensionPush", result, console =>
            console.WriteLine(
                $"{result.Reference}: {result.Sent} blobs sent ({result.Bytes:N0} bytes), {result.Present} already present\n  pinned    "
                    + $"{result.Pinned}"
            )
        );
        return ExitCodes.Ok;
    }

    internal static async Task<PushResult> PushAsync(
        CommandContext context,
        string path,
        ImageReference reference,
        CancellationToken cancellationToken
    )
    {
        using var http = RegistryPusher.Client();
        var pusher = new RegistryPusher(http, registry => FindLogin(context, registry));
        return await pusher.PushAsync(path, reference, cancellationToken);
    }

    /// <summary>Finds the registry login in Docker's config file, then in Podman's (containers-auth.json(5)).</summary>
    private static RegistryCredential? FindLogin(CommandContext context, string registry)
    {
        var home = context.Environment.Variable("HOME") ?? "/";
        string?[] files =
        [
            context.Environment.Variable("DOCKER_CONFIG") is { Length: > 0 } own ? $"{own}/config.json" : $"{home}/.docker/config.json",
            context.Environment.Variable("REGISTRY_AUTH_FILE"),
            context.Environment.Variable("XDG_RUNTIME_DIR") is { Length: > 0 } runtime ? $"{runtime}/containers/auth.json" : null,
            $"{home}/.config/containers/auth.json",
        ];
        return files.OfType<string>().Select(file => DockerConfig.FindIn(file, registry)).FirstOrDefault(login => login is not null);
    }

    internal sealed record PushSummary(string Reference, string Pinned, int Sent, int Present, long Bytes);
}
