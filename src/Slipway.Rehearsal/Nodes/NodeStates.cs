using Google.Protobuf;

namespace Slipway.Rehearsal.Nodes;

/// <summary>MachineStatus.stage, with the numbers of MachineStatusEvent.MachineStage.</summary>
internal enum MachineStage
{
    Unknown = 0,
    Booting = 1,
    Installing = 2,
    Maintenance = 3,
    Running = 4,
    Rebooting = 5,
    ShuttingDown = 6,
    Resetting = 7,
    Upgrading = 8,
}

/// <summary>The server that listens on port 50000.</summary>
internal enum ApiPresence
{
    /// <summary>Nobody.</summary>
    Away,

    /// <summary>Under a certificate of the node's own making, asking for none.</summary>
    Maintenance,

    /// <summary>Under the cluster's CA, asking for a client certificate of it.</summary>
    Cluster,
}

/// <summary>Modes of ApplyConfiguration, with the numbers of the wire.</summary>
internal enum ApplyMode
{
    Reboot = 0,
    Auto = 1,
    NoReboot = 2,
    Staged = 3,
    Try = 4,
}

/// <summary>Phases of UnattendedInstallStatus (Talos 1.14); older nodes go through the middle ones only.</summary>
internal enum InstallPhase
{
    None,
    Pending,
    Installing,
    WaitingForReboot,
    Installed,
    Failed,
}

/// <summary>One of Talos' own services on a node, as ServiceList shows it.</summary>
internal sealed class ServiceState(string id)
{
    private readonly List<(string State, string Message, DateTimeOffset At)> _history = [];

    public string Id => id;

    /// <summary>Such as <c>Preparing</c>, <c>Waiting</c>, <c>Running</c>, <c>Finished</c>.</summary>
    public string State { get; private set; } = "Initialized";

    /// <summary>Null when nothing is known of it, as for services without a health check.</summary>
    public bool? Healthy { get; private set; }

    public DateTimeOffset ChangedAt { get; private set; }

    public IReadOnlyList<(string State, string Message, DateTimeOffset At)> History => _history;

    public bool IsUp => State == "Running" && Healthy != false;

    public void Set(string state, string message, bool? healthy, DateTimeOffset at)
    {
        State = state;
        Healthy = healthy;
        ChangedAt = at;
        _history.Add((state, message, at));
        if (_history.Count > 10)
        {
            _history.RemoveAt(0);
        }
    }
}

/// <summary>One of Kubernetes' control plane pods: as Talos defines it, and what became of it in the kubelet.</summary>
/// <param name="Settings">Text that changes with whatever Talos renders into the pod.</param>
/// <param name="Defined">When Talos last changed the definition.</param>
internal sealed record StaticPod(string Name, string Settings, int Revision, DateTimeOffset Defined)
{
    /// <summary>As of this definition: the node's config may be ahead of it for a moment.</summary>
    public string? Image { get; init; }

    /// <summary>When its container started; null while none runs.</summary>
    public DateTimeOffset? Started { get; init; }

    /// <summary>Why its container does not stay up; null when it does, or has not started yet.</summary>
    public string? Problem { get; init; }
}

/// <param name="Number">Counts from 1 within a boot.</param>
/// <param name="ActorId">Actor id of the call that caused it; empty when none did.</param>
internal sealed record NodeEvent(long Number, DateTimeOffset At, string ActorId, IMessage Payload)
{
    private const string Digits = "0123456789abcdefghijklmnopqrstuv";

    /// <summary>In the form of Talos' ids (github.com/rs/xid): 96 bits that begin with the second, so that they sort by time.</summary>
    public string Id
    {
        get
        {
            var bits = (((UInt128)(uint)At.ToUnixTimeSeconds() << 64) | (UInt128)(ulong)Number) << 4;
            Span<char> text = stackalloc char[20];
            for (var i = text.Length - 1; i >= 0; i--, bits >>= 5)
            {
                text[i] = Digits[(int)(bits & 31)];
            }

            return new string(text);
        }
    }
}
