using Slipway.MachineConfig.Formats;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>Compares the addresses and routes of the node's config with those that the kernel has.</summary>
internal static class AddressChecks
{
    public static Check Addresses { get; } =
        new(
            "link.addresses",
            "when the kernel refuses an address or a route, Talos says so only in its log; etcd and kubelet use no link that is down",
            subject => Judge(subject).DefaultIfEmpty(NotApplicable("the config has no static addresses")),
            endsRun: false
        );

    private static IEnumerable<Verdict> Judge(NodeSubject subject)
    {
        if (subject.Intent.Network is not { } wanted)
        {
            yield break;
        }

        var live = LiveNetwork.Read(subject.Seen, subject.Detail, wanted.Settings, subject.Node.Address);
        foreach (var link in wanted.Links.Where(link => link.HasCable))
        {
            foreach (var address in link.Addresses.Where(address => address.IsGlobal))
            {
                yield return CheckAddress(subject, live, link.Name, address);
            }

            foreach (var route in link.Routes.Where(route => route.Gateway is not null))
            {
                yield return CheckRoute(subject, live, route);
            }
        }
    }

    private static Verdict CheckAddress(NodeSubject subject, NodeNetwork live, string linkName, Cidr address)
    {
        if (subject.Seen.Links.Count == 0)
        {
            return Unknown("the node reports no links", $"{address}");
        }

        // Find the link by its address, because an alias or a selector does not reveal the link's name.
        var link = subject.Seen.Links.FirstOrDefault(seen => seen.Name == live.LinkWith(address.Address)?.Name);
        if (link is null)
        {
            var fix = subject.ChooseFix("check the link's name, and 'slipway plan'", "check the link's name in the machine config");
            return Fail($"on {linkName}", "on no link", fix, $"{address}");
        }

        var found = link.Up ? $"on {link.Name}" : $"on {link.Name}, which is down";
        return PassIf(link.Up, $"on {linkName}", found, "check the cable", $"{address}");
    }

    private static Verdict CheckRoute(NodeSubject subject, NodeNetwork live, NetworkRoute route)
    {
        var name = $"route {route.Destination}";
        if (subject.Detail.Routes is null)
        {
            return Unknown("the node reports no routes", name);
        }

        var via = $"via {route.Gateway}";
        var exists = live.Links.Any(link => link.Routes.Contains(route));
        var fix = "the gateway must be on the link; " + subject.ChooseFix("check 'slipway plan'", "check the machine config");
        return PassIf(exists, via, exists ? via : "no such route", fix, name);
    }
}
