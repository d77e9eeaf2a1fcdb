using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Slipway.Core.Access;
using Slipway.Core.Cilium;
using Slipway.Core.Failures;
using Slipway.Kubernetes;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Kubernetes;
using Slipway.Rehearsal.Kubernetes.Controllers;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Nodes;
using Slipway.Testing.Kernel;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Cluster.Tests.Real;

/// <summary>
/// A real Kubernetes behind rehearsed Talos machines: its programs start and stop when the machines say so, with the settings of their
/// machine configs. One loop does this, and also the work that Talos' node controllers and Cilium's operator and agents have in a cluster.
/// </summary>
internal sealed class RealKubernetes : IRehearsalSite, IAsyncDisposable
{
    private const string Bridge = "cluster";

    private static readonly IPAddress s_router = IPAddress.Parse("10.77.0.1");
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(30);

    private readonly string _folder;
    private readonly List<NodeHost> _hosts = [];
    private readonly Dictionary<string, RehearsedKubelet> _kubelets = [];
    private readonly Channel<Action> _orders = Channel.CreateUnbounded<Action>();
    private readonly CancellationTokenSource _stop = new();
    private IReadOnlyList<RehearsedNode> _machines = [];
    private ControlPlane? _controlPlane;
    private KubernetesApiClient? _api;
    private bool _controllersRun;

    /// <param name="images">Names under which every node has the one image of the tests.</param>
    public RealKubernetes(string folder, int machines, IEnumerable<string> images)
    {
        if (
            !Programs
                .Run("ip", "-o", "link")
                .Split('\n')
                .All(link => link is "" || link.Contains("link/loopback") || link.Contains("@NONE"))
        )
        {
            throw new InvalidOperationException("the real cluster needs a network of its own: run './test cluster'");
        }

        _folder = Directory.CreateDirectory(folder).FullName;
        Programs.Run("bash", [Path.Combine(AppContext.BaseDirectory, "Real", "image.sh"), Path.Combine(folder, "image.tar"), .. images]);
        Programs.Run("ip", "link", "add", Bridge, "up", "mtu", "9000", "type", "bridge");
        Programs.Run("ip", "address", "add", $"{s_router}/24", "dev", Bridge);
        File.WriteAllText("/proc/sys/net/ipv4/ip_forward", "1");
        for (var index = 0; index < machines; index++)
        {
            _hosts.Add(new NodeHost(AddressOf(index), Bridge, s_router, Path.Combine(folder, $"{AddressOf(index)}")));
        }

        Running = Task.Run(RunAsync);
    }

    public event Action<string, bool>? NodeReadyChanged;

    public Uri Endpoint { get; } = new($"https://{s_router}:6443");

    /// <summary>Fails, with the program's last lines, when a part of the cluster ends.</summary>
    public Task Running { get; }

    public IPAddress OperatorAddress => s_router;

    public IPAddress AddressOf(int machine) => new([10, 77, 0, (byte)(11 + machine)]);

    public NodeHost HostAt(IPAddress address) => _hosts.Single(host => host.Address.Equals(address));

    /// <summary>A machine in the nodes' network that is no node. The caller disposes of it.</summary>
    public NodeHost AddMachine(int number) => new(AddressOf(100 + number), Bridge, s_router, Path.Combine(_folder, $"machine-{number}"));

    public Socket Bind(EndPoint endPoint) => HostAt(((IPEndPoint)endPoint).Address).Bind(endPoint);

    public string? ReadVolumeFile(RehearsedNode machine, string path)
    {
        if (path.Split('/', 5) is not ["", "var", "mnt", var volume, var name])
        {
            return null;
        }

        var file = HostAt(machine.Info.Address).OnVolume(volume, name);
        return File.Exists(file) ? File.ReadAllText(file) : null;
    }

    public void Attach(IReadOnlyList<RehearsedNode> machines) => _machines = machines;

    public void Start(KubernetesBootstrap birth)
    {
        var config = Json(_machines[0].Active!);
        _orders.Writer.TryWrite(() =>
        {
            _controlPlane = new ControlPlane(birth, config["cluster"]!, _folder);
            _api = new KubernetesApiClient(_controlPlane.Admin, TimeProvider.System, SlipwayProcess.RequestTimeout);
        });
    }

    public void Register(RehearsedKubelet kubelet) => _orders.Writer.TryWrite(() => _kubelets[kubelet.Name] = kubelet);

    public void SetUp(string node, bool up)
    {
        var machine = _machines.Single(machine => machine.Hostname == node);
        var (host, config) = (HostAt(machine.Info.Address), machine.Active!);
        _orders.Writer.TryWrite(() =>
        {
            if (!up)
            {
                host.PowerOff();
            }
            else if (!host.IsUp)
            {
                var volumes = config.UserVolumes(machine.Info.Hardware).Where(volume => volume.Disk is not null);
                host.Boot(machine, Json(config)["machine"]!, volumes.Select(volume => volume.Name), AccessOf(node));
            }
        });
    }

    /// <summary>There is one set of programs.</summary>
    public void SetVersion(ReleaseVersion version) { }

    /// <summary>The control plane runs beside the machines, and outlives them.</summary>
    public void SetAvailable(bool available) { }

    /// <summary>The rehearsed etcd holds nothing of this cluster.</summary>
    public byte[] Snapshot() => [];

    public void Restore(byte[]? content) => throw new NotSupportedException("the real cluster cannot be restored");

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _hosts.ForEach(host => host.Dispose());
        _api?.Dispose();
        _controlPlane?.Dispose();
        _stop.Dispose();
    }

    private static JsonObject Json(NodeConfig config) =>
        YamlValues.ReadAll("machine config", config.Text, []).Single(document => document.ContainsKey("machine"));

    private async Task RunAsync()
    {
        while (true)
        {
            await Task.Delay(s_poll, _stop.Token);
            while (_orders.Reader.TryRead(out var order))
            {
                order();
            }

            _controlPlane?.ThrowIfEnded();
            _hosts.ForEach(host => host.ThrowIfEnded());
            try
            {
                await ReconcileAsync();
            }
            catch (SlipwayException)
            {
                // The API server does not listen yet, or is slow; the next round tries again.
            }
        }
    }

    private async Task ReconcileAsync()
    {
        if (_api is null || (!_controllersRun && !(await _api.GetAsync("/readyz", s_deadline, _stop.Token)).IsSuccess))
        {
            return;
        }

        if (!_controllersRun)
        {
            _controlPlane!.StartControllers();
            _controllersRun = true;
        }

        var running = await ListAsync("/api/v1/namespaces/kube-system/pods?fieldSelector=status.phase=Running");
        foreach (var node in await ListAsync("/api/v1/nodes"))
        {
            var name = node.Text("metadata", "name")!;
            if (_kubelets.GetValueOrDefault(name) is not { } kubelet || !HostAt(kubelet.Address).IsUp)
            {
                continue;
            }

            await LabelAsync(node, kubelet);
            if (
                node.Text("spec", "podCIDR") is { } podCidr
                && running.Exists(pod => pod.Text("metadata", "labels", "k8s-app") == "cilium" && pod.Text("spec", "nodeName") == name)
            )
            {
                HostAt(kubelet.Address).InstallCni(podCidr);
            }

            var isThisBoot = node.Text("status", "nodeInfo", "bootID") == _machines[_hosts.IndexOf(HostAt(kubelet.Address))].BootId;
            NodeReadyChanged?.Invoke(name, isThisBoot && Conditions.IsTrue(node, "Ready"));
        }

        if (running.Exists(pod => pod.Text("metadata", "labels", "name") == "cilium-operator"))
        {
            await AcceptPoliciesAsync();
        }
    }

    /// <summary>Talos' update of its Node. A worker sends it as the node, so the API server may refuse it.</summary>
    private async Task LabelAsync(JsonObject node, RehearsedKubelet kubelet)
    {
        if (TalosNodeUpdate.Create(node, kubelet) is var wanted && !JsonNode.DeepEquals(wanted, node))
        {
            var access = kubelet.ControlPlane ? _controlPlane!.Admin : AccessOf(kubelet.Name);
            using var client = new KubernetesApiClient(access, TimeProvider.System, SlipwayProcess.RequestTimeout);
            await SendAsync(HttpMethod.Put, $"/api/v1/nodes/{kubelet.Name}", wanted, client);
        }
    }

    private KubernetesAccess AccessOf(string node) => _controlPlane!.Access("system:nodes", $"system:node:{node}");

    /// <summary>Cilium's operator registers the kinds of policies, and marks each policy as valid.</summary>
    private async Task AcceptPoliciesAsync()
    {
        foreach (
            var definition in CiliumDefinitions
                .All()
                .Where(definition => definition.Text("spec", "names", "kind")!.EndsWith("Policy", StringComparison.Ordinal))
        )
        {
            var plural = definition.Text("spec", "names", "plural");
            var list = await _api!.GetAsync($"/apis/cilium.io/v2/{plural}", s_deadline, _stop.Token);
            if (list.Status == HttpStatusCode.NotFound)
            {
                await SendAsync(HttpMethod.Post, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition);
            }

            foreach (var policy in list.Json().Items("items").Where(policy => !Conditions.IsTrue(policy, "Valid")))
            {
                var scope = policy.Text("metadata", "namespace") is { } name ? $"namespaces/{name}/" : "";
                await SendAsync(
                    HttpMethod.Patch,
                    $"/apis/cilium.io/v2/{scope}{plural}/{policy.Text("metadata", "name")}/status",
                    JsonNode.Parse("""{"status": {"conditions": [{"type": "Valid", "status": "True"}]}}""")!
                );
            }
        }
    }

    private async Task<List<JsonObject>> ListAsync(string path) =>
        [.. (await _api!.GetAsync(path, s_deadline, _stop.Token)).Json().Items("items")];

    /// <summary>A write that meets another's change is made again in the next round.</summary>
    private async Task SendAsync(HttpMethod method, string path, JsonNode body, KubernetesApiClient? client = null)
    {
        var type = method == HttpMethod.Patch ? "application/merge-patch+json" : KubernetesApiClient.Json;
        var answer = await (client ?? _api!).WriteAsync(method, path, (type, body), _stop.Token);
        if (answer.Status is HttpStatusCode.BadRequest or HttpStatusCode.UnprocessableEntity)
        {
            throw new InvalidOperationException($"{method} {path}: {answer.Body}");
        }
    }
}
