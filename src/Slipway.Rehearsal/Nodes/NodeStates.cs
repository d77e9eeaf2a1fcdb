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
internal enum NodeApiMode
{
    /// <summary>No server is listening.</summary>
    Away,

    /// <summary>The maintenance API, which has a self-signed certificate and requires no client certificate.</summary>
    Maintenance,

    /// <summary>The regular API. Its certificate and the required client certificate are signed by the cluster's CA.</summary>
    Cluster,
}

/// <summary>Modes of ApplyConfiguration, with their protobuf values.</summary>
internal enum ApplyMode
{
    Reboot = 0,
    Auto = 1,
    NoReboot = 2,
    Staged = 3,
    Try = 4,
}

/// <summary>Phases of UnattendedInstallStatus (Talos 1.14). Nodes with an older Talos use only some of these phases.</summary>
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

    /// <summary>The health check result; null if it is unknown, as for services without a health check.</summary>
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

/// <summary>A control plane static pod: its definition by Talos and its state in the kubelet.</summary>
/// <param name="Settings">Text that changes whenever the pod spec that Talos renders changes.</param>
/// <param name="Defined">When Talos last changed the definition.</param>
internal sealed record StaticPod(string Name, string Settings, int Revision, DateTimeOffset Defined)
{
    /// <summary>The image in this definition. The node's config may briefly name a newer image.</summary>
    public string? Image { get; init; }

    /// <summary>When its container started; null while none runs.</summary>
    public DateTimeOffset? Started { get; init; }

    /// <summary>Why the container keeps exiting; null if it is running or has not started yet.</summary>
    public string? Problem { get; init; }
}

/// <param name="Number">Counts from 1 within a boot.</param>
/// <param name="ActorId">Actor id of the call that caused it; empty when none did.</param>
internal sealed record NodeEvent(long Number, DateTimeOffset At, string ActorId, IMessage Payload)
{
    private const string Digits = "0123456789abcdefghijklmnopqrstuv";

    /// <summary>
    /// The event id in Talos' format (github.com/rs/xid): 96 bits that start with the Unix time in seconds, so ids sort by time.
    /// </summary>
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
