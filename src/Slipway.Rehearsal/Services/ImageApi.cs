using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Serving;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Services;

/// <summary>
/// machine.ImageService (Talos 1.13): images in the node's containerd. Any reference can be pulled, except an Image Factory image with an
/// unknown schematic.
/// </summary>
internal sealed class ImageApi : ImageService.ImageServiceBase
{
    public const long Size = 180_000_000;

    public override async Task List(
        ImageServiceListRequest request,
        IServerStreamWriter<ImageServiceListResponse> responseStream,
        ServerCallContext context
    )
    {
        var node = NodeCall.Create(context).Node;
        var list = node.ImageNames()
            .Select(image => new ImageServiceListResponse
            {
                Name = image,
                Digest = DigestOf(image),
                Size = Size,
                CreatedAt = Timestamp.FromDateTimeOffset(node.BootedAt),
            });
        await NodeCall.SendAsync(context, responseStream, list);
    }

    /// <summary>Streams the progress of one layer, then the image name pinned by digest, which the Lifecycle calls require.</summary>
    public override async Task Pull(
        ImageServicePullRequest request,
        IServerStreamWriter<ImageServicePullResponse> responseStream,
        ServerCallContext context
    )
    {
        var node = NodeCall.Create(context).Node;
        var digest = DigestOf(request.ImageRef);
        foreach (
            var (status, offset) in new[]
            {
                (ImageServicePullLayerProgress.Types.Status.Downloading, Size / 2),
                (ImageServicePullLayerProgress.Types.Status.DownloadComplete, Size),
                (ImageServicePullLayerProgress.Types.Status.ExtractComplete, Size),
            }
        )
        {
            await Task.Delay(TimeSpan.FromSeconds(2), node.Simulation.Clock, context.CancellationToken);
            await responseStream.WriteAsync(
                new ImageServicePullResponse
                {
                    PullProgress = new ImageServicePullProgress
                    {
                        LayerId = digest,
                        Progress = new ImageServicePullLayerProgress
                        {
                            Status = status,
                            Offset = offset,
                            Total = Size,
                        },
                    },
                },
                context.CancellationToken
            );
        }

        var name = request.ImageRef.Contains('@', StringComparison.Ordinal) ? request.ImageRef : $"{request.ImageRef}@{digest}";
        node.AddImage(name);
        await responseStream.WriteAsync(new ImageServicePullResponse { Name = name }, context.CancellationToken);
    }

    /// <summary>
    /// Reads the whole archive and imports the image under the name stored in it (containerd: client/import.go,
    /// images/archive/importer.go).
    /// </summary>
    public override async Task<ImageServiceImportResponse> Import(
        IAsyncStreamReader<ImageServiceImportRequest> requestStream,
        ServerCallContext context
    )
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        await using var archive = new FileStream(
            Path.GetTempFileName(),
            new FileStreamOptions
            {
                Mode = FileMode.Open,
                Access = FileAccess.ReadWrite,
                Options = FileOptions.DeleteOnClose,
            }
        );
        var first = true;
        while (await requestStream.MoveNext(context.CancellationToken))
        {
            var request = requestStream.Current;
            if (first != (request.RequestCase == ImageServiceImportRequest.RequestOneofCase.Containerd))
            {
                throw new SimulatedRpcException(
                    RefusalCode.InvalidArgument,
                    "the first message names the containerd instance, all others carry chunks"
                );
            }

            first = false;
            if (request.ImageChunk is { } chunk)
            {
                hash.AppendData(chunk.Bytes.Span);
                await archive.WriteAsync(chunk.Bytes.Memory, context.CancellationToken);
            }
        }

        archive.Position = 0;
        var digest = $"sha256:{Convert.ToHexStringLower(hash.GetHashAndReset())}";
        var name = await NameArchiveAsync(archive, digest, context.CancellationToken)
            ?? throw new SimulatedRpcException(RefusalCode.Internal, "failed to import image: unrecognized image format");
        NodeCall.Create(context).Node.ImportImage(name, digest);
        return new ImageServiceImportResponse { Name = name };
    }

    public override Task<Empty> Remove(ImageServiceRemoveRequest request, ServerCallContext context) =>
        NodeCall.Create(context).Node.RemoveImage(request.ImageRef)
            ? Task.FromResult(new Empty())
            : throw new SimulatedRpcException(RefusalCode.NotFound, $"image \"{request.ImageRef}\" not found");

    public override Task<ImageServiceVerifyResponse> Verify(ImageServiceVerifyRequest request, ServerCallContext context) =>
        Task.FromResult(
            new ImageServiceVerifyResponse
            {
                Verified = false,
                Message = "no verification rule matched",
                DigestedImageRef = $"{request.ImageRef}@{DigestOf(request.ImageRef)}",
            }
        );

    public static string DigestOf(string reference)
    {
        var at = reference.IndexOf("@sha256:", StringComparison.Ordinal);
        return at >= 0 ? reference[(at + 1)..] : "sha256:" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(reference)));
    }

    /// <summary>
    /// The name that containerd gives an image imported from an archive (containerd: core/images/archive/importer.go and reference.go).
    /// </summary>
    /// <param name="digest">The archive's digest, which is used to name an unnamed image.</param>
    /// <returns>Null if the stream is not an image archive.</returns>
    private static async Task<string?> NameArchiveAsync(Stream archive, string digest, CancellationToken cancellationToken)
    {
        try
        {
            await using var reader = new TarReader(archive, leaveOpen: true);
            while (await reader.GetNextEntryAsync(copyData: false, cancellationToken) is { } entry)
            {
                if (
                    entry is { Name: "manifest.json" or "index.json", DataStream: { } content }
                    && await JsonNode.ParseAsync(content, cancellationToken: cancellationToken) is { } json
                )
                {
                    return (
                        entry.Name == "manifest.json"
                            ? json[0]?["RepoTags"]?[0]
                            : json["manifests"]?[0]?["annotations"]?["io.containerd.image.name"]
                    )?.GetValue<string>() ?? $"import-2026-01-01@{digest}";
                }
            }

            return null;
        }
        catch (Exception error)
            when (error is InvalidDataException or EndOfStreamException or System.Text.Json.JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
