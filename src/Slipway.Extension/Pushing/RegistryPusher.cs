using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Slipway.Core.Failures;
using Slipway.Extension.Checking;
using Slipway.Extension.Oci;

namespace Slipway.Extension.Pushing;

/// <summary>
/// Pushes a layout's image to a registry (OCI distribution-spec v1.1): first the missing blobs, then the manifests, with the tagged
/// manifest last.
/// </summary>
/// <param name="http">HTTP client; its timeout must allow the slowest upload.</param>
public sealed class RegistryPusher(HttpClient http, Func<string, RegistryCredential?> credentials)
{
    /// <summary>The HTTP timeout. It is enough to upload an installer's layer of 100 MB at 2 Mbit/s.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Creates the HTTP client. Responses are small, so their size is limited. Redirects are not followed automatically, because that would
    /// send refresh tokens to other hosts.
    /// </summary>
    public static HttpClient Client() =>
        new(new SocketsHttpHandler { AllowAutoRedirect = false }) { Timeout = Timeout, MaxResponseContentBufferSize = 4 * 1024 * 1024 };

    /// <param name="path">Folder or .tar file with a layout that was checked before, or an archive in docker's format.</param>
    /// <returns>Number of uploaded blobs, and the image's digest.</returns>
    /// <exception cref="SlipwayException">Unreachable, PermissionDenied, Rejected, TimedOut, UntrustedPeer.</exception>
    public async Task<PushResult> PushAsync(string path, ImageReference reference, CancellationToken cancellationToken)
    {
        if (reference is not { Registry: { } registry, Tag: { } tag })
        {
            throw new SlipwayException(FailureReason.BadInput, $"'{reference}' is not a registry reference")
            {
                Expected = "registry.example/name:tag",
            };
        }

        try
        {
            using var source = LayoutSources.Open(path);
            using var converted = DockerArchiveSource.IsOne(source) ? new DockerArchiveSource(source) : null;
            var session = new RegistrySession(http, registry, credentials(registry));
            var root = new Uri(session.Root, reference.Repository + "/");
            return await new LayoutPush(converted ?? source, session, root).RunAsync(tag, cancellationToken);
        }
        catch (Exception error) when (error is InvalidDataException or JsonException)
        {
            throw new SlipwayException(FailureReason.BadInput, $"{path} is not a complete image: {error.Message}", error);
        }
    }
}

/// <param name="Digest">Digest for pinned references.</param>
/// <param name="Sent">Blobs that were uploaded.</param>
/// <param name="Present">Blobs that were already in the registry.</param>
/// <param name="Bytes">Bytes of the blobs that were uploaded.</param>
public sealed record PushResult(string Digest, int Sent, int Present, long Bytes);

/// <summary>One push of a layout.</summary>
/// <param name="root">URL of the repository.</param>
internal sealed class LayoutPush(ILayoutSource source, RegistrySession session, Uri root)
{
    private int _sent;
    private int _present;
    private long _bytes;

    /// <summary>
    /// Pushes the layout's images. The tag goes on the manifest if there is one image, and on the index if there are several.
    /// </summary>
    public async Task<PushResult> RunAsync(string tag, CancellationToken cancellationToken)
    {
        var bytes = await BytesAsync(LayoutFiles.Index, cancellationToken);
        var index = OciJson.Read<OciIndex>(bytes);
        if (index.Manifests is [var only])
        {
            await ManifestAsync(only, tag, cancellationToken);
            return new PushResult(only.Digest, _sent, _present, _bytes);
        }

        foreach (var descriptor in index.Manifests)
        {
            await ManifestAsync(descriptor, descriptor.Digest, cancellationToken);
        }

        await PutManifestAsync(tag, OciMediaTypes.Index, bytes, cancellationToken);
        return new PushResult(OciDigest.Compute(bytes), _sent, _present, _bytes);
    }

    private async Task ManifestAsync(OciDescriptor descriptor, string name, CancellationToken cancellationToken)
    {
        var bytes = await BytesAsync(PathOf(descriptor), cancellationToken);
        if (OciMediaTypes.IsIndex(descriptor.MediaType))
        {
            foreach (var inner in OciJson.Read<OciIndex>(bytes).Manifests)
            {
                await ManifestAsync(inner, inner.Digest, cancellationToken);
            }
        }
        else
        {
            var manifest = OciJson.Read<OciManifest>(bytes);
            foreach (var blob in manifest.Layers.Append(manifest.Config))
            {
                await BlobAsync(blob, cancellationToken);
            }
        }

        await PutManifestAsync(name, descriptor.MediaType, bytes, cancellationToken);
    }

    private async Task BlobAsync(OciDescriptor blob, CancellationToken cancellationToken)
    {
        using (
            var head = await session.SendAsync(
                () => new HttpRequestMessage(HttpMethod.Head, new Uri(root, $"blobs/{blob.Digest}")),
                cancellationToken
            )
        )
        {
            // Registries with separate blob storage redirect to it if the blob exists (distribution: blobserver.go).
            if (head.IsSuccessStatusCode || head.StatusCode == HttpStatusCode.TemporaryRedirect)
            {
                _present++;
                return;
            }

            if (head.StatusCode != HttpStatusCode.NotFound)
            {
                throw await RefusalAsync(head, $"checking {blob.Digest}", cancellationToken);
            }
        }

        using var start = await session.SendAsync(
            () => new HttpRequestMessage(HttpMethod.Post, new Uri(root, "blobs/uploads/")),
            cancellationToken
        );
        if (start.StatusCode != HttpStatusCode.Accepted || start.Headers.Location is not { } location)
        {
            throw await RefusalAsync(start, "starting an upload", cancellationToken);
        }

        var target = new UriBuilder(new Uri(start.RequestMessage!.RequestUri!, location));
        target.Query = (target.Query.Length > 1 ? target.Query[1..] + "&" : "") + "digest=" + Uri.EscapeDataString(blob.Digest);
        using var put = await session.SendAsync(
            () => new HttpRequestMessage(HttpMethod.Put, target.Uri) { Content = Content(blob) },
            cancellationToken
        );
        if (put.StatusCode != HttpStatusCode.Created)
        {
            throw await RefusalAsync(put, $"uploading {blob.Digest}", cancellationToken);
        }

        _sent++;
        _bytes += blob.Size;
    }

    private StreamContent Content(OciDescriptor blob)
    {
        var content = new StreamContent(Open(PathOf(blob)));
        content.Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
        content.Headers.ContentLength = blob.Size;
        return content;
    }

    private async Task PutManifestAsync(string name, string mediaType, byte[] bytes, CancellationToken cancellationToken)
    {
        using var response = await session.SendAsync(
            () =>
                new HttpRequestMessage(HttpMethod.Put, new Uri(root, $"manifests/{name}"))
                {
                    Content = new ByteArrayContent(bytes) { Headers = { ContentType = new MediaTypeHeaderValue(mediaType) } },
                },
            cancellationToken
        );
        if (response.StatusCode is not (HttpStatusCode.Created or HttpStatusCode.OK))
        {
            throw await RefusalAsync(response, $"uploading the manifest {name}", cancellationToken);
        }
    }

    private Stream Open(string path) => source.Open(path)?.Content ?? throw new InvalidDataException($"{path} is missing");

    private static string PathOf(OciDescriptor descriptor) =>
        LayoutFiles.PathOf(OciDigest.TryHex(descriptor.Digest, out var hex) ? hex : throw new InvalidDataException(descriptor.Digest));

    private async Task<byte[]> BytesAsync(string path, CancellationToken cancellationToken)
    {
        using var content = Open(path);
        using var bytes = new MemoryStream();
        await content.CopyToAsync(bytes, cancellationToken);
        return bytes.ToArray();
    }

    private static async Task<SlipwayException> RefusalAsync(
        HttpResponseMessage response,
        string doing,
        CancellationToken cancellationToken
    )
    {
        var registry = response.RequestMessage!.RequestUri!.Authority;
        var denied = response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;
        return new SlipwayException(
            denied ? FailureReason.PermissionDenied : FailureReason.Rejected,
            $"{registry} returned status {(int)response.StatusCode} while {doing}"
        )
        {
            Found = await ReasonAsync(response, cancellationToken),
            Hint = denied ? $"run 'docker login {registry}' as a user with push permission" : null,
        };
    }

    /// <summary>
    /// Returns the error codes in the response body (distribution-spec, errors). Other text is left out, because it may contain secrets.
    /// </summary>
    private static async Task<string?> ReasonAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        try
        {
            using var document = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken));
            var codes = document
                .RootElement.GetProperty("errors")
                .EnumerateArray()
                .Select(error => error.GetProperty("code").GetString() ?? "");
            var harmless = codes.Select(code => code.All(c => char.IsAsciiLetterUpper(c) || c == '_') ? code : "?");
            var text = string.Join(", ", harmless.Take(5));
            return text.Length > 0 ? text : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException or HttpRequestException)
        {
            return null;
        }
    }
}
