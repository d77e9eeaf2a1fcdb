using Google.Protobuf;
using Slipway.Rehearsal.Kubernetes;
using Slipway.Rehearsal.Resources;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Nodes;

/// <content>The machine's stage and readiness, and the events that report them.</content>
internal sealed partial class RehearsedNode
{
    /// <summary>How far the node's clock is ahead.</summary>
    public TimeSpan ClockError =>
        Has(Misconfiguration.ClockHoursOff) ? TimeSpan.FromHours(-2)
        : Has(Misconfiguration.ClockOff) ? TimeSpan.FromSeconds(5)
        : TimeSpan.Zero;

    private bool _wasReady;
    private string _lastStatus = "";

    public MachineStage Stage { get; private set; } = MachineStage.Unknown;

    public bool IsOff => Stage == MachineStage.Unknown;

    /// <summary>Whether the Kubernetes Node is Ready, which requires a CNI.</summary>
    public bool KubernetesReady { get; private set; }

    public NetworkLeftovers NetworkTraces { get; } = new();

    /// <summary>Whether a CNI has written its config file. The file stays until the next boot, even if the Node is deleted.</summary>
    public bool HasCniConfig { get; private set; }

    /// <summary>True once Talos can read its Node from Kubernetes.</summary>
    public bool HasNodeStatus => _active is not null && Cluster is { KubernetesBorn: true };

    public bool TimeSynced
    {
        get => field && !IsNtpBlocked;
        private set;
    }

    public bool IsNtpBlocked => Has(Misconfiguration.TimeUnsynced) && Active is not { NtpServers.Count: > 0 };

    public NodeEventsState Events => _events;

    /// <summary>
    /// Lists the conditions that keep MachineStatus.ready false. They apply only in the booting and running stages; in other stages, ready
    /// is always true (Talos controllers/runtime/machine_status.go).
    /// </summary>
    public IReadOnlyList<(string Name, string Reason)> Unmet()
    {
        var unmet = new List<(string, string)>();
        if (Stage is not (MachineStage.Booting or MachineStage.Running))
        {
            return unmet;
        }

        if (!TimeSynced)
        {
            unmet.Add(("time", "time is not synced"));
        }

        // A service that is not running has no resource, so Talos reports it only if it is required.
        var problems = _services
            .Values.Where(service => service is { State: "Running", Healthy: false })
            .Select(service => $"{service.Id} not healthy")
            .Concat(RequiredServices.Where(id => _services.GetValueOrDefault(id)?.State != "Running").Select(id => $"{id} not running"))
            .ToList();
        if (problems.Count > 0)
        {
            unmet.Add(("services", string.Join(", ", problems)));
        }

        if (IsControlPlane && !StaticPodsUp)
        {
            var waiting = StaticPods.Where(pod => pod.Started is null).Select(pod => pod.Name).DefaultIfEmpty("kube-apiserver");
            unmet.Add(("staticPods", string.Join(", ", waiting.Select(pod => $"kube-system/{pod} not ready"))));
        }

        if (!KubernetesReady)
        {
            unmet.Add(("nodeReady", $"node \"{Hostname}\" {(HasNodeStatus ? "is not ready" : "status is not available yet")}"));
        }

        return unmet;
    }

    /// <summary>Sets whether the Kubernetes Node is Ready. Called by the cluster under the simulation lock.</summary>
    public void SetKubernetesReady(bool ready)
    {
        if (KubernetesReady != ready && Api == NodeApiMode.Cluster)
        {
            KubernetesReady = ready;
            HasCniConfig |= ready;
            Changed(ResourceTypes.NodeStatus);
            StatusChanged();
        }
    }

    private void SetStage(MachineStage stage, string actorId = "")
    {
        Stage = stage;
        Write(LedgerKind.Stage, stage.ToString().ToLowerInvariant());
        StatusChanged(actorId);
    }

    private void StatusChanged(string actorId = "")
    {
        var unmet = Unmet();
        var ready = unmet.Count == 0;
        var text = $"{Stage} {string.Join('|', unmet)}";
        if (text == _lastStatus)
        {
            return;
        }

        _lastStatus = text;
        if (Stage == MachineStage.Running && ready != _wasReady)
        {
            _wasReady = ready;
            if (ready)
            {
                Write(LedgerKind.Ready);
                _bootLimit?.Dispose();
            }
        }

        var status = new MachineStatusEvent.Types.MachineStatus { Ready = ready };
        status.UnmetConditions.AddRange(
            unmet.Select(condition => new MachineStatusEvent.Types.MachineStatus.Types.UnmetCondition
            {
                Name = condition.Name,
                Reason = condition.Reason,
            })
        );
        Publish(new MachineStatusEvent { Stage = (MachineStatusEvent.Types.MachineStage)Stage, Status = status }, actorId);
        Changed(ResourceTypes.MachineStatus);
    }

    private void Publish(IMessage payload, string actorId = "") => _events.Publish(_simulation.Clock.GetUtcNow(), actorId, payload);

    /// <summary>Publishes the stopAllServices task, which talosctl treats as the end of a reset or shutdown.</summary>
    private void PublishServicesStop(string actorId) =>
        After(TimeSpan.FromSeconds(2), () =>
            Publish(new TaskEvent { Task = "stopAllServices", Action = TaskEvent.Types.Action.Start }, actorId)
        );

    private void PublishSequence(string sequence, SequenceEvent.Types.Action action, string actorId = "", string? error = null) =>
        Publish(
            new SequenceEvent
            {
                Sequence = sequence,
                Action = action,
                Error = error is null ? null : new Talos.Wire.Common.Error { Message = error },
            },
            actorId
        );
}
