using System.Globalization;
using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>A read-only view of a validator's pod as Kubernetes reports it. A template is a pod without a status.</summary>
internal sealed class PodView(JsonNode json)
{
    /// <summary>This leaves room for a node's clock that differs from ours.</summary>
    private static readonly TimeSpan s_longReady = TimeSpan.FromSeconds(30);

    /// <summary>A kubelet that works ends a pod in 2 to 4 seconds.</summary>
    private static readonly TimeSpan s_slowestEnd = TimeSpan.FromSeconds(8);

    /// <summary>The whole object, for code that copies or compares it.</summary>
    public JsonNode Json => json;

    /// <summary>The spec, for the rules that must know all that an operator's patch can put there.</summary>
    public JsonNode? Spec => json.Field("spec");

    public string Name => json.FieldText("metadata", "name");

    public string Namespace => json.FieldText("metadata", "namespace");

    public string Uid => json.FieldText("metadata", "uid");

    /// <summary>The name of its Node; null until it is scheduled.</summary>
    public string? Node => Spec.Field("nodeName")?.ToString();

    public string? Image => ValidatorSettings.FindImage(json);

    public IReadOnlyList<AgaveOption> Options => field ??= PodJson.ReadOptions(Spec);

    public string? Ledger => FindOption("--ledger");

    /// <summary>The hash that names its Solana cluster.</summary>
    public string? Genesis => FindOption("--expected-genesis-hash");

    /// <summary>A pod keeps its port when the spec gets another.</summary>
    public int? RpcPort => ushort.TryParse(FindOption("--rpc-port"), CultureInfo.InvariantCulture, out var port) ? port : null;

    /// <inheritdoc cref="PodJson.ObeysRecord"/>
    public bool ObeysRecord => PodJson.ObeysRecord(Spec);

    public string? Checksum => FindAnnotation(ValidatorObjects.Checksum);

    public bool IsFromManifest => FindAnnotation(ValidatorObjects.RestChecksum) is null;

    public TimeSpan GracePeriod => TimeSpan.FromSeconds(ReadNumber(Spec, "terminationGracePeriodSeconds") ?? 0);

    public PodPhase Phase => Enum.TryParse<PodPhase>(json.FieldText("status", "phase"), out var phase) ? phase : PodPhase.Unknown;

    public bool HasFinished => Phase is PodPhase.Succeeded or PodPhase.Failed;

    /// <summary>It was deleted, and its kubelet has not confirmed its end.</summary>
    public bool IsEnding => json.Field("metadata", "deletionTimestamp") is not null;

    /// <summary>
    /// The validator's container runs. The phase alone does not tell: a pod stays Pending for a sidecar that cannot start.
    /// </summary>
    public bool ClientRuns => Client?.IsRunning ?? (Phase is PodPhase.Running or PodPhase.Unknown);

    /// <summary>The validator runs and is meant to go on. Stopping a pod that is not up loses no votes.</summary>
    public bool IsUp => ClientRuns && !IsEnding;

    public bool IsReady => FindCondition("Ready") is not null;

    public ContainerView? Client => Containers.FirstOrDefault(container => container.Name == ValidatorObjects.Container);

    public IEnumerable<ContainerView> Containers => json.FieldItems("status", "containerStatuses").Select(ReadContainer);

    public IEnumerable<ContainerView> InitContainers => json.FieldItems("status", "initContainerStatuses").Select(ReadContainer);

    /// <summary>Why the pod as a whole has failed, in kubelet's words.</summary>
    public string Message => Explain(json.Field("status"));

    /// <summary>Why the scheduler finds no node for it; null when it has not said so.</summary>
    public string? SchedulerMessage =>
        json.FieldItems("status", "conditions").FirstOrDefault(one => one.FieldText("reason") == "Unschedulable")?.FieldText("message");

    public static PodView? From(JsonNode? json) => json is null ? null : new(json);

    public string? FindAnnotation(string key) => json.Field("metadata", "annotations", key)?.ToString();

    /// <returns>Null without the option.</returns>
    public string? FindOption(string name) => Options.FirstOrDefault(option => option.Name == name)?.Value;

    /// <summary>Tells whether it was deleted, and is still there well after its grace period.</summary>
    public bool IsOverdue(DateTimeOffset now) =>
        DateTimeOffset.TryParse(json.FieldText("metadata", "deletionTimestamp"), CultureInfo.InvariantCulture, out var due)
        && now - due >= s_slowestEnd;

    /// <summary>Tells whether the readiness probe has seen the client settle. The probe of format 4 does not wait for that.</summary>
    public bool HasSettled(DateTimeOffset now)
    {
        if (FindCondition("Ready") is not { } ready)
        {
            return false;
        }

        var probe = PodJson.FindContainer(Spec).FieldItems("readinessProbe", "exec", "command").ToList();
        var isLongReady =
            DateTimeOffset.TryParse(ready.FieldText("lastTransitionTime"), CultureInfo.InvariantCulture, out var since)
            && now - since >= s_longReady;
        return probe.Exists(word => $"{word}" == ValidatorScripts.Ready) || (probe.Count > 0 && isLongReady);
    }

    private JsonNode? FindCondition(string type) =>
        json.FieldItems("status", "conditions").FirstOrDefault(one => one.FieldText("type") == type && one.FieldText("status") == "True");

    private static ContainerView ReadContainer(JsonNode status) =>
        new(status.FieldText("name"), status.FieldText("image"))
        {
            IsReady = status.FieldText("ready") == "true",
            IsRunning = status.Field("state") is { } state ? state.Field("running") is not null : null,
            Restarts = ReadNumber(status, "restartCount") ?? 0,
            ExitCode = ReadNumber(status, "state", "terminated", "exitCode"),
            LastExitCode = ReadNumber(status, "lastState", "terminated", "exitCode"),
            WaitReason = status.FieldText("state", "waiting", "reason"),
            Message = Explain(status.Field("state", "terminated") ?? status.Field("state", "waiting")),
        };

    private static long? ReadNumber(JsonNode? node, params string[] path) =>
        long.TryParse(node.FieldText(path), CultureInfo.InvariantCulture, out var number) ? number : null;

    private static string Explain(JsonNode? state) => $"{state.Field("message") ?? state.Field("reason")}".Trim();
}

internal enum PodPhase
{
    Unknown,
    Pending,
    Running,
    Succeeded,
    Failed,
}

/// <summary>The status of one container of a pod.</summary>
internal sealed record ContainerView(string Name, string Image)
{
    public bool IsReady { get; init; }

    /// <summary>Null while kubelet reports no state.</summary>
    public bool? IsRunning { get; init; }

    public long Restarts { get; init; }

    /// <summary>Null unless it has ended, and has not been started again.</summary>
    public long? ExitCode { get; init; }

    public long? LastExitCode { get; init; }

    public required string WaitReason { get; init; }

    /// <summary>Why it waits or has ended.</summary>
    public required string Message { get; init; }
}
