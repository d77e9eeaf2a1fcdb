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
            // Found by its address, because an alias or a selector does not tell the link's name.
            foreach (var own in link.Addresses.Where(own => own.IsGlobal))
            {
                var there = subject.Seen.Links.FirstOrDefault(seen => seen.Name == live.LinkWith(own.Address)?.Name);
                yield return subject.Seen.Links.Count == 0 ? Unknown("the node reports no links", $"{own}")
                : there is null ? Fail($"on {link.Name}", "on no link", "check the link's name, and 'slipway plan'", $"{own}")
                : PassIf(there.Up, $"on {link.Name}", $"on {there.Name}{(there.Up ? "" : ", which is down")}", "check the cable", $"{own}");
            }

            foreach (var route in link.Routes.Where(route => route.Gateway is not null))
            {
                var name = $"route {route.Destination}";
                var via = $"via {route.Gateway}";
                var isThere = live.Links.Any(seen => seen.Routes.Contains(route));
                yield return subject.Detail.Routes is null
                    ? Unknown("the node reports no routes", name)
                    : PassIf(isThere, via, isThere ? via : "no such route", "the gateway must be on the link; check 'slipway plan'", name);
            }
        }
    }
}
