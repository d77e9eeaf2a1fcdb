using Slipway.Core.Failures;
using Slipway.Core.Installers;
using Slipway.Core.Installers.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Brings images onto nodes, and remembers which node has which.</summary>
internal sealed class NodeImages(ITalosFleet fleet, UpgradeFile file, FactStore latest, EffectRecorder effects, RunLog log)
{
    public static NodeImages For(RunContext run) => new(run.Ports.Fleet, new(run.Folder), run.Facts, run.Effects, run.Log);

    /// <summary>The image comes onto the node, from wherever it is.</summary>
    public async Task<PulledImage> GetAsync(NodeSpec node, NodeImage image, CancellationToken cancellationToken)
    {
        if (image.Archive is not { } path)
        {
            return await fleet.Node(node).PullAsync(image.Reference, Progress(node), cancellationToken);
        }

        try
        {
            await using var archive = new ArchiveReader(path, latest.Local.Archives[path], Progress(node));
            var imported = await fleet.Node(node).ImportAsync(archive, cancellationToken);
            archive.RequireAll(node);
            return imported;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"{path} cannot be read: {error.Message}", error)
            {
                Node = node.Name,
                Hint = "the node was not upgraded; run the same command again when the file is readable",
            };
        }
    }

    /// <summary>An archive has the name that its maker gave it, which is the same for many.</summary>
    private string Identity(NodeImage image) => image.Archive is { } path ? latest.Local.Archives[path].Digest! : image.Reference;

    public async Task WriteAsync(
        NodeSpec node,
        NodeObservation before,
        NodeImage image,
        PulledImage pulled,
        CancellationToken cancellationToken
    )
    {
        var written = new UpgradeRecord(Identity(image), before.BootId);
        if (before.BootId is null || file.Read().GetValueOrDefault(node.Name) != written)
        {
            await effects.StepAsync(node.Name, $"write {image.Name} to the inactive boot partition", async () =>
            {
                await fleet.Node(node).UpgradeAsync(pulled, Progress(node), cancellationToken);
                file.Note(node.Name, written);
            });
        }
    }

    /// <summary>Upgrades a node that installs, drains and reboots by itself.</summary>
    public Task UpgradeAsync(NodeSpec node, PulledImage pulled, CancellationToken cancellationToken) =>
        fleet.Node(node).UpgradeAsync(pulled, Progress(node), cancellationToken);

    public Task RebootAsync(NodeSpec node)
    {
        log.Report(node, "rebooting into the new image");

        // Not cancelled by Ctrl-C: whether the call arrived must be known as well as it can be.
        return effects.StepAsync(node.Name, "reboot into the new image", () => fleet.Node(node).RebootAsync(CancellationToken.None));
    }

    /// <param name="image">The image that the node booted; null when it booted its former one again.</param>
    public void NoteBooted(NodeSpec node, NodeImage? image)
    {
        file.Note(node.Name, new UpgradeRecord(image is null ? UpgradeRecord.Former : Identity(image), WrittenIn: null));
        latest.Local = latest.Local with { Upgraded = file.Read() };
    }

    private Action<string> Progress(NodeSpec node) => line => log.Report(node, "upgrading", line);
}
