using System.Net;
using System.Net.Sockets;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.Testing.Kernel;

namespace Slipway.Kernel.Tests.Firewall;

/// <summary>A node and one pod, as network namespaces. Link, addresses, routes and firewall are those of its machine config.</summary>
internal sealed class HostedNode : IDisposable
{
    private readonly NetworkNamespace _pod = new();

    /// <param name="number">Selects the node's part of the pod range.</param>
    /// <param name="hoster">Gets the other end of the cable, named after the node.</param>
    public HostedNode(ClusterSpec spec, NodeSpec node, string config, int number, NetworkNamespace hoster)
    {
        (Name, Address, PodRange, PodAddress) = (node.Name, node.Address, $"10.244.{number}.0/24", $"10.244.{number}.9");
        var link = MachineConfigText.Parse("config", config, new List<Diagnostic>()).Single(document => document.Kind == "LinkConfig");
        var (name, mtu) = (link.Name!, link.Root.Find("mtu").Text()!);
        Host.Ip("link", "add", name, "mtu", mtu, "up", "type", "veth", "peer", "name", Name, "mtu", mtu, "netns", hoster.Path);
        hoster.Ip("link", "set", Name, "up");
        foreach (var address in link.Root.Find("addresses").Maps())
        {
            Host.Ip("addr", "add", address.Find("address").Text()!, "dev", name);
        }

        foreach (var route in link.Root.Find("routes").Maps())
        {
            string[] via = route.Find("gateway").Text() is { } gateway ? ["via", gateway] : [];
            Host.Ip(["route", "add", route.Find("destination").Text() ?? "default", .. via, "dev", name]);
        }

        Host.Run("sysctl", "-w", "net.ipv4.ip_forward=1");
        Host.Run("nft", TalosChains.Write(spec, config, Address));
    }

    public NetworkNamespace Host { get; } = new();

    public string Name { get; }

    public string Address { get; }

    public string PodRange { get; }

    public string PodAddress { get; }

    private string Gateway => PodAddress[..^1] + "1";

    /// <param name="mtu">Cilium's value, which it gives to the links of pods.</param>
    public void StartPod(string mtu)
    {
        Host.Ip("link", "add", "lxc", "mtu", mtu, "up", "type", "veth", "peer", "name", "eth0", "mtu", mtu, "netns", _pod.Path);
        Host.Ip("addr", "add", $"{Gateway}/24", "dev", "lxc");
        _pod.Ip("addr", "add", $"{PodAddress}/24", "dev", "eth0");
        _pod.Ip("link", "set", "eth0", "up");
        _pod.Ip("route", "add", "default", "via", Gateway);
    }

    /// <summary>Asks the kernel for the route that Cilium's autoDirectNodeRoutes asks for.</summary>
    public bool TryDirectRoute(HostedNode other) => Host.Try("ip", "route", "add", other.PodRange, "via", other.Address).Code == 0;

    /// <summary>Outer packets are not split, so that one which is too large is lost, as it is where routers drop fragments.</summary>
    public void StartVxlan(HostedNode other, string port, string mtu)
    {
        Host.Ip(
            "link",
            "add",
            "tunnel",
            "mtu",
            mtu,
            "up",
            "type",
            "vxlan",
            "id",
            "2",
            "remote",
            other.Address,
            "dstport",
            port,
            "df",
            "set"
        );
        Host.Ip("route", "add", other.PodRange, "via", other.Gateway, "dev", "tunnel", "onlink");
    }

    /// <param name="size">Of the packet, from its IP header on. It must not be split.</param>
    public void AssertPodReaches(bool expected, HostedNode other, int size) =>
        AssertArrives(expected, _pod, other._pod, other.PodAddress, 7000, size);

    public static void AssertArrives(bool expected, NetworkNamespace from, NetworkNamespace to, string address, int port, int size = 100)
    {
        const int IpAndUdpHeaders = 28;
        using var receiver = to.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        receiver.BindWhenFree(new IPEndPoint(IPAddress.Parse(address), port));
        using var sender = from.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        sender.DontFragment = true;
        sender.SendTo(new byte[size - IpAndUdpHeaders], receiver.LocalEndPoint!);
        Datagrams.AssertArrives(expected, receiver);
    }

    public void Dispose()
    {
        _pod.Dispose();
        Host.Dispose();
    }
}
