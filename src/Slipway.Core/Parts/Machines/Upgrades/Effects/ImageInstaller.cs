using Slipway.Core.Draining.Effects;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Gets an image onto a node and reboots the node into it.</summary>
internal sealed class ImageInstaller(NodeImages images, UpgradeRequest request, NodeDrain drain, DrainedReboot drained)
{
    public static ImageInstaller For(RunContext run) =>
        new(NodeImages.For(run), UpgradeRequest.For(run), NodeDrain.For(run), DrainedReboot.For(run));

    /// <returns>Whether the node was ours to drain; one of Talos up to 1.12 does that itself.</returns>
    public async Task<bool> RunAsync(NodeSpec node, NodeObservation before, NodeImage image, CancellationToken cancellationToken)
    {
        PulledImage pulled = default;
        var isUnderWay = await request.SendAsync(
            node,
            before,
            image,
            async () => pulled = await images.GetAsync(node, image, cancellationToken),
            cancellationToken
        );
        if (isUnderWay)
        {
            return false;
        }

        if (pulled.DoesTheRest)
        {
            await drain.AwaitValidatorAsync(node, cancellationToken);
            await drained.AwaitQuorumAsync(node, before, cancellationToken);
            await request.SendAsync(node, before, image, () => images.UpgradeAsync(node, pulled, cancellationToken), cancellationToken);
            return false;
        }

        // After the image is there, which takes longest and is what fails: no pod is moved for an image that cannot be had.
        await drained.RunAsync(
            node,
            before,
            async () =>
            {
                if (
                    !await request.SendAsync(
                        node,
                        before,
                        image,
                        () => images.WriteAsync(node, before, image, pulled, cancellationToken),
                        cancellationToken
                    )
                )
                {
                    await drained.AwaitQuorumAsync(node, before, cancellationToken);
                    await request.SendAsync(node, before, image, () => images.RebootAsync(node), cancellationToken);
                }
            },
            cancellationToken
        );
        return true;
    }

    /// <param name="image">The image that the node booted; null when it booted its former one again.</param>
    public void NoteBooted(NodeSpec node, NodeImage? image) => images.NoteBooted(node, image);
}
