using System.Net;
using System.Text;
using System.Text.Json;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.MachineConfig.Versions;

namespace Slipway.Talos.Api;

/// <summary>Client for an image factory (siderolabs/image-factory: docs/api.md).</summary>
public sealed class ImageFactoryClient : IImageFactory, IDisposable
{
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(20), MaxResponseContentBufferSize = 1024 * 1024 };

    public async Task<string> RegisterAsync(string host, string schematic, CancellationToken cancellationToken)
    {
        using var content = new StringContent(schematic, Encoding.UTF8, "application/yaml");
        return await CallAsync(host, "schematics", content, answer => Text(answer, "id"), cancellationToken);
    }

    /// <summary>
    /// Lists the official extensions for a Talos version, as a map from <c>vendor/name</c> to the image reference with its digest.
    /// </summary>
    /// <exception cref="SlipwayException">Unreachable or TimedOut; Rejected with the factory's message.</exception>
    public Task<IReadOnlyDictionary<string, string>> ListExtensionsAsync(
        string host,
        ReleaseVersion talos,
        CancellationToken cancellationToken
    ) =>
        CallAsync<IReadOnlyDictionary<string, string>>(
            host,
            $"version/{talos}/extensions/official",
            null,
            answer =>
                answer
                    .EnumerateArray()
                    .Where(entry => Has(entry, "name") && Has(entry, "ref") && Has(entry, "digest"))
                    .DistinctBy(entry => Text(entry, "name"))
                    .ToDictionary(entry => Text(entry, "name"), entry => $"{Text(entry, "ref")}@{Text(entry, "digest")}"),
            cancellationToken
        );

    private static bool Has(JsonElement entry, string name) => entry.TryGetProperty(name, out var value) && value.GetString() is [_, ..];

    private static string Text(JsonElement entry, string name) =>
        entry.GetProperty(name).GetString() ?? throw new JsonException($"no {name}");

    /// <param name="content">Null for a GET.</param>
    private async Task<T> CallAsync<T>(
        string host,
        string path,
        HttpContent? content,
        Func<JsonElement, T> read,
        CancellationToken cancellationToken
    )
    {
        var uri = new Uri($"https://{host}/{path}");
        // Use http for a factory on localhost.
        if (uri.IsLoopback)
        {
            uri = new UriBuilder(uri) { Scheme = Uri.UriSchemeHttp, Port = uri.IsDefaultPort ? 80 : uri.Port }.Uri;
        }

        try
        {
            using var answer = await (
                content is null ? _http.GetAsync(uri, cancellationToken) : _http.PostAsync(uri, content, cancellationToken)
            );
            var text = await answer.Content.ReadAsStringAsync(cancellationToken);
            return answer.IsSuccessStatusCode
                ? read(JsonElement.Parse(text))
                : throw Failure(
                    answer.StatusCode >= HttpStatusCode.InternalServerError ? FailureReason.Unreachable : FailureReason.Rejected,
                    uri,
                    $"{(int)answer.StatusCode}: {text.Trim()}",
                    null
                );
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw Failure(FailureReason.Rejected, uri, "an invalid response", error);
        }
        catch (HttpRequestException error)
        {
            throw Failure(FailureReason.Unreachable, uri, ConnectionText.Describe(error), error);
        }
        catch (TaskCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw Failure(FailureReason.TimedOut, uri, "no response within 20 seconds", error);
        }
    }

    public void Dispose() => _http.Dispose();

    private static SlipwayException Failure(FailureReason reason, Uri uri, string found, Exception? error) =>
        new(reason, $"{uri}: {found}", error) { Expected = "an image factory that accepts the schematic", Found = found };
}
