using Grpc.Core;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Api;

/// <summary>Manages the images on a node. Most methods use ImageService (since Talos 1.13) and cover only Talos' system images.</summary>
public sealed class ImagesApi(TalosConnection connection)
{
    private readonly Wire.Machine.ImageService.ImageServiceClient _images = new(connection.Invoker);

    /// <summary>containerd namespace for installers.</summary>
    internal static Wire.Common.ContainerdInstance System =>
        new() { Driver = Wire.Common.ContainerDriver.Containerd, Namespace = Wire.Common.ContainerdNamespace.NsSystem };

    public async Task<IReadOnlyList<NodeImage>> ListAsync(CancellationToken cancellationToken)
    {
        var found = new List<NodeImage>();
        using var call = _images.List(
            new Wire.Machine.ImageServiceListRequest { Containerd = System },
            cancellationToken: cancellationToken
        );
        await foreach (var image in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            found.Add(new NodeImage(image.Name, image.Digest, image.Size));
        }

        return found;
    }

    /// <param name="progress">Called with layer, transferred bytes and total bytes.</param>
    /// <returns>The reference pinned by digest.</returns>
    public async Task<string> PullAsync(string reference, Action<string, long, long> progress, CancellationToken cancellationToken)
    {
        string? name = null;
        using var call = _images.Pull(
            new Wire.Machine.ImageServicePullRequest { Containerd = System, ImageRef = reference },
            cancellationToken: cancellationToken
        );
        await foreach (var answer in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            if (answer.PullProgress is { Progress: { } layer } part)
            {
                progress(part.LayerId, layer.Offset, layer.Total);
            }
            else if (answer.HasName)
            {
                name = answer.Name;
            }
        }

        return name
            ?? throw new SlipwayException(FailureReason.Unknown, $"{connection.Target}: Pull of {reference} returned no image name")
            {
                Node = connection.Target.Name,
            };
    }

    /// <summary>
    /// Pulls an image with the older ImagePull call, which every Talos version serves and 'talosctl upgrade-k8s' also uses. Does nothing if
    /// the node has the image.
    /// </summary>
    public async Task PrefetchAsync(string reference, ImageStore store, CancellationToken cancellationToken) =>
        _ = await new Wire.Machine.MachineService.MachineServiceClient(connection.Invoker).ImagePullAsync(
            new Wire.Machine.ImagePullRequest
            {
                Namespace = store == ImageStore.Talos ? Wire.Common.ContainerdNamespace.NsSystem : Wire.Common.ContainerdNamespace.NsCri,
                Reference = reference,
            },
            cancellationToken: cancellationToken
        );

    /// <summary>Sends an image archive to the node, without a registry.</summary>
    /// <param name="archive">OCI or docker archive. Read errors are passed on unchanged.</param>
    /// <returns>The image's name.</returns>
    public async Task<string> ImportAsync(Stream archive, CancellationToken cancellationToken)
    {
        using var call = _images.Import(cancellationToken: cancellationToken);
        if (await call.TrySendAsync(new() { Containerd = System }, cancellationToken))
        {
            await call.SendAllAsync(
                archive,
                chunk => new Wire.Machine.ImageServiceImportRequest { ImageChunk = new() { Bytes = chunk } },
                cancellationToken
            );
        }

        return (await call.ResponseAsync).Name;
    }

    public async Task RemoveAsync(string reference, CancellationToken cancellationToken) =>
        _ = await _images.RemoveAsync(
            new Wire.Machine.ImageServiceRemoveRequest { Containerd = System, ImageRef = reference },
            cancellationToken: cancellationToken
        );
}

/// <param name="Size">Bytes.</param>
public sealed record NodeImage(string Name, string Digest, long Size);
