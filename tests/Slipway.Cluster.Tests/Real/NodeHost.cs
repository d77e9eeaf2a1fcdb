using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Slipway.Core.Access;
using Slipway.Rehearsal.Nodes;
using Slipway.Testing.Kernel;

namespace Slipway.Cluster.Tests.Real;

/// <summary>The network namespace of one rehearsed machine, and the real kubelet that runs there while the rehearsed one does.</summary>
internal sealed class NodeHost : IDisposable
{
    // When a pod is deleted by force during its sync, the kubelet may try to resize it, and without cgroups for pods it then panics.
    private const string Kubelet = """
        {"apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
         "containerRuntimeEndpoint": "unix:///run/containerd/containerd.sock",
         "authentication": {"x509": {"clientCAFile": "/run/cluster/ca.crt"}},
         "seccompDefault": true, "protectKernelDefaults": true, "failSwapOn": false, "oomScoreAdj": 0,
         "cgroupsPerQOS": false, "enforceNodeAllocatable": [], "cpuManagerReconcilePeriod": "1h",
         "localStorageCapacityIsolation": false, "imageGCHighThresholdPercent": 100, "evictionHard": {"memory.available": "100Mi"},
         "makeIPTablesUtilChains": false, "resolvConf": "", "volumePluginDir": "/var/lib/kubelet/volume-plugins",
         "nodeStatusUpdateFrequency": "2s", "featureGates": {"InPlacePodVerticalScaling": false}}
        """;

    private readonly NetworkNamespace _network = new();
    private readonly string _folder;

    /// <summary>Its data disks, which outlast a boot.</summary>
    private readonly HashSet<string> _volumes = [];

    /// <summary>A test may cut the power while the cluster's loop checks the node.</summary>
    private readonly Lock _power = new();

    private string[] _command = [];
    private Daemon? _node;

    public NodeHost(IPAddress address, string bridge, IPAddress router, string folder)
    {
        (Address, _folder) = (address, folder);
        Directory.CreateDirectory(Path.Combine(folder, "cni"));
        var link = $"node{address.GetAddressBytes()[^1]}";
        Programs.Run("ip", $"link add {link} up mtu 9000 master {bridge} type veth peer eth0 mtu 9000 netns {_network.Path}".Split(' '));
        _network.Ip("address", "add", $"{address}/24", "dev", "eth0");
        _network.Ip("link", "set", "eth0", "up");
        _network.Ip("route", "add", "default", "via", $"{router}");
    }

    public IPAddress Address { get; }

    /// <summary>For <c>nsenter --net=</c>.</summary>
    public string Network => _network.Path;

    public bool IsUp => _node is not null;

    public Socket Bind(EndPoint endPoint)
    {
        var socket = _network.Inside(() => new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp));
        socket.Bind(endPoint);
        return socket;
    }

    /// <param name="config">The section <c>machine</c> of its machine config.</param>
    public void Boot(RehearsedNode machine, JsonNode config, IEnumerable<string> volumes, KubernetesAccess access)
    {
        var kubelet = JsonNode.Parse(Kubelet)!;
        foreach (var (key, value) in config["kubelet"]?["extraConfig"]?.AsObject() ?? [])
        {
            kubelet[key] = value?.DeepClone();
        }

        File.WriteAllText(Path.Combine(_folder, "kubelet.json"), kubelet.ToJsonString());
        File.WriteAllText(Path.Combine(_folder, "kubelet.kubeconfig"), access.ToKubeconfig().Reveal());
        var profiles = Directory.CreateDirectory(Path.Combine(_folder, "seccomp", "profiles")).FullName;
        foreach (var profile in config["seccompProfiles"]?.AsArray() ?? [])
        {
            File.WriteAllText(Path.Combine(profiles, (string)profile!["name"]!), profile["value"]!.ToJsonString());
        }

        foreach (var volume in volumes.Where(_volumes.Add))
        {
            Programs.Run("mount", "--mkdir", "-t", "tmpfs", "tmpfs", Path.Combine(_folder, "volumes", volume));
        }

        var hardware = machine.Info.Hardware;
        _command =
        [
            .. $"nsenter --net={_network.Path} unshare --uts --ipc --pid --fork --kill-child --mount-proc bash".Split(' '),
            Path.Combine(AppContext.BaseDirectory, "Real", "node.sh"),
            _folder,
            machine.Hostname,
            $"{Address}",
            .. new[] { hardware.Threads, hardware.Cores, hardware.MemoryMiB }.Select(size => size.ToString(CultureInfo.InvariantCulture)),
            machine.BootId,
            .. volumes,
        ];
        PowerOn();
    }

    /// <summary>Starts the node with the settings of its last boot.</summary>
    public void PowerOn() => _node = new Daemon(Path.Combine(_folder, "node.log"), _command);

    /// <summary>This path leads to a file on a data disk, also while the node is off.</summary>
    public string OnVolume(string volume, string file) => Path.Combine(_folder, "volumes", volume, file);

    /// <summary>Gives pods a network, as Cilium's agent does when it starts. The kubelet turns Ready for it.</summary>
    public void InstallCni(string podCidr)
    {
        var file = Path.Combine(_folder, "cni", "pods.conflist");
        var text = $$"""
            {"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp", "mtu": 9000,
              "ipam": {"type": "host-local", "subnet": "{{podCidr}}", "routes": [{"dst": "0.0.0.0/0"}]} }]}
            """;
        if (!File.Exists(file) || File.ReadAllText(file) != text)
        {
            Programs.Run("ip", "route", "replace", podCidr, "via", $"{Address}");
            File.WriteAllText($"{file}.new", text);
            File.Move($"{file}.new", file, overwrite: true);
        }
    }

    /// <summary>Reads a file as the node's programs see it.</summary>
    public string Read(string path) => File.ReadAllText($"/proc/{_node!.Id}/root{path}");

    /// <summary>Gives the node an image until its next boot.</summary>
    public void Import(string archive) =>
        Programs.Run(
            Daemon.Tool("ctr"),
            [$"--address=/proc/{_node!.Id}/root/run/containerd/containerd.sock", "-n", "k8s.io", "images", "import", archive]
        );

    public void ThrowIfEnded()
    {
        lock (_power)
        {
            _node?.ThrowIfEnded();
        }
    }

    /// <summary>Ends the kubelet and all containers at once.</summary>
    public void PowerOff()
    {
        lock (_power)
        {
            _node?.Dispose();
            _node = null;
        }

        File.Delete(Path.Combine(_folder, "cni", "pods.conflist"));
    }

    public void Dispose()
    {
        PowerOff();
        _network.Dispose();
        foreach (var volume in _volumes)
        {
            Programs.Run("umount", "--lazy", Path.Combine(_folder, "volumes", volume));
        }
    }
}
