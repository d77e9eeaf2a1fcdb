using System.CommandLine;
using Slipway.Cli.Completion;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Installers;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Installers;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Editing;
using Slipway.Extension.Oci;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Commands.Installers;

internal sealed class ExtensionInstallerCommand : SlipwayCommand
{
    private readonly NodesOption _nodes = new("only these nodes (default: all validator nodes)");

    private readonly Option<string[]> _extensions = new("--extension")
    {
        Description =
            "extension image to include: a local .tar file, an OCI layout directory or an image reference; repeatable. Not needed for the "
            + "XDP filter or official extensions",
        HelpName = "path|reference",
        CompletionSources = { FileCompletions.Source(".tar") },
    };

    private readonly Option<string?> _push = new("--push")
    {
        Description =
            "push the installers to this repository; without a value, push them to the repository in the spec. Required for Talos versions "
            + "older than 1.13",
        HelpName = "registry/name",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string> _keys = new("--secure-boot-keys")
    {
        Description = "directory with the keys from 'talosctl gen secureboot uki' and 'talosctl gen secureboot pcr'",
        DefaultValueFactory = _ => InstallerRequest.DefaultKeysFolder,
        HelpName = "directory",
        CompletionSources = { FileCompletions.Folders },
    };

    private readonly Option<string> _target = new("--to")
    {
        Description = "output directory",
        DefaultValueFactory = _ => ClusterSpec.DefaultInstallerFolder,
        HelpName = "directory",
        CompletionSources = { FileCompletions.Folders },
    };

    private readonly Option<string?> _imager = new("--imager")
    {
        Description =
            $"path of Talos' imager, or of docker or podman to run the imager's container (default: ${Imager.Variable}, then imager, "
            + "docker or podman on the PATH)",
        HelpName = "path",
    };

    private readonly Option<bool> _print = new("--print") { Description = "print the commands without running them" };

    public ExtensionInstallerCommand()
        : base(
            "installer",
            "Build Talos installers with the XDP filter for a registry or for CI. Adds them to the spec, so that 'slipway up' builds none"
        )
    {
        AddOptions(_nodes, _push, _extensions, _keys, _target, _imager, _print);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway extension installer -f cluster.yaml",
            "build one .tar file for each group of nodes with the same settings; then run 'slipway up'"
        ),
        new(InstallerDelivery.PushExample, "after 'docker login registry.example', push the installers for the nodes to pull"),
        new("slipway extension installer -f cluster.yaml --print", "print the commands, to run them on a machine that has the imager"),
        new("slipway extension installer --extension ghcr.io/siderolabs/nvme-cli:v2.11", "choose the image of an extension yourself"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        var read = SpecReader.ReadForInstallers(input.File, input.Text);
        var spec = read.Spec?.WithArchives(path => UserPaths.Resolve(path, input.Folder)) ?? throw new BadInputException(read.Findings);
        DiagnosticsView.WriteRelevant(context, read.Findings);
        var requests = await CollectAsync(context, input, spec, cancellationToken);
        var target = context.FullPath(context.Get(_target)!);
        var keys = context.FullPath(context.Get(_keys)!);
        CheckKeys(context, requests, keys);
        if (File.Exists(target))
        {
            throw TextFiles.Bad("--to", $"{target} is a file", "a directory");
        }

        var imager = Imager.Find(context, context.Get(_imager), context.Get(_print));
        var pulled = requests.SelectMany(request => request.Extensions).Where(source => !source.IsLocal).Select(source => source.Place);
        if (imager?.IsEngine != false && pulled.FirstOrDefault(IsUnofficial) is { } own)
        {
            context.Output.Warn(
                "the imager's container cannot use your registry login or reach your localhost; if it cannot pull "
                    + $"{own}, pass the extension as a file"
            );
        }

        if (context.Get(_print) || imager is null)
        {
            var scripts = requests.Select(request => InstallerScript.Write(imager ?? new("docker"), request, input.Folder, target, keys));
            context.Output.Text(InstallerScript.Join(scripts));
            return context.Get(_print)
                ? ExitCodes.Ok
                : throw new SlipwayException(FailureReason.NotFound, "no imager found; no installer was built")
                {
                    Expected = "Talos' imager, docker or podman",
                    Hint = $"install docker or podman, set --imager or {Imager.Variable}, or run the commands above on another machine",
                };
        }

        var signing = InstallerRequest.SecureBootFiles.Select(name => Path.Combine(keys, name));
        var folder = ClusterFolder.Read(input.FullPath, spec, signing);
        folder.MakeSafeToCommit(context);
        var built = new List<BuiltInstaller>();
        foreach (var request in requests)
        {
            GitIgnore.TryAddImage(input.Folder, request.FileIn(target));
            var file = await imager.BuildAsync(
                request,
                target,
                keys,
                note: text => context.Output.Note($"{text}"),
                line: text => context.Output.Note($"  {text}"),
                cancellationToken
            );
            built.Add(await DeliverAsync(context, request, file, cancellationToken));
        }

        var lines = built.Select(one => $"{one.File}: Talos {one.Talos} for {string.Join(", ", one.Nodes)}, {one.Bytes:N0} bytes");
        var names = requests.Zip(built, (request, one) => (request, request.NameInSpec(input.Folder, one.File, one.Reference)));
        var isNamed = WriteSpec(context, input, names);
        context.Output.Write("Installers", new InstallerList(isNamed ? built.ConvertAll(one => one with { Named = true }) : built), lines);
        ReportNextStep(context, spec, requests, built, isNamed);
        return ExitCodes.Ok;
    }

    private static bool IsUnofficial(string image) => !image.StartsWith("ghcr.io/siderolabs/", StringComparison.Ordinal);

    /// <summary>Lists the installers to build. Nodes with the same settings and delivery method share one installer.</summary>
    private async Task<List<InstallerRequest>> CollectAsync(
        CommandContext context,
        SpecInput input,
        ClusterSpec spec,
        CancellationToken cancellationToken
    )
    {
        // Ignore xdp.mode here, so that the mode and the installer can be set in either order.
        List<NodeSpec> usual = [.. spec.Nodes.Where(node => ValidatorNodes.Contains(node) || NodeImage.Select(spec, node).IsBuiltHere)];
        var nodes = ChosenNodes.Select(spec, usual, context.Get(_nodes) ?? []);
        if (nodes.Count == 0)
        {
            throw TextFiles.Bad(
                input.File,
                "no node in the spec is a validator, so no node needs the XDP filter",
                "a worker with a validator's profile",
                $"give a worker 'profile: {ValidatorNodes.SuggestProfile(spec)}', or name a node with --node"
            );
        }

        CheckFormerInstallers(context, input.File, spec, nodes);
        var push = context.Parsed.GetResult(_push) is null ? null : context.Get(_push) ?? "";
        var sources = ExtensionSources.Read(context, spec, context.Get(_extensions) ?? [], AppContext.BaseDirectory, context.Get(_print));
        var requests = new List<InstallerRequest>();
        foreach (
            var same in nodes
                .Select(node => (node.Name, Image: NodeImage.Select(spec, node)))
                .GroupBy(node =>
                    (Tag: InstallerTag.For(node.Image, sources.Filter.Version), Delivery: InstallerDelivery.Choose(node.Image, push))
                )
        )
        {
            requests.Add(
                new InstallerRequest
                {
                    Image = same.First().Image,
                    Nodes = [.. same.Select(node => node.Name)],
                    Tag = same.Key.Tag,
                    Delivery = same.Key.Delivery,
                    Extensions = await sources.CollectAsync(same.First().Image, cancellationToken),
                }
            );
        }

        ThrowIfUndeliverable(input.File, requests, context.Get(_print));
        return requests;
    }

    /// <summary>
    /// Throws if the new installer would lose Secure Boot, and warns if it would lose the current installer's platform or contents. The new
    /// installer contains only what the spec lists. 'up' checks this too, but only after the build.
    /// </summary>
    private static void CheckFormerInstallers(CommandContext context, string file, ClusterSpec spec, IEnumerable<NodeSpec> nodes)
    {
        foreach (var same in nodes.GroupBy(node => NodeImage.Select(spec, node).Reference))
        {
            var unsigned = same.Where(node => !NodeImage.Select(spec, node).SecureBoot).Select(node => node.Name).ToList();
            if (NodeImage.NamesSecureBoot(same.Key) && unsigned.Count > 0)
            {
                throw TextFiles.Bad(
                    file,
                    $"{ShortList.Names(unsigned, 3)}: the installer {same.Key} is for Secure Boot, and the new one would not be signed",
                    "talos.secureBoot: true",
                    "set secureBoot under 'talos' of the cluster or of the node: with Secure Boot, a system from "
                        + "an unsigned installer does not boot"
                );
            }

            if (
                NodeImage.PlatformIn(same.Key) is { } platform
                && same.FirstOrDefault(node => LosesPlatform(spec, node, platform)) is { } first
            )
            {
                context.Output.Warn(
                    $"{first.Name}: the installer {same.Key} is for {platform}, and the new one would be for {first.Platform}; "
                        + $"to keep the platform, set 'platform: {platform}' under 'talos' of each such node, and run this again"
                );
            }

            var unlisted = same.Where(node => HasUnlistedSchematic(spec, node)).Select(node => node.Name).ToList();
            if (unlisted.Count > 0)
            {
                context.Output.Warn(
                    $"{ShortList.Names(unlisted, 3)}: the spec does not describe all contents of {same.Key}; list its extensions and "
                        + "kernel arguments under the node's 'talos', or 'slipway up' will refuse the new installer"
                );
            }
        }
    }

    private static bool LosesPlatform(ClusterSpec spec, NodeSpec node, string platform) =>
        node.Platform != platform && !NodeImage.Select(spec, node).KernelArguments.Contains($"talos.platform={platform}");

    private static bool HasUnlistedSchematic(ClusterSpec spec, NodeSpec node) =>
        NodeImage.Select(spec, node) is { SchematicId: { } id } image
        && id != Schematic.Empty.Id
        && id != new Schematic { KernelArguments = image.KernelArguments, Extensions = image.ListedExtensions }.Id
        && id != new Schematic { KernelArguments = node.KernelArgs, Extensions = node.Extensions }.Id;

    private static void ThrowIfUndeliverable(string file, List<InstallerRequest> requests, bool isPrinted)
    {
        if (!isPrinted && requests.Find(request => request.IsSent && !NodeImage.AcceptsArchive(request.Image.Talos)) is { } old)
        {
            throw TextFiles.Bad(
                file,
                $"{ShortList.Names(old.Nodes, 3)}: Talos {old.Image.Talos} accepts installers only from a registry",
                "--push with a repository that the nodes can pull from",
                InstallerDelivery.PushExample
            );
        }

        var named = requests.Where(request => request.Delivery.Kind is DeliveryKind.NamedArchive or DeliveryKind.NamedImage);
        if (named.GroupBy(request => request.Delivery).FirstOrDefault(same => same.Count() > 1) is { } shared)
        {
            var isArchive = shared.Key.Kind == DeliveryKind.NamedArchive;
            throw TextFiles.Bad(
                file,
                $"{(isArchive ? Path.GetFileName(shared.Key.Place) : shared.Key.Place)} cannot be shared by "
                    + $"{string.Join(" and ", shared.Select(request => request.Nodes[0]))}: their Talos versions, extensions, kernel "
                    + "arguments or Secure Boot settings differ",
                "one installer for each group of nodes with the same settings",
                isArchive
                    ? "remove installerArchive from the spec; this command then names one for each group"
                    : "add --push; each group then gets its own tag in that repository"
            );
        }
    }

    private void CheckKeys(CommandContext context, List<InstallerRequest> requests, string keys)
    {
        var missing = InstallerRequest.SecureBootFiles.Where(file => !File.Exists(Path.Combine(keys, file))).ToList();
        if (!requests.Exists(request => request.Image.SecureBoot))
        {
            return;
        }

        if (missing.Count == 0)
        {
            context.Output.Warn(
                $"the keys in {keys} sign the boot loader too: a machine whose firmware does not trust them will not boot after 'slipway "
                    + "up', not even into its previous system. Disks that are sealed to the TPM need the PCR key that sealed them"
            );
            return;
        }

        var problem = $"Secure Boot needs {string.Join(", ", missing)} in this directory";
        const string hint =
            "set --secure-boot-keys to the directory with the keys that the machines trust; new keys, from 'talosctl gen secureboot uki' "
            + "and 'talosctl gen secureboot pcr', must first be enrolled in each machine's firmware";
        if (!context.Get(_print))
        {
            throw TextFiles.Bad(keys, problem, "the keys that sign the installer", hint);
        }

        context.Output.Warn($"{keys}: {problem}; {hint}");
    }

    private static async Task<BuiltInstaller> DeliverAsync(
        CommandContext context,
        InstallerRequest request,
        string file,
        CancellationToken cancellationToken
    )
    {
        var image = request.Image;
        var reference = request.Image.Reference;
        if (
            request.Delivery.Kind == DeliveryKind.Push
            && ImageReference.TryParse($"{request.Delivery.Place}:{request.Tag}", out var tagged)
        )
        {
            context.Output.Note($"pushing {tagged}");
            // Pin the digest, so that 'up' detects a rebuilt installer as a change and nodes pull exactly this image.
            reference = $"{tagged}@{(await ExtensionPushCommand.PushAsync(context, file, tagged, cancellationToken)).Digest}";
        }

        return new BuiltInstaller(
            file,
            reference,
            Sent: request.IsSent,
            Named: request.Delivery.Kind is DeliveryKind.NamedArchive or DeliveryKind.NamedImage,
            image.Talos.ToString(),
            image.KernelArguments,
            request.Nodes,
            new FileInfo(file).Length,
            [.. request.Extensions.Select(source => source.Name)]
        );
    }

    /// <returns>False if the spec could not be edited, so the operator must add the installers to it.</returns>
    private static bool WriteSpec(CommandContext context, SpecInput input, IEnumerable<(InstallerRequest Request, InstallerName? Name)> all)
    {
        var changes = all.Where(pair => pair.Name is not null).ToList();
        if (changes.Count == 0)
        {
            return true;
        }

        var names = changes.SelectMany(pair => pair.Request.Nodes.Select(node => (node, pair.Name!))).ToDictionary();
        var summary = string.Join("; ", changes.Select(pair => Instruction(pair.Request, pair.Name!)));
        if (context.Settings.File == TextFiles.StandardInput || InstallerNames.With(input.File, input.Text, names) is not { } text)
        {
            context.Output.Warn($"{input.File} could not be edited; in the nodes' profile, or under their 'talos', {summary}");
            return false;
        }

        new SpecEdit(context.FullPath(input.File), input.Text, text, summary).Write();
        context.Output.Note($"{input.File}: {summary}");
        return true;
    }

    private static string Instruction(InstallerRequest request, InstallerName name) =>
        $"set {name.Key}: {name.Value} for {string.Join(", ", request.Nodes)}";

    private static void ReportNextStep(
        CommandContext context,
        ClusterSpec spec,
        List<InstallerRequest> requests,
        List<BuiltInstaller> built,
        bool isReady
    )
    {
        foreach (var (request, one) in requests.Zip(built))
        {
            if (request.Delivery.Kind == DeliveryKind.NamedImage)
            {
                isReady = false;
                context.Output.Warn(
                    $"not pushed: the spec names {one.Reference}. Add --push for a new tag in that repository, or overwrite the image: "
                        + InstallerScript.CopyCommand(one.File, one.Reference)
                );
            }
            else if (one.Sent && request.Image is { SecureBoot: true, IsOwn: false })
            {
                context.Output.Warn(
                    $"machines in maintenance mode first install {one.Reference}, which the Image Factory signs; if they trust only your "
                        + "keys, use --push, and --node for the nodes that are not validators"
                );
            }
            else if (one.Sent)
            {
                context.Output.Message($"{Path.GetFileName(one.File)} needs no registry: 'slipway up' sends it to the nodes");
            }
        }

        if (isReady)
        {
            var mode = spec.Xdp.Mode == FilterMode.Off ? "write 'xdp: {mode: observe}' into the spec, then " : "";
            context.Output.Notes.WriteLine($"next: {mode}{CommandPrinter.Line(context.Output.Notes, $"{AdvisedCommand.Up}")}");
        }
    }

    internal sealed record InstallerList(IReadOnlyList<BuiltInstaller> Installers);

    internal sealed record BuiltInstaller(
        string File,
        string Reference,
        bool Sent,
        bool Named,
        string Talos,
        IReadOnlyList<string> KernelArguments,
        IReadOnlyList<string> Nodes,
        long Bytes,
        IReadOnlyList<string> Extensions
    );
}
