using System.Globalization;
using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>A read-only view of a validator's pod as Kubernetes reports it. It also reads pod templates, which have no status.</summary>
internal sealed class PodView(JsonNode json)
{
    /// <summary>
    /// How long a pod must be ready to count as settled. Includes a margin for clock skew between the node and this machine.
    /// </summary>
    private static readonly TimeSpan s_longReady = TimeSpan.FromSeconds(30);

    /// <summary>How long a deleted pod may outlast its grace period. A healthy kubelet terminates a pod in 2 to 4 seconds.</summary>
    private static readonly TimeSpan s_slowestEnd = TimeSpan.FromSeconds(8);

    /// <summary>The whole object, for code that copies or compares it.</summary>
    public JsonNode Json => json;

    /// <summary>The raw pod spec, for rules that must see every field that an operator's patch can add.</summary>
    public JsonNode? Spec => json.Field("spec");

    public string Name => json.FieldText("metadata", "name");

    public string Namespace => json.FieldText("metadata", "namespace");

    public string Uid => json.FieldText("metadata", "uid");

    /// <summary>The name of its Node; null until it is scheduled.</summary>
    public string? Node => Spec.Field("nodeName")?.ToString();

    public string? Image => ValidatorSettings.FindImage(json);

    public IReadOnlyList<AgaveOption> Options => field ??= PodJson.ReadOptions(Spec);

    public string? Ledger => FindOption("--ledger");

    /// <summary>The genesis hash, which identifies the Solana cluster.</summary>
    public string? Genesis => FindOption("--expected-genesis-hash");

    /// <summary>The RPC port in the pod's arguments. It differs from the spec if the spec changed after the pod started.</summary>
    public int? RpcPort => ushort.TryParse(FindOption("--rpc-port"), CultureInfo.InvariantCulture, out var port) ? port : null;

    /// <inheritdoc cref="PodJson.ObeysRecord"/>
    public bool ObeysRecord => PodJson.ObeysRecord(Spec);

    public string? Checksum => FindAnnotation(ValidatorObjects.Checksum);

    public bool IsFromManifest => FindAnnotation(ValidatorObjects.RestChecksum) is null;

    public TimeSpan GracePeriod => TimeSpan.FromSeconds(ReadNumber(Spec, "terminationGracePeriodSeconds") ?? 0);

    public PodPhase Phase => Enum.TryParse<PodPhase>(json.FieldText("status", "phase"), out var phase) ? phase : PodPhase.Unknown;

    public bool HasFinished => Phase is PodPhase.Succeeded or PodPhase.Failed;

    /// <summary>True if the pod is terminating: it was deleted, but its kubelet has not confirmed that it stopped.</summary>
    public bool IsEnding => json.Field("metadata", "deletionTimestamp") is not null;

    /// <summary>
    /// True if the validator's container is running. The phase is not enough, because a pod stays Pending if a sidecar cannot start.
    /// </summary>
    public bool ClientRuns => Client?.IsRunning ?? (Phase is PodPhase.Running or PodPhase.Unknown);

    /// <summary>True if the validator is running and the pod is not terminating.</summary>
    public bool IsUp => ClientRuns && !IsEnding;

    public bool IsReady => FindCondition("Ready") is not null;

    public ContainerView? Client => Containers.FirstOrDefault(container => container.Name == ValidatorObjects.Container);

    public IEnumerable<ContainerView> Containers => json.FieldItems("status", "containerStatuses").Select(ReadContainer);

    public IEnumerable<ContainerView> InitContainers => json.FieldItems("status", "initContainerStatuses").Select(ReadContainer);

    /// <summary>The kubelet's explanation of why the whole pod failed.</summary>
    public string Message => Explain(json.Field("status"));

    /// <summary>The scheduler's explanation of why the pod is unschedulable; null if there is none.</summary>
    public string? SchedulerMessage =>
        json.FieldItems("status", "conditions").FirstOrDefault(one => one.FieldText("reason") == "Unschedulable")?.FieldText("message");

    public static PodView? From(JsonNode? json) => json is null ? null : new(json);

    public string? FindAnnotation(string key) => json.Field("metadata", "annotations", key)?.ToString();

    /// <returns>Null if the pod does not have the option.</returns>
    public string? FindOption(string name) => Options.FirstOrDefault(option => option.Name == name)?.Value;

    /// <summary>True if the pod was deleted but still exists well after its grace period.</summary>
    public bool IsOverdue(DateTimeOffset now) =>
        DateTimeOffset.TryParse(json.FieldText("metadata", "deletionTimestamp"), CultureInfo.InvariantCulture, out var due)
        && now - due >= s_slowestEnd;

    /// <summary>
    /// True if the pod is ready and its client has kept up with the cluster for a while. The current readiness probe checks that itself.
    /// Pods from older Slipway releases (state format 4) have a probe that does not, so they must have been ready for 30 seconds.
    /// </summary>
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

    /// <summary>Null while the kubelet reports no state.</summary>
    public bool? IsRunning { get; init; }

    public long Restarts { get; init; }

    /// <summary>The exit code, if the container has terminated and not yet restarted; otherwise null.</summary>
    public long? ExitCode { get; init; }

    public long? LastExitCode { get; init; }

    public required string WaitReason { get; init; }

    /// <summary>Why the container is waiting or has terminated.</summary>
    public required string Message { get; init; }
}
