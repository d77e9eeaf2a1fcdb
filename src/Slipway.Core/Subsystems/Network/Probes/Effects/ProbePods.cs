using System.Collections.Concurrent;
using System.ComponentModel;
using System.Net;
using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Probes.Reports;
using Slipway.Core.Timing;

namespace Slipway.Core.Probes.Effects;

/// <summary>
/// Creates short-lived pods that run slipway-probe, and deletes them when it is disposed:
/// <code>
/// await using var probes = await ProbePods.PlaceAsync(cluster, program, [new("client", "w1"), new("server", "w2") { Serve = 8001 }], ...);
/// var report = await probes.RunAsync("client", ProbeCommand.Connect(probes.Address("server"), 8001, timeout), cancellationToken);
/// </code>
/// The pods use the Cilium agent's image, which every node has, and receive the program through the API server, so they need no registry.
/// A pod that a killed run has left exits after ten minutes, and only then does a later run delete it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ProbePods : IAsyncDisposable
{
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_start = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan s_copy = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_removal = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_margin = TimeSpan.FromSeconds(15);

    private readonly ICluster _cluster;
    private readonly ProbeManifests _manifests;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<string, ClusterPod> _pods = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IPAddress> _services = new(StringComparer.Ordinal);

    private ProbePods(ICluster cluster, ProbeManifests manifests, TimeProvider time)
    {
        _cluster = cluster;
        _manifests = manifests;
        _time = time;
    }

    /// <summary>Creates the pods. Returns once every pod has an address and the probe program, and all servers are listening.</summary>
    /// <param name="program">The executable: <see cref="ProbeProgram"/>.</param>
    /// <param name="alone">True to fail if another run has probe pods, for measurements that need an undisturbed network.</param>
    /// <exception cref="SlipwayException">A request failed or a pod did not start. All pods are then removed.</exception>
    public static async Task<ProbePods> PlaceAsync(
        ICluster cluster,
        ReadOnlyMemory<byte> program,
        IReadOnlyList<ProbePod> pods,
        bool alone,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var run = RandomNumberGenerator.GetHexString(8, lowercase: true);
        var placed = new ProbePods(
            cluster,
            new ProbeManifests(run, BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)))),
            time
        );
        try
        {
            await placed.CreateAsync(pods, alone, cancellationToken);
            await Task.WhenAll(pods.Select(pod => placed.StartAsync(pod, program, cancellationToken)));
            return placed;
        }
        catch
        {
            await placed.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the pod's address, which is the node's address for a hostNetwork pod.</summary>
    public IPAddress Address(string pod) => IPAddress.Parse(_pods[pod].Address);

    /// <summary>Returns the ClusterIP of a server pod's Service.</summary>
    public IPAddress ServiceAddress(string pod) => _services[pod];

    /// <summary>Exposes a TCP port of a pod on all nodes, until the pods are removed.</summary>
    /// <returns>The NodePort that Kubernetes allocated.</returns>
    internal async Task<int> CreateNodePortAsync(string pod, int port, CancellationToken cancellationToken)
    {
        var manifest = _manifests.NodePortService(_pods[pod].Name, port);
        var service = await _cluster.ApplyAsync(manifest, cancellationToken);
        return (int?)service["spec"]?["ports"]?[0]?["nodePort"]
            ?? throw new SlipwayException(FailureReason.Kubernetes, $"Service {manifest.Id.Name} got no NodePort");
    }

    /// <summary>
    /// Runs a probe command in a pod. A blocked connection is a result, not an exception; see also <see cref="ProbeReport.Problem"/>.
    /// </summary>
    /// <exception cref="SlipwayException">The command did not run or printed no report.</exception>
    public async Task<ProbeReport> RunAsync(string pod, ProbeCommand command, CancellationToken cancellationToken)
    {
        var result = await _cluster.ExecAsync(
            _pods[pod],
            ProbeManifests.Container,
            [ProbeManifests.Program, .. command.Arguments, "--key", $"{_manifests.Key}"],
            ReadOnlyMemory<byte>.Empty,
            command.Longest + s_margin,
            cancellationToken
        );
        return StrictJson.Read(result.Output, ProbeJson.Default.ProbeReport)
            ?? throw new SlipwayException(
                FailureReason.Kubernetes,
                $"'slipway-probe {command.Arguments[0]}' in pod {_pods[pod]} ended with exit code {result.ExitCode} and without a report: "
                    + Shorten(result.Error)
            );
    }

    /// <summary>Removes the pods, even if the run was cancelled. A pod that cannot be removed terminates at its deadline.</summary>
    public async ValueTask DisposeAsync()
    {
        using var deadline = new CancellationTokenSource(s_removal * 2, _time);
        try
        {
            // Wait until the pods are gone, so that they cannot disturb the next measurement.
            await foreach (var _ in _time.AttemptsAsync(s_removal, s_poll, deadline.Token))
            {
                if (await RemoveAsync(_manifests.IsOwn, deadline.Token) == 0)
                {
                    return;
                }
            }
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            // A later run removes the remaining objects.
        }
    }

    /// <returns>The number of pods that still exist.</returns>
    private async Task<int> RemoveAsync(Func<JsonObject, bool> which, CancellationToken cancellationToken)
    {
        var pods = 0;
        foreach (var kind in ProbeManifests.Kinds)
        {
            var found = (await FindAsync(kind, cancellationToken)).Where(found => which(found.Live)).ToList();
            pods += kind == "Pod" ? found.Count : 0;
            foreach (var (id, _) in found.Where(found => !ProbeMarks.IsEnding(found.Live)))
            {
                await _cluster.DeleteAsync(id, cancellationToken);
            }
        }

        return pods;
    }

    private async Task<IEnumerable<(ManifestId Id, JsonObject Live)>> FindAsync(string kind, CancellationToken cancellationToken) =>
        (await _cluster.OwnedAsync("v1", kind, cancellationToken)).Where(found => ProbeMarks.IsOfProbes(found.Live));

    /// <param name="home">This run's namespace, which is compared with the namespaces of other runs.</param>
    private async Task RefuseCompanyAsync(JsonObject home, CancellationToken cancellationToken)
    {
        var other = (await FindAsync("Namespace", cancellationToken)).FirstOrDefault(found =>
            !ProbeMarks.IsEnding(found.Live) && ProbeMarks.IsBefore(found.Live, home)
        );
        if (other.Id is { } id)
        {
            throw new SlipwayException(FailureReason.Unsafe, "another run measures this cluster's network, or was killed while it did")
            {
                Expected = "only one measurement at a time",
                Found = $"namespace {id.Name}",
                Hint = $"wait until that run ends; if it was killed, wait 10 minutes or run: kubectl delete namespace {id.Name}",
            };
        }
    }

    private async Task CreateAsync(IReadOnlyList<ProbePod> pods, bool alone, CancellationToken cancellationToken)
    {
        var agents = await AgentPods.FindByNodeAsync(_cluster, cancellationToken);
        string? Image(ProbePod pod) => agents.GetValueOrDefault(pod.Node)?.Images.GetValueOrDefault(AgentQuestions.Container);
        if (pods.FirstOrDefault(pod => Image(pod) is null) is { } homeless)
        {
            throw new SlipwayException(FailureReason.NotYet, $"no Cilium agent runs on {homeless.Node}, so no probe can run there")
            {
                Node = homeless.Node,
                Hint = "'slipway status' shows what is missing",
            };
        }

        var home = await _cluster.ApplyAsync(_manifests.Namespace(), cancellationToken);
        await RemoveAsync(live => ProbeMarks.IsOver(live, home), cancellationToken);
        if (alone)
        {
            await RefuseCompanyAsync(home, cancellationToken);
        }

        var owner = (string?)home["metadata"]?["uid"] ?? "";
        await _cluster.ApplyAsync(_manifests.ServiceAccount(), cancellationToken);
        foreach (var pod in pods)
        {
            await CreatePodAsync(pod, Image(pod)!, owner, cancellationToken);
            if (pod.Serve is { } port)
            {
                var service = await _cluster.ApplyAsync(_manifests.Service(pod, port), cancellationToken);
                _services[pod.Name] = IPAddress.TryParse((string?)service["spec"]?["clusterIP"], out var address)
                    ? address
                    : throw new SlipwayException(FailureReason.Kubernetes, $"Service {_manifests.Name(pod)} got no address");
            }
        }
    }

    /// <summary>
    /// Creates a pod. If a LimitRange rejects its requests or limits, retries without them, so that the LimitRange's defaults apply.
    /// </summary>
    private async Task CreatePodAsync(ProbePod pod, string image, string owner, CancellationToken cancellationToken)
    {
        try
        {
            await _cluster.ApplyAsync(_manifests.Pod(pod, image, owner, withResources: true), cancellationToken);
        }
        catch (SlipwayException refusal) when (refusal.Reason == FailureReason.PermissionDenied)
        {
            try
            {
                await _cluster.ApplyAsync(_manifests.Pod(pod, image, owner, withResources: false), cancellationToken);
            }
            catch (SlipwayException again) when (again.Reason == FailureReason.PermissionDenied)
            {
                // Rethrow the first error, which says by how much a quota is exceeded. The second only says that limits are missing.
                ExceptionDispatchInfo.Throw(refusal);
            }
        }
    }

    private async Task StartAsync(ProbePod pod, ReadOnlyMemory<byte> program, CancellationToken cancellationToken)
    {
        var running = _pods[pod.Name] = await WaitForStartAsync(pod, cancellationToken);
        // Copy to a temporary name first, because a server starts as soon as the file exists.
        var file = ProbeManifests.Program;
        var copy = $"head -c {program.Length} > {file}.new && chmod 755 {file}.new && mv {file}.new {file}";
        var result = await _cluster.ExecAsync(running, ProbeManifests.Container, ["bash", "-c", copy], program, s_copy, cancellationToken);
        if (result.ExitCode != 0)
        {
            throw new SlipwayException(
                FailureReason.Kubernetes,
                $"copying slipway-probe to pod {running} on {pod.Node} failed: {Shorten(result.Error)}"
            )
            {
                Node = pod.Node,
            };
        }

        if (pod.Serve is { } port)
        {
            var command = ProbeCommand.Connect(IPAddress.Loopback, port, TimeSpan.FromSeconds(1), wait: TimeSpan.FromSeconds(10));
            await RunAsync(pod.Name, command, cancellationToken);
        }
    }

    private async Task<ClusterPod> WaitForStartAsync(ProbePod pod, CancellationToken cancellationToken)
    {
        var ns = _manifests.NamespaceOf(pod);
        var name = _manifests.Name(pod);
        IReadOnlyList<ClusterPod> found = [];
        var problem = await _time.AttemptsAsync(s_start, s_poll, cancellationToken).UntilAsync(LookAsync, cancellationToken);
        return problem is null
            ? found[0]
            : throw new SlipwayException(
                FailureReason.TimedOut,
                $"probe pod {ns}/{name} on {pod.Node} did not start within {s_start.TotalSeconds} s"
            )
            {
                Node = pod.Node,
                Found = problem,
                Hint = $"kubectl -n kube-system get pods --field-selector spec.nodeName={pod.Node}",
            };

        async Task<string?> LookAsync(CancellationToken token)
        {
            found = await _cluster.FindPodsAsync(ns, $"{ProbeMarks.Label}={name}", token);
            return found switch
            {
                // Wait for Running instead of Ready, because some probe pods never become ready by design.
                [{ IsRunning: true, Address.Length: > 0 }] => null,
                [] => "no such pod",
                _ => found[0].Problem ?? "its kubelet has reported nothing about it",
            };
        }
    }

    private static string Shorten(string text) => text.Length <= 300 ? text.Trim() : text[..300];
}

/// <summary>Locates the slipway-probe executable on this machine. Publishing puts it next to the slipway executable.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ProbeProgram
{
    private const string Name = "slipway-probe";

    /// <summary>The environment variable that overrides the path of the executable.</summary>
    private const string Variable = "SLIPWAY_PROBE";

    /// <exception cref="SlipwayException">The file cannot be read.</exception>
    public static async Task<byte[]> ReadAsync(CancellationToken cancellationToken)
    {
        var file = Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } given
            ? given
            : Path.Combine(AppContext.BaseDirectory, Name);
        try
        {
            return await File.ReadAllBytesAsync(file, cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"slipway-probe, which runs in pods, cannot be read from {file}", error)
            {
                Found = error.Message,
                Hint = $"install clang and lld and publish slipway again, or set {Variable} to the file",
            };
        }
    }
}
