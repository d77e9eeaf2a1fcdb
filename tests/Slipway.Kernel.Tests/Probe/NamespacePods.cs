using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Kernel;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Kernel.Tests.Probe;

/// <summary>
/// The containers of a rehearsed cluster as real processes: each pod is a network namespace with the pod's address on a common bridge, and
/// with the address of its Service, if it has one. /tmp is a folder of the pod's own.
/// </summary>
internal sealed class NamespacePods : IContainers, IDisposable
{
    private readonly NetworkNamespace _bridge = new();
    private readonly ConcurrentDictionary<string, Lazy<Task<Pod>>> _pods = new(StringComparer.Ordinal);
    private RehearsedCluster? _cluster;
    private int _ports;
    private readonly DirectoryInfo _folders = Directory.CreateTempSubdirectory("slipway-pods-");

    public NamespacePods()
    {
        _bridge.Ip("link", "add", "br0", "mtu", "9000", "type", "bridge");
        _bridge.Ip("link", "set", "br0", "up");
    }

    /// <summary>Is called with a pod's name, network and address before anything runs there.</summary>
    public Action<string, NetworkNamespace, string>? Starting { get; set; }

    /// <summary>With a Cilium agent on both workers.</summary>
    public async Task<RehearsedCluster> StartClusterAsync()
    {
        var rehearsed = await RehearsedCluster.StartAsync(containers: this);
        _cluster = rehearsed;
        foreach (var node in (string[])["worker-1", "worker-2"])
        {
            await rehearsed.RunAgentAsync(node);
        }

        return rehearsed;
    }

    public async Task<CommandAnswer?> RunAsync(JsonObject pod, ContainerCommand command, CancellationToken cancellationToken)
    {
        var name = (string)pod["metadata"]!["name"]!;
        var home = await _pods.GetOrAdd(name, _ => new Lazy<Task<Pod>>(() => CreateAsync(pod))).Value;
        var process = home.Start(command.Arguments);
        // head ends when it has enough; the input itself does not.
        _ = command.Input.CopyToAsync(process.StandardInput.BaseStream, cancellationToken);
        var errors = process.StandardError.ReadToEndAsync(cancellationToken);
        var output = await process.StandardOutput.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        return new CommandAnswer(process.ExitCode, output, await errors);
    }

    public PortAnswer? Read(JsonObject pod, int port, string path) => null;

    public string Log(JsonObject pod, string container) => "";

    public void Dispose()
    {
        foreach (var pod in _pods.Values)
        {
            pod.Value.Result.Dispose();
        }

        _bridge.Dispose();
        _folders.Delete(recursive: true);
    }

    private async Task<Pod> CreateAsync(JsonObject pod)
    {
        var (ns, name) = ((string)pod["metadata"]!["namespace"]!, (string)pod["metadata"]!["name"]!);
        var (_, service) = await _cluster!.GetAsync($"/api/v1/namespaces/{ns}/services/{name}");
        var home = new Pod(_folders.CreateSubdirectory(name).FullName);
        var port = $"v{Interlocked.Increment(ref _ports)}";
        home.Network.Ip("link", "add", "eth0", "mtu", "9000", "type", "veth", "peer", "name", port, "mtu", "9000", "netns", _bridge.Path);
        _bridge.Ip("link", "set", port, "master", "br0", "up");
        home.Network.Ip("addr", "add", $"{(string)pod["status"]!["podIP"]!}/8", "dev", "eth0");
        if ((string?)service["spec"]?["clusterIP"] is { } address)
        {
            home.Network.Ip("addr", "add", $"{address}/32", "dev", "eth0");
        }

        home.Network.Ip("link", "set", "eth0", "up");
        Starting?.Invoke(name, home.Network, (string)pod["status"]!["podIP"]!);
        home.Start(pod["spec"]!["containers"]![0]!["command"]!.AsArray().Select(word => (string)word!));
        return home;
    }

    private sealed class Pod(string folder) : IDisposable
    {
        private readonly ConcurrentBag<Process> _processes = [];

        public NetworkNamespace Network { get; } = new();

        /// <summary>Starts a process that ends with the pod at the latest, as in a container.</summary>
        public Process Start(IEnumerable<string> words)
        {
            var process = Process.Start(
                new ProcessStartInfo(
                    "nsenter",
                    [$"--net={Network.Path}", "--", .. words.Select(word => word.Replace("/tmp/", $"{folder}/", StringComparison.Ordinal))]
                )
                {
                    RedirectStandardInput = true,
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                }
            )!;
            _processes.Add(process);
            return process;
        }

        public void Dispose()
        {
            foreach (var process in _processes)
            {
                process.Kill(entireProcessTree: true);
                process.WaitForExit();
                process.Dispose();
            }

            Network.Dispose();
        }
    }
}
