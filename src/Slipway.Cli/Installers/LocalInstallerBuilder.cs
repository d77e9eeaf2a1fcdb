using System.Collections.Concurrent;
using Slipway.Cli.Commands;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Installers;

/// <summary>Builds the installers of 'up' with Talos' imager, as 'extension installer' does without options.</summary>
internal sealed class LocalInstallerBuilder(CommandContext context, string specFolder) : IInstallerBuilder
{
    /// <summary>The number of the imager's last output lines that are shown if it fails.</summary>
    private const int MaxLines = 20;

    private string Keys => Path.Combine(specFolder, InstallerRequest.DefaultKeysFolder);

    public void Check(ClusterSpec spec, NodeImage image) => FindInputs(image);

    public async Task BuildAsync(ClusterSpec spec, NodeImage image, CancellationToken cancellationToken)
    {
        var (imager, filter) = FindInputs(image);
        var request = new InstallerRequest
        {
            Image = image,
            Nodes = [],
            Tag = InstallerTag.For(image, image.FilterVersion),
            Delivery = new(DeliveryKind.NamedArchive, image.Archive!),
            Extensions = await new ExtensionSources(context, spec, [filter]).CollectAsync(image, cancellationToken),
        };
        GitIgnore.TryAddImage(specFolder, image.Archive!);

        // The imager prints the kernel arguments, which may be secret, so its output stays out of the journal.
        var lines = new ConcurrentQueue<string>();
        try
        {
            await imager.BuildAsync(request, spec.InstallerFolder, Keys, note: _ => { }, lines.Enqueue, cancellationToken);
        }
        catch (SlipwayException)
        {
            foreach (var line in lines.TakeLast(MaxLines))
            {
                context.Output.Note($"  {line}");
            }

            throw;
        }
    }

    private (Imager Imager, ExtensionSource Filter) FindInputs(NodeImage image)
    {
        try
        {
            var imager = FindImager(image);
            ThrowIfKeysAreMissing(image);
            return (imager, FindFilter(image));
        }
        catch (BadInputException error)
        {
            var finding = error.Diagnostics[0];
            var hint = finding.Hint ?? $"correct or remove {finding.File}";
            throw Refuse(image, $"{finding.File}: {finding.Message}", finding.Expected, hint);
        }
    }

    private Imager FindImager(NodeImage image) =>
        Imager.Find(context, given: null, isPrinted: false)
        ?? throw Refuse(
            image,
            "neither Docker nor Podman was found",
            "docker, podman or Talos' imager",
            $"install Docker or Podman, or set {Imager.Variable}; to build the installer on another machine, "
                + $"run '{InstallerTag.PushCommand}' there"
        );

    private void ThrowIfKeysAreMissing(NodeImage image)
    {
        var missing = InstallerRequest.SecureBootFiles.Where(file => !File.Exists(Path.Combine(Keys, file))).ToList();
        if (image.SecureBoot && missing.Count > 0)
        {
            throw Refuse(
                image,
                $"Secure Boot needs {string.Join(", ", missing)} in {Keys}",
                "the signing keys that the machines trust",
                $"copy the keys there, or run '{InstallerTag.Command} --secure-boot-keys DIRECTORY'"
            );
        }
    }

    /// <summary>
    /// Finds the filter's extension file. Skips files with other versions, because the installer's name includes the filter version.
    /// </summary>
    private ExtensionSource FindFilter(NodeImage image)
    {
        string[] folders = [context.Environment.WorkingFolder, specFolder, AppContext.BaseDirectory];
        var files = folders.Select(folder => Path.Combine(folder, ExtensionSources.FilterFile)).Distinct().Where(File.Exists);
        var others = new List<string>();
        foreach (var file in files)
        {
            var source = ExtensionSources.Read(context, file);
            if (source.Name == FilterExtension.Name && source.Version == image.FilterVersion)
            {
                return source;
            }

            others.Add($"{file} holds {source.Name} {source.Version}");
        }

        var problem =
            others.Count > 0
                ? string.Join(", and ", others)
                : $"{ExtensionSources.FilterFile} is neither next to the spec nor next to slipway";
        var hint = FilterExtension.HasVersion(FilterExtension.Version, image.FilterVersion!)
            ? ExtensionSources.BuildHint
            : $"remove xdp.version from the spec, or put the {ExtensionSources.FilterFile} of that version next to the spec";
        throw Refuse(image, problem, $"the extension {FilterExtension.Name} {image.FilterVersion}", hint);
    }

    private static SlipwayException Refuse(NodeImage image, string problem, string? expected, string hint) =>
        new(FailureReason.Preflight, $"cannot build the installer {image.Name}: {problem}") { Expected = expected, Hint = hint };
}
