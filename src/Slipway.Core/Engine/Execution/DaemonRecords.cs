using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Slipway.Core.Daemon;

/// <summary>
/// Stores the <see cref="DaemonRecord"/> in a ConfigMap, which is created when a daemon first makes a repair or is paused.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DaemonRecords(ICluster kubernetes)
{
    private const string Key = "record.json";

    private const int MaxTries = 8;

    public static ManifestId Id { get; } = new("v1", "ConfigMap", "kube-system", "slipway-daemon");

    /// <summary>The user and machine that run this process, as user@machine. A <see cref="DaemonHold"/> records it.</summary>
    public static string User => $"{Environment.UserName}@{Environment.MachineName}";

    public static DaemonRecords For(RunContext run) => new(run.Kubernetes);

    /// <returns>Null when there is no ConfigMap.</returns>
    public async Task<DaemonRecord?> FindAsync(CancellationToken cancellationToken) =>
        await kubernetes.GetAsync(Id, cancellationToken) is { } live ? Read(live) : null;

    /// <summary>Updates the record, creating the ConfigMap if needed. Writes only if the record has changed.</summary>
    /// <param name="change">Computes the new record. After a write conflict, it is called again with the newer record.</param>
    public async Task<DaemonRecord> UpdateAsync(Func<DaemonRecord, DaemonRecord> change, CancellationToken cancellationToken)
    {
        // The ConfigMap is created without data, so that two concurrent creators cannot overwrite each other's record.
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
            // A damaged record may contain a pause, so it must not be treated as empty.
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
