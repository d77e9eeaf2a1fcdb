using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Slipway.Core.Daemon;
using Slipway.Core.Journal;

namespace Slipway.Core.Running;

/// <summary>
/// Keeps the <see cref="SpecHistory"/> in a ConfigMap. The history only informs operators, so no command fails because of it.
/// </summary>
internal sealed class SpecHistoryStore(ICluster kubernetes, DesiredState desired, StateFolder folder, TimeProvider time)
{
    private const string Key = "history.json";

    private bool _hasRecordedChange;

    public static ManifestId Id { get; } = new("v1", "ConfigMap", "kube-system", "slipway-specs");

    public static SpecHistoryStore For(RunContext run) => new(run.Kubernetes, run.Desired, run.Folder, run.Ports.Time);

    /// <summary>
    /// Adds a warning to the plan if the spec in this checkout may be out of step with the spec that was last applied to the cluster.
    /// </summary>
    public async Task<Plan> AddNoticeAsync(Plan plan, CancellationToken cancellationToken)
    {
        try
        {
            var history = await ReadAsync(cancellationToken);
            var undone = history.DescribeUndoneSwitch(plan.Actions.SelectMany(action => action.Changes));
            string?[] notices = [history.DescribeUnseen(SpecChecksum.ForAll(desired), folder.Location), undone];
            var notice = string.Join(". Also, ", notices.OfType<string>());
            return notice.Length == 0 ? plan : plan with { SpecNotice = notice, Warnings = [notice, .. plan.Warnings] };
        }
        catch (SlipwayException) when (!cancellationToken.IsCancellationRequested)
        {
            return plan;
        }
    }

    /// <summary>Records the run's spec. After the run's first change, further calls do nothing.</summary>
    /// <param name="appliesAll">
    /// True if the run applies the whole spec. Only such a run can record a superseded spec as the current spec again.
    /// </param>
    public async Task RecordAsync(bool changesCluster, bool appliesAll, CancellationToken cancellationToken)
    {
        if (_hasRecordedChange)
        {
            return;
        }

        try
        {
            var revision = new SpecRevision(SpecChecksum.ForAll(desired), DaemonRecords.User, time.GetUtcNow(), [folder.Location]);
            var before = await ReadAsync(cancellationToken);
            var becomesCurrent = changesCluster && (appliesAll || !before.IsSuperseded(revision.Checksum));
            var after = before.With(revision, becomesCurrent);
            var keepsMode = $"{desired.Spec.Xdp.Mode}".Equals(before.FilterSwitch?.Mode, StringComparison.OrdinalIgnoreCase);
            var endsSwitch = appliesAll && changesCluster && !keepsMode;
            var text = Write(endsSwitch ? after with { FilterSwitch = null } : after);
            if (text != Write(before))
            {
                await kubernetes.ApplyAsync(CreateConfigMap(text), cancellationToken);
            }

            _hasRecordedChange = changesCluster;
        }
        catch (SlipwayException) when (!cancellationToken.IsCancellationRequested)
        {
            // The run tries again before its next change, and at its end.
        }
    }

    /// <exception cref="SlipwayException">Kubernetes does not respond.</exception>
    public async Task RecordFilterSwitchAsync(string mode, CancellationToken cancellationToken)
    {
        var history = await ReadAsync(cancellationToken) with { FilterSwitch = new(mode, DaemonRecords.User, time.GetUtcNow()) };
        await kubernetes.ApplyAsync(CreateConfigMap(Write(history)), cancellationToken);
    }

    private static string Write(SpecHistory history) => JsonSerializer.Serialize(history, SpecHistoryJson.Default.SpecHistory);

    private static Manifest CreateConfigMap(string text) =>
        Manifest.Read(
            new JsonObject
            {
                ["apiVersion"] = Id.ApiVersion,
                ["kind"] = Id.Kind,
                ["metadata"] = new JsonObject { ["name"] = Id.Name, ["namespace"] = Id.Namespace },
                ["data"] = new JsonObject { [Key] = text },
            }
        );

    /// <summary>Reads the history. A damaged history counts as empty, and the next run replaces it.</summary>
    private async Task<SpecHistory> ReadAsync(CancellationToken cancellationToken)
    {
        var live = await kubernetes.GetAsync(Id, cancellationToken);
        try
        {
            var history = JsonSerializer.Deserialize($"{live?["data"]?[Key] ?? "null"}", SpecHistoryJson.Default.SpecHistory);
            return history is not null && history.Revisions.All(revision => revision is not null) ? history : SpecHistory.Empty;
        }
        catch (JsonException)
        {
            return SpecHistory.Empty;
        }
    }
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(SpecHistory))]
internal sealed partial class SpecHistoryJson : JsonSerializerContext;
