using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Slipway.Core.Daemon;

/// <summary>Keeps the <see cref="DaemonRecord"/> in a ConfigMap, which exists once a daemon has repaired or was paused.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DaemonRecords(ICluster kubernetes)
{
    private const string Key = "record.json";

    private const int MaxTries = 8;

    public static ManifestId Id { get; } = new("v1", "ConfigMap", "kube-system", "slipway-daemon");

    /// <summary>Who runs this process, as a <see cref="DaemonHold"/> names it.</summary>
    public static string User => $"{Environment.UserName}@{Environment.MachineName}";

    public static DaemonRecords For(RunContext run) => new(run.Kubernetes);

    /// <returns>Null when there is no ConfigMap.</returns>
    public async Task<DaemonRecord?> FindAsync(CancellationToken cancellationToken) =>
        await kubernetes.GetAsync(Id, cancellationToken) is { } live ? Read(live) : null;

    /// <summary>Creates the ConfigMap if needed, and writes only a record that differs.</summary>
    /// <param name="change">Called again with the newer record when somebody else wrote in between.</param>
    public async Task<DaemonRecord> UpdateAsync(Func<DaemonRecord, DaemonRecord> change, CancellationToken cancellationToken)
    {
        // Applied without data, so that of two who create it, neither overwrites the other.
        var live = await kubernetes.GetAsync(Id, cancellationToken) ?? await kubernetes.ApplyAsync(Empty(), cancellationToken);
        for (var tries = 1; ; tries++)
        {
            var before = Read(live);
            var after = change(before);
            var text = Write(after);
            if (text == Write(before))
            {
                return after;
            }

            var patch = new JsonObject
            {
                ["metadata"] = new JsonObject { ["resourceVersion"] = Version(live) },
                ["data"] = new JsonObject { [Key] = text },
            };
            try
            {
                await kubernetes.PatchAsync(Id, patch, dryRun: false, cancellationToken);
                return after;
            }
            catch (SlipwayException error) when (error.Reason == FailureReason.Kubernetes && tries < MaxTries)
            {
                if (await kubernetes.GetAsync(Id, cancellationToken) is not { } newer || Version(newer) == Version(live))
                {
                    throw;
                }

                live = newer;
            }
        }
    }

    private static string? Version(JsonObject live) => (string?)live["metadata"]?["resourceVersion"];

    private static Manifest Empty() =>
        Manifest.Read(
            new JsonObject
            {
                ["apiVersion"] = Id.ApiVersion,
                ["kind"] = Id.Kind,
                ["metadata"] = new JsonObject { ["name"] = Id.Name, ["namespace"] = Id.Namespace },
            }
        );

    private static string Write(DaemonRecord record) => JsonSerializer.Serialize(record, DaemonRecordJson.Default.DaemonRecord);

    private static DaemonRecord Read(JsonObject live)
    {
        try
        {
            return JsonSerializer.Deserialize((string?)live["data"]?[Key] ?? "{}", DaemonRecordJson.Default.DaemonRecord) ?? new();
        }
        catch (JsonException error)
        {
            // It may hold a pause, so it does not count as empty.
            throw new SlipwayException(FailureReason.Kubernetes, $"{Id} is damaged: {error.Message}", error)
            {
                Hint = $"'kubectl -n {Id.Namespace} delete configmap {Id.Name}' lets the daemon start anew, without pause and holds",
            };
        }
    }
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    WriteIndented = true
)]
[JsonSerializable(typeof(DaemonRecord))]
internal sealed partial class DaemonRecordJson : JsonSerializerContext;
