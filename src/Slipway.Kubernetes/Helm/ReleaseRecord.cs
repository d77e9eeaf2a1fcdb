using System.Globalization;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;

namespace Slipway.Kubernetes.Helm;

/// <summary>The Secret in which helm 3 and 4 keep one revision: JSON, gzip, then base64 (helm: pkg/storage/driver/util.go).</summary>
internal static class ReleaseRecord
{
    /// <summary>
    /// A release label with the number of the revision that Slipway created. The number is needed because helm copies labels to later
    /// revisions, including those that others create.
    /// </summary>
    public const string OwnRevision = "slipway.dev/revision";

    private const string SecretType = "helm.sh/release.v1";

    /// <summary>The maximum unpacked size of a record. A Secret holds up to 1 MiB, which can unpack to a thousand times as much.</summary>
    private const int MaxBytes = 16 << 20;

    /// <summary>Limits the size of the values, because comparing them takes far more memory than their text.</summary>
    private const int MaxValueBytes = 1 << 20;

    /// <exception cref="SlipwayException">The record is damaged or has another format (Helm).</exception>
    public static ReleaseObservation Decode(string name, HelmRevision revision, JsonObject secret)
    {
        if ((string?)secret["type"] != SecretType)
        {
            throw Damaged(revision.Secret, $"its type is not {SecretType}");
        }

        try
        {
            using var json = Unpack(revision.Secret, (string?)secret["data"]?["release"] ?? "");
            using var record = JsonDocument.Parse(json, ApiAnswer.Options);
            var chart = record.RootElement.GetProperty("chart").GetProperty("metadata");
            // helm omits empty values. Serializing them here detects invalid text early, instead of in the planner.
            var values = record.RootElement.TryGetProperty("config", out var config) ? ReadValues(revision.Secret, config) : null;
            return new ReleaseObservation(
                name,
                revision.Secret.Namespace,
                revision.Revision,
                ReadName(record.RootElement.GetProperty("info"), "status"),
                // Flux appends the chart's digest as build metadata, which does not change the version (SemVer, rule 10).
                $"{ReadName(chart, "name")}-{ReadName(chart, "version").Split('+')[0]}",
                values?.AsObject() ?? []
            )
            {
                Manifest = new(record.RootElement.TryGetProperty("manifest", out var manifest) ? manifest.GetString() ?? "" : ""),
                Began = ReadBegin(record.RootElement.GetProperty("info")),
                IsOfSlipway = (string?)secret["metadata"]?["labels"]?[OwnRevision] == $"{revision.Revision}",
            };
        }
        catch (Exception error)
            when (error is FormatException or InvalidDataException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            // Omit the inner exception, because it may quote the values.
            throw Damaged(revision.Secret, "its data is not a helm release");
        }
    }

    public static SlipwayException Damaged(ManifestId secret, string reason) =>
        new(FailureReason.Helm, $"could not read helm's {secret}: {reason}")
        {
            Hint = $"compare with 'helm history'; to see the Secret: kubectl -n {secret.Namespace} describe secrets -l owner=helm",
        };

    private static DateTimeOffset? ReadBegin(JsonElement info) =>
        info.TryGetProperty("last_deployed", out var time)
        && DateTimeOffset.TryParse($"{time}", CultureInfo.InvariantCulture, out var began)
            ? began
            : null;

    private static JsonNode? ReadValues(ManifestId secret, JsonElement config) =>
        JsonMarshal.GetRawUtf8Value(config).Length <= MaxValueBytes
            ? JsonSerializer.SerializeToNode(config, ValuesJson.Default.JsonElement)
            : throw Damaged(secret, $"its values exceed {MaxValueBytes >> 20} MiB");

    /// <summary>Reads a string, and rejects anything but one short line, because the text appears in plans and logs.</summary>
    private static string ReadName(JsonElement parent, string key) =>
        parent.GetProperty(key).GetString() is { Length: <= 250 } text && !text.Any(char.IsControl) ? text : throw new FormatException(key);

    private static MemoryStream Unpack(ManifestId secret, string data)
    {
        // The data is base64-encoded twice: by helm and by Kubernetes.
        var packed = Convert.FromBase64String(Encoding.ASCII.GetString(Convert.FromBase64String(data)));
        using var gzip = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        var json = new MemoryStream();
        var buffer = new byte[1 << 16];
        while (gzip.Read(buffer) is > 0 and var count)
        {
            if (json.Length + count > MaxBytes)
            {
                throw Damaged(secret, $"it unpacks to more than {MaxBytes >> 20} MiB");
            }

            json.Write(buffer, 0, count);
        }

        json.Position = 0;
        return json;
    }
}

[JsonSerializable(typeof(JsonElement))]
internal sealed partial class ValuesJson : JsonSerializerContext;
