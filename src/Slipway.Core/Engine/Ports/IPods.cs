using System.ComponentModel;

namespace Slipway.Core.Ports;

/// <summary>Access to a cluster's pods through the API server, so that no direct route to a pod's address is needed.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IPods
{
    /// <param name="labels">A label selector in kubectl syntax, such as <c>k8s-app=cilium</c>; empty for all pods.</param>
    Task<IReadOnlyList<ClusterPod>> FindPodsAsync(string ns, string labels, CancellationToken cancellationToken);

    /// <summary>Sends an HTTP GET to a pod's port through the API server's proxy, for example to read metrics.</summary>
    /// <param name="path">The URL path with its leading slash, such as <c>/metrics</c>.</param>
    /// <exception cref="Core.Failures.SlipwayException">The request failed, or the pod responded with an error.</exception>
    Task<string> GetFromPodAsync(ClusterPod pod, int port, string path, CancellationToken cancellationToken);

    /// <summary>The last lines that a container wrote.</summary>
    Task<string> LogAsync(ClusterPod pod, string container, int lines, CancellationToken cancellationToken);

    /// <summary>
    /// Runs a command in a container, like <c>kubectl exec -i</c>. A failed command returns a result instead of throwing.
    /// </summary>
    /// <param name="command">The program and its arguments, which are run without a shell.</param>
    /// <param name="input">
    /// The command's standard input. The stream is not closed afterwards, so the command must know how much to read, as <c>head -c</c>
    /// does.
    /// </param>
    /// <param name="deadline">
    /// The timeout for the whole call. The command may keep running after it, so give the command its own time limit.
    /// </param>
    Task<CommandResult> ExecAsync(
        ClusterPod pod,
        string container,
        IReadOnlyList<string> command,
        ReadOnlyMemory<byte> input,
        TimeSpan deadline,
        CancellationToken cancellationToken
    );
}

/// <param name="Node">The node that the pod is bound to; empty until it is scheduled.</param>
/// <param name="Address">The pod's IP address; empty until it has one.</param>
/// <param name="Ready">True if the pod's readiness probe passes.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterPod(string Namespace, string Name, string Node, string Address, bool Ready)
{
    /// <summary>True if the pod's containers have started. The pod may not be ready yet.</summary>
    public bool IsRunning { get; init; }

    /// <summary>
    /// The start time of the pod's oldest running container, as the kubelet wrote it; null if none is running. Used to detect restarts.
    /// </summary>
    internal string? Started { get; init; }

    internal bool IsTerminating { get; init; }

    /// <summary>The name of the DaemonSet that owns the pod; null for other pods.</summary>
    internal string? DaemonSet { get; init; }

    /// <summary>The generation of the DaemonSet's template when the pod was created.</summary>
    internal string? TemplateGeneration { get; init; }

    /// <summary>The hash of the pod's template, which is equal for identical templates regardless of their generation.</summary>
    internal string? TemplateHash { get; init; }

    /// <summary>
    /// Why the pod is not running or not ready according to its status, such as <c>init container config: CrashLoopBackOff, last exit code
    /// 1</c>. Null if the status gives no reason.
    /// </summary>
    public string? Problem { get; init; }

    /// <summary>The image of each container, by the container's name.</summary>
    public IReadOnlyDictionary<string, string> Images { get; init; } = new Dictionary<string, string>();

    public override string ToString() => $"{Namespace}/{Name}";
}

/// <param name="ExitCode">0 to 255.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CommandResult(int ExitCode, string Output, string Error);
