using System.ComponentModel;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Doctor;

/// <summary>Details of a running node beyond an observation. Lists are empty where the version or our role does not tell.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeDetail
{
    public static NodeDetail Nothing { get; } = new();

    /// <summary>By absolute path, those that checks asked for.</summary>
    public IReadOnlyDictionary<string, FileContent> Files { get; init; } = new Dictionary<string, FileContent>();

    /// <summary>Names in each folder that checks asked for; a folder that is not there is missing.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Folders { get; init; } = new Dictionary<string, IReadOnlyList<string>>();

    public IReadOnlyList<ServiceObservation> Services { get; init; } = [];

    /// <summary>Null when the node does not tell.</summary>
    public IReadOnlyList<VolumeObservation>? Volumes { get; init; }

    public IReadOnlyList<ExtensionObservation> Extensions { get; init; } = [];

    public IReadOnlyList<EthernetObservation> Ethernets { get; init; } = [];

    /// <summary>Without the routes that the kernel adds for the node's addresses. Null when the node does not tell.</summary>
    public IReadOnlyList<RouteObservation>? Routes { get; init; }

    /// <summary>Addresses, with prefix length, from the kernel's command line, the platform or the config: none that DHCP gave.</summary>
    public IReadOnlyList<string> StaticAddresses { get; init; } = [];

    public IReadOnlyList<CounterObservation> Counters { get; init; } = [];

    /// <summary>Null when the node could not query its time server.</summary>
    public ClockObservation? Clock { get; init; }

    public ProcessorObservation? Processor { get; init; }

    public SecurityObservation? Security { get; init; }

    /// <summary>The image that a machine in maintenance mode runs, also from a boot medium; null for a configured node.</summary>
    internal BootObservation? BootedImage { get; init; }

    /// <summary>Null when none runs on the node.</summary>
    public KubePrismObservation? KubePrism { get; init; }

    /// <summary>Why the API server of a control plane that is not ready does not start; null when nothing says so.</summary>
    internal string? ApiServerProblem { get; init; }

    /// <summary>Size of all memory modules, in MiB; null when the firmware does not tell.</summary>
    public long? MemoryMib { get; init; }

    /// <summary>Labels on the Kubernetes Node object; null while the node knows of none.</summary>
    public IReadOnlyDictionary<string, string>? KubernetesLabels { get; init; }

    /// <summary>Policies of Talos' nftables chains, by the chain's name: <c>accept</c> or <c>drop</c>.</summary>
    public IReadOnlyDictionary<string, string> Chains { get; init; } = new Dictionary<string, string>();
}

/// <summary>The node's own way to the Kubernetes API.</summary>
/// <param name="Host">Where it listens.</param>
/// <param name="Healthy">Whether an API server behind it answers.</param>
public sealed record KubePrismObservation(string Host, bool Healthy);

/// <param name="Healthy">Null for a service without a health check.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ServiceObservation(string Id, string State, bool? Healthy, string Message)
{
    /// <summary>Why it last exited or could not start, from its events; null when it was healthy since.</summary>
    public string? Failure { get; init; }

    /// <summary>Its newest event, such as what it waits for.</summary>
    public string? LastEvent { get; init; }

    /// <summary>True when it has failed or was stopped; false while it runs or is on its way up.</summary>
    public bool HasStopped() =>
        State != "Running"
        // A bootstrap stops the etcd that waits, and starts another (Talos: system/services/etcd.go).
        && LastEvent != "Bootstrap requested"
        && (Failure is not null || State is "Failed" or "Finished" or "Stopping" or "Skipped");

    /// <summary>Whether this is etcd and it runs, well or not.</summary>
    internal bool IsRunningEtcd => this is { Id: "etcd", State: "Running" };

    /// <summary>Its state with its own last words, fit for a message; null when it is well.</summary>
    internal string? Problem =>
        this is { State: "Running", Healthy: not false } or { State: "Finished" } ? null
        : Failure is not null ? $"{State}, failed: {Excerpt.Clean(Failure, LongestWords)}"
        : State == "Running" ? $"{State}, not healthy: {Excerpt.Clean(Message, LongestWords)}"
        : LastEvent is not null ? $"{State}: {Excerpt.Clean(LastEvent, LongestWords)}"
        : State;

    /// <summary>Talos quotes up to 512 bytes of the service's log.</summary>
    private const int LongestWords = 800;
}

/// <summary>A system extension inside the image that the node booted.</summary>
public sealed record ExtensionObservation(string Name, string Version);

/// <summary>EthernetStatus: what ethtool says of a NIC. Keys as Talos spells them (<c>rx</c>, <c>rx-max</c>, <c>combined</c>).</summary>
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
/// <param name="Flags">Flags of the first one, as /proc/cpuinfo has them.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProcessorObservation(int Count, string Model, IReadOnlyList<string> Flags);

public sealed record SecurityObservation(bool SecureBoot, bool? BootedWithUki);

/// <summary>A file of a node as far as it could be read.</summary>
/// <param name="Text">Without the white space around it; null when there is no text to be had.</param>
/// <param name="Problem">Why it could not be read, such as a role that is too low; null for a file that is simply not there.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct FileContent(string? Text, string? Problem)
{
    public static FileContent Absent { get; } = new(null, null);

    /// <summary>Nobody asked for it: a check that needs a file has to name it.</summary>
    public static FileContent NotAsked { get; } = Unreadable("was not requested");

    public bool IsAbsent => Text is null && Problem is null;

    public static FileContent FromText(string text) => new(text.Trim(), null);

    public static FileContent Unreadable(string problem) => new(null, problem);
}

/// <summary>
/// The file behind the key of a kernel setting, by the rule of sysctl.d(5) that Talos follows (pkg/machinery/kernel/kernel.go):
/// a first separator that is a slash leaves the rest alone, a dot swaps dots and slashes.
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
