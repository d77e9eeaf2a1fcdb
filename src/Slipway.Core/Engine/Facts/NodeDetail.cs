using System.ComponentModel;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Doctor;

/// <summary>
/// Details of a running node beyond its observation. Lists are empty if the Talos version or the client's role does not expose them.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeDetail
{
    public static NodeDetail Nothing { get; } = new();

    /// <summary>The files that checks requested, by absolute path.</summary>
    public IReadOnlyDictionary<string, FileContent> Files { get; init; } = new Dictionary<string, FileContent>();

    /// <summary>The listing of each folder that checks requested. A folder that does not exist has no entry.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Folders { get; init; } = new Dictionary<string, IReadOnlyList<string>>();

    public IReadOnlyList<ServiceObservation> Services { get; init; } = [];

    /// <summary>The user volumes; null if the node does not report them.</summary>
    public IReadOnlyList<VolumeObservation>? Volumes { get; init; }

    public IReadOnlyList<ExtensionObservation> Extensions { get; init; } = [];

    public IReadOnlyList<EthernetObservation> Ethernets { get; init; } = [];

    /// <summary>The routes, excluding those that the kernel adds for the node's addresses; null if the node does not report them.</summary>
    public IReadOnlyList<RouteObservation>? Routes { get; init; }

    /// <summary>
    /// The addresses, with prefix length, from the kernel command line, the platform or the machine config. DHCP addresses are excluded.
    /// </summary>
    public IReadOnlyList<string> StaticAddresses { get; init; } = [];

    public IReadOnlyList<CounterObservation> Counters { get; init; } = [];

    /// <summary>The node's clock and its time server's; null if the node could not query the server.</summary>
    public ClockObservation? Clock { get; init; }

    public ProcessorObservation? Processor { get; init; }

    public SecurityObservation? Security { get; init; }

    /// <summary>The image that a machine in maintenance mode runs, also from a boot medium; null for a configured node.</summary>
    internal BootObservation? BootedImage { get; init; }

    /// <summary>The state of KubePrism; null if it does not run on the node.</summary>
    public KubePrismObservation? KubePrism { get; init; }

    /// <summary>Why the API server of an unready control plane does not start; null if no cause was found.</summary>
    internal string? ApiServerProblem { get; init; }

    /// <summary>The total size of the memory modules, in MiB; null if the firmware does not report it.</summary>
    public long? MemoryMib { get; init; }

    /// <summary>The labels on the Kubernetes Node; null while the node has no Node object.</summary>
    public IReadOnlyDictionary<string, string>? KubernetesLabels { get; init; }

    /// <summary>Policies of Talos' nftables chains, by the chain's name: <c>accept</c> or <c>drop</c>.</summary>
    public IReadOnlyDictionary<string, string> Chains { get; init; } = new Dictionary<string, string>();
}

/// <summary>The state of KubePrism, the node's local load balancer for the Kubernetes API.</summary>
/// <param name="Host">The address that KubePrism listens on.</param>
/// <param name="Healthy">True if an API server behind KubePrism responds.</param>
public sealed record KubePrismObservation(string Host, bool Healthy);

/// <param name="Healthy">Null for a service without a health check.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ServiceObservation(string Id, string State, bool? Healthy, string Message)
{
    /// <summary>Why the service last exited or failed to start, from its events; null if it has been healthy since.</summary>
    public string? Failure { get; init; }

    /// <summary>Its newest event, such as what it waits for.</summary>
    public string? LastEvent { get; init; }

    /// <summary>True if the service has failed or was stopped; false while it is running or starting.</summary>
    public bool HasStopped() =>
        State != "Running"
        // etcd does not count as stopped during a bootstrap, when Talos restarts it (Talos: system/services/etcd.go).
        && LastEvent != "Bootstrap requested"
        && (Failure is not null || State is "Failed" or "Finished" or "Stopping" or "Skipped");

    /// <summary>True if this is the etcd service and it is running, even if it is unhealthy.</summary>
    internal bool IsRunningEtcd => this is { Id: "etcd", State: "Running" };

    /// <summary>The service's state and last message, for an error report; null if the service is healthy.</summary>
    internal string? Problem =>
        this is { State: "Running", Healthy: not false } or { State: "Finished" } ? null
        : Failure is not null ? $"{State}, failed: {Excerpt.Clean(Failure, LongestWords)}"
        : State == "Running" ? $"{State}, not healthy: {Excerpt.Clean(Message, LongestWords)}"
        : LastEvent is not null ? $"{State}: {Excerpt.Clean(LastEvent, LongestWords)}"
        : State;

    /// <summary>
    /// The maximum length of a quoted message, in characters. It leaves room for the up to 512 bytes of the service's log that Talos
    /// quotes.
    /// </summary>
    private const int LongestWords = 800;
}

/// <summary>A system extension inside the image that the node booted.</summary>
public sealed record ExtensionObservation(string Name, string Version);

/// <summary>
/// A NIC's ethtool settings from EthernetStatus. The keys are those of Talos (<c>rx</c>, <c>rx-max</c>, <c>combined</c>).
/// </summary>
/// <param name="Features"><c>on</c>, <c>off</c>, <c>on [fixed]</c> … by name.</param>
public sealed record EthernetObservation(
    string Link,
    IReadOnlyDictionary<string, int> Rings,
    IReadOnlyDictionary<string, int> Channels,
    IReadOnlyDictionary<string, string> Features
);

/// <summary>Counters of /proc/net/dev since the link came up.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CounterObservation(string Link, ulong RxPackets, ulong RxErrors, ulong RxDropped, ulong RxFifo, ulong TxErrors);

/// <param name="Server">The time server that was asked.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClockObservation(string Server, DateTimeOffset Local, DateTimeOffset Remote);

/// <param name="Count">Logical processors.</param>
/// <param name="Flags">The flags of the first processor, as in /proc/cpuinfo.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProcessorObservation(int Count, string Model, IReadOnlyList<string> Flags);

public sealed record SecurityObservation(bool SecureBoot, bool? BootedWithUki);

/// <summary>The result of reading a file on a node.</summary>
/// <param name="Text">The trimmed content; null if the file is missing or unreadable.</param>
/// <param name="Problem">Why the file could not be read, such as an insufficient role; null if it was read or does not exist.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct FileContent(string? Text, string? Problem)
{
    public static FileContent Absent { get; } = new(null, null);

    /// <summary>The result for a file that was not fetched. A check must declare the files that it needs.</summary>
    public static FileContent NotAsked { get; } = Unreadable("was not requested");

    public bool IsAbsent => Text is null && Problem is null;

    public static FileContent FromText(string text) => new(text.Trim(), null);

    public static FileContent Unreadable(string problem) => new(null, problem);
}

/// <summary>
/// Converts the key of a kernel setting to its file path. Talos follows sysctl.d(5) (pkg/machinery/kernel/kernel.go): if the first
/// separator is a slash, the key is used as is; if it is a dot, dots and slashes are swapped.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class KernelPath
{
    /// <param name="root"><c>/proc/sys</c> or <c>/sys</c>.</param>
    public static string Combine(string root, string key)
    {
        var first = key.IndexOfAny(['.', '/']);
        if (first >= 0 && key[first] == '.')
        {
            key = string.Create(key.Length, key, (target, text) =>
            {
                for (var i = 0; i < text.Length; i++)
                {
                    target[i] = text[i] switch
                    {
                        '.' => '/',
                        '/' => '.',
                        var other => other,
                    };
                }
            });
        }

        return $"{root}/{key}";
    }
}
