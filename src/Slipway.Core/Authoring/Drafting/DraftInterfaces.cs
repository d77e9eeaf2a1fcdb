using System.Globalization;
using Slipway.Core.Configs;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Writes a drafted node's interface and privateInterface as the machine has them now.</summary>
internal static class DraftInterfaces
{
    public static void Write(CommentedYamlBuilder lines, DraftNetwork machine)
    {
        if (machine.Main is not { } main)
        {
            return;
        }

        WriteInterface(lines, machine, main, "interface");
        if (machine is { IsPrivate: true, Second: { } second })
        {
            WriteInterface(lines, machine, second, "privateInterface");
        }
        else if (machine.Second is { } other)
        {
            lines.Comment(4, $"{other.Name} has {DraftNetwork.Ipv4(other)}; if all nodes share that network, set it as privateInterface.");
        }

        WriteServers(lines, machine, main);
    }

    /// <summary>Writes network.privateCIDRs if Talos could otherwise choose an address on the wrong link for cluster traffic.</summary>
    public static void WritePrivateRanges(CommentedYamlBuilder lines, IReadOnlyList<DraftNetwork> machines)
    {
        if (machines.Any(machine => machine.NeedsPrivateCidrs) && machines.All(machine => DraftNetwork.Ipv4(machine.Cluster) is not null))
        {
            var ranges = machines.Select(machine => DraftNetwork.Ipv4(machine.Cluster)!.Network).Distinct();
            lines.Append(2, $"privateCIDRs: {Flow(ranges)}");
        }
    }

    /// <summary>Writes the DNS and NTP servers that the installed node would no longer get from its boot medium or from DHCP.</summary>
    private static void WriteServers(CommentedYamlBuilder lines, DraftNetwork machine, NetworkLink main)
    {
        NetworkLink[] drafted = machine.IsPrivate ? [main, machine.Second!] : [main];
        var leased = drafted.Where(link => machine.StaticAddresses(link).Count == 0).ToList();
        var seen = machine.Node.Observation;
        var lost = ServerSettings.FindLost(seen, servers =>
            servers.Source == ServerSource.Platform || leased.Exists(link => link.Name == servers.Link)
        );
        if (lost.Count == 0 || seen.Talos is not { } talos)
        {
            return;
        }

        var settings = new ServerSettings([], talos);
        lines.Comment(
            4,
            "The machine uses these DNS or NTP servers now. Without these config patches, the installed node would use Talos' public "
                + "default servers."
        );
        lines.Append(4, "patches:");
        foreach (var servers in lost)
        {
            lines.Append(6, $"- {settings.WritePatch(servers)}");
        }
    }

    private static void WriteInterface(CommentedYamlBuilder lines, DraftNetwork machine, NetworkLink link, string key)
    {
        var seen = machine.Seen(link.Name)!;
        var lower = seen.VlanId > 0 && link.Lower is [var parent] && NameFormats.LinkName.IsValid(parent) ? machine.Seen(parent)! : seen;
        var isMain = ReferenceEquals(link, machine.Main);
        lines.Append(4, $"{key}:");
        var speed = lower.SpeedMbit > 0 ? $"{lower.SpeedMbit} Mbit/s" : "speed unknown";
        lines.Comment(6, Excerpt.Clean($"{lower.Driver ?? "driver unknown"}, {speed}, MTU {seen.Mtu} now", 100));
        lines.Text(6, "name", lower.Name);
        if (isMain && machine.IsPrivate)
        {
            // network.mtu applies to the private network, so the public interface needs its own MTU.
            var mtu = Math.Max(lower.Mtu, machine.FindLeastMtu(lower.Name));
            lines.Append(6, string.Create(CultureInfo.InvariantCulture, $"mtu: {Math.Clamp(mtu, NetworkSpec.MinMtu, NetworkSpec.MaxMtu)}"));
        }

        if (DraftNic.ChooseRpsCpus(machine, link) is { } cpus)
        {
            lines.Append(6, $"rpsCpus: \"{cpus}\" # these CPUs process the NIC's single queue, unless a profile sets network CPUs");
        }

        if (lower.Bond is { } bond && (isMain || !machine.Main!.Lower.Append(machine.Main.Name).Contains(lower.Name)))
        {
            WriteBond(lines, bond, machine.Node.Observation.Links.Where(lower.RestsOn));
        }

        if (lower != seen)
        {
            lines.Append(6, "vlan:");
            lines.Append(8, string.Create(CultureInfo.InvariantCulture, $"id: {seen.VlanId}"));
        }

        WriteAddresses(lines, lower == seen ? 6 : 8, machine.StaticAddresses(link), link, isMain);
    }

    private static void WriteBond(CommentedYamlBuilder lines, BondObservation bond, IEnumerable<LinkObservation> members)
    {
        lines.Append(6, "bond:");
        lines.Append(8, $"members: [{string.Join(", ", members.Select(member => $"{{name: {YamlScalars.Write(member.Name)}}}"))}]");
        lines.Text(8, "mode", bond.Mode);
        if (bond is { Mode: BondSpec.DefaultMode, LacpRate: "fast" })
        {
            lines.Text(8, "lacpRate", bond.LacpRate);
        }

        if (bond is { Mode: BondSpec.DefaultMode or "balance-xor" or "balance-tlb", XmitHashPolicy: { } hash and not "layer2" })
        {
            lines.Text(8, "xmitHashPolicy", hash);
        }
    }

    private static void WriteAddresses(CommentedYamlBuilder lines, int indent, IReadOnlyList<Cidr> addresses, NetworkLink link, bool isMain)
    {
        var gateways = link
            .Routes.Where(route => isMain && route is { IsDefault: true, Gateway: not null })
            .DistinctBy(route => route.Destination.IsIpv6)
            .OrderBy(route => route.Destination.IsIpv6)
            .ToList();
        if (addresses.Count == 0)
        {
            if (isMain && link.Addresses.Count > 0)
            {
                var keys = string.Concat(gateways.Select(route => $", {Key(route)}: {YamlScalars.Write($"{route.Gateway}")}"));
                lines.Comment(indent, $"DHCP; for static addresses, set addresses: {Flow(link.Addresses)}{keys}");
            }

            return;
        }

        lines.Append(indent, $"addresses: {Flow(addresses.OrderBy(own => own.IsIpv6))}");
        gateways.RemoveAll(route => !HasFamily(route));
        foreach (var route in gateways)
        {
            lines.Text(indent, Key(route), $"{route.Gateway}");
        }

        // With a /32 or /128 address, the host route to the gateway is derived from the gateway setting, so omit that route.
        var routes = link
            .Routes.Where(route => !route.IsDefault && HasFamily(route))
            .Where(route =>
                !gateways.Exists(gateway => route == new NetworkRoute(Cidr.Host(gateway.Gateway!), null))
                || !addresses.Any(own => own.Prefix == route.Destination.Bits && own.IsIpv6 == route.Destination.IsIpv6)
            )
            .Select(route => $"{{destination: \"{route.Destination}\"{(route.Gateway is null ? "" : $", gateway: \"{route.Gateway}\"")}}}")
            .ToList();
        if (routes.Count > 0)
        {
            lines.Append(indent, $"routes: [{string.Join(", ", routes)}]");
        }

        bool HasFamily(NetworkRoute route) => addresses.Any(own => own.IsIpv6 == route.Destination.IsIpv6);
    }

    private static string Key(NetworkRoute route) => route.Destination.IsIpv6 ? "gateway6" : "gateway";

    private static string Flow(IEnumerable<Cidr> ranges) =>
        $"[{string.Join(", ", ranges.Select(range => range.IsIpv6 ? $"\"{range}\"" : $"{range}"))}]";
}
