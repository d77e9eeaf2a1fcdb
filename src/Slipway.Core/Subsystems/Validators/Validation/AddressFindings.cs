using System.Net;
using Slipway.Core.Spec.Formats;
using static Slipway.Core.Validators.PodFinding;

namespace Slipway.Core.Validators;

/// <summary>Checks the addresses, links and ports in a validator's arguments against its node's network.</summary>
internal static class AddressFindings
{
    public static PodFinding? Check(FinalPod pod, AgaveOption option) =>
        option.Name switch
        {
            _ when option.NamesMachine => ListHosts(pod, option)
                .Select(host => CheckHost(pod, option, host))
                .FirstOrDefault(found => found is not null),
            "--xdp-interface" when !pod.IsLate(option.Value) => CheckLink(pod, option),
            "--gossip-port" when MiscFormats.TryPorts(option.Value, out var port) && port.Overlaps(pod.Arguments.RpcPorts) => Warning(
                option,
                $"{option.Value} is a port of the RPC or its websocket, and gossip needs it for TCP too",
                $"a port outside {pod.Arguments.RpcPorts.Text}",
                "leave the option out; policies.gossip sets it"
            ),
            _ => null,
        };

    /// <summary>Warns if both nodes of a pair would get the same address in an option that must name the node itself.</summary>
    public static PodFinding? CheckShared(FinalPod pod, AgaveOption option, FinalPod other) =>
        option.NamesMachine
        && other.Arguments.Find(option.Name) is { } same
        && ListHosts(pod, option).Intersect(ListHosts(other, same)).FirstOrDefault() is { } host
            ? Warning(
                option,
                $"gives both nodes {host}, which is the address of one machine",
                "each node's own address",
                $"give each node its own under nodeArguments, as in {{{pod.Validator!.Nodes[0]}: {option.Written} ADDRESS}}"
            )
            : null;

    /// <summary>
    /// Warns if a validator of a public cluster has only private IPv4 addresses. At startup the client asks an entrypoint to connect to
    /// each of its ports, and exits if a port is unreachable (Agave: bootstrap.rs, verify_reachable_ports). The warning is only advice,
    /// because a one-to-one NAT passes that check and the spec does not describe NATs.
    /// </summary>
    public static PodFinding? CheckPublicAddress(FinalPod pod)
    {
        var network = pod.Spec.NetworkOf(pod.Node);
        var announced = pod.Arguments.Given.Where(option => option.NamesMachine).SelectMany(option => ListHosts(pod, option));
        var own = network
            .Sources.Concat(announced)
            .Select(NetworkSettings.ParseRange)
            .Where(one => one is { IsIpv6: false, IsGlobal: true })
            .ToList();
        var isPrivate = own.Count > 0 && own.TrueForAll(address => address!.IsPrivate) && !network.HasUnknownLease;
        return isPrivate && pod.Cluster is { } cluster && !pod.Has("--restricted-repair-only-mode")
            ? Warning(
                $"nodes.{pod.Node.Name}",
                $"the spec gives {pod.Node.Name} no public address for IPv4, and a validator of {cluster.Name} does not start behind an "
                    + "ordinary NAT",
                "a public address under 'interface' of the node, with --bind-address in nodeArguments if the gateway is private; or a "
                    + "one-to-one NAT for each node"
            ) with
            {
                IsAdvice = true,
            }
            : null;
    }

    /// <summary>Lists the hosts in an option's values, without ports. Skips loopback and wildcard addresses.</summary>
    private static IEnumerable<string> ListHosts(FinalPod pod, AgaveOption option) =>
        option
            .Values.Where(value => !pod.IsLate(value))
            .Select(value => IPEndPoint.TryParse(value, out var endpoint) ? $"{endpoint.Address}" : value.Split(':')[0])
            .Where(host => host is not (AgaveArguments.AnyAddress or AgaveArguments.Loopback or "localhost" or "::"));

    private static PodFinding? CheckHost(FinalPod pod, AgaveOption option, string host)
    {
        var network = pod.Spec.NetworkOf(pod.Node);
        var owners = pod.Spec.NodesWith(host);
        if (
            !IPAddress.TryParse(host, out var address)
            || network.LinkWith(address) is not null
            || owners.Any(node => node.Name == pod.Node.Name)
        )
        {
            return null;
        }

        if (owners is [var owner, ..])
        {
            return Warning(option, $"{host} is the address of {owner.Name}", "the node's own address");
        }

        // Only a bind address must be on a link. An advertised address may belong to a NAT.
        return option.Name == "--bind-address" && !network.UsesDhcp
            ? Warning(option, $"{host} is on no link of the node, and Agave ends if it cannot bind it", "the node's own address")
            : null;
    }

    private static PodFinding? CheckLink(FinalPod pod, AgaveOption option)
    {
        var network = pod.Spec.NetworkOf(pod.Node);
        var names = network.Links.SelectMany(link => link.Lower.Prepend(link.Name)).Distinct().ToList();
        var areAllNamed = names.Count > 0 && !network.Settings.HasDefaultDhcp && !network.Links.Any(link => link.IsSelected);
        return areAllNamed && !names.Contains(option.Value)
            ? Warning(option, $"'{option.Value}' is no link that the spec gives the node", string.Join(" or ", names))
            : null;
    }
}
