using Slipway.Core.Cilium;
using Slipway.Core.Layouts;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>Checks of the node's links and NICs, and of Talos' firewall.</summary>
internal static class NetworkChecks
{
    private const string CiliumLink = "cilium_host";
    private const int MinMbit = 1_000;
    private const int ValidatorMbit = 10_000;

    /// <summary>
    /// The name of the nftables chain of Talos' firewall (Talos: IngressChainName in
    /// internal/app/machined/pkg/controllers/network/nftables_chain_config.go).
    /// </summary>
    private const string Ingress = "ingress";

    public static IReadOnlyList<Check> All { get; } =
    [
        new("link.there", "a config for a missing link can make the node unreachable", JudgeInterfaces, CheckStages.Always),
        AddressChecks.Addresses,
        new(
            "link.mtu",
            "Cilium uses the MTU of the spec for pods; links with a smaller MTU silently drop or fragment large packets",
            JudgeLinkMtu
        ),
        new(
            "link.speed",
            "a validator needs at least 1 Gbit/s, better 10; on a slower link it falls behind in its leader slots",
            subject => subject.PerNic(JudgeLinkSpeed),
            CheckStages.BlankMachine | CheckStages.Running,
            endsRun: false
        ),
        LinkErrorsCheck.Definition,
        new(
            "link.ethtool",
            "Talos does not check whether the NIC supports these settings, and reports errors only in its log",
            subject => subject.Runs ? JudgeEthernet(subject) : DriverChecks.JudgeNewSettings(subject),
            DriverChecks.Stages
        ),
        new(
            "link.queues",
            "with one queue a single CPU handles all packets of the node",
            subject => subject.PerNic(JudgeQueues),
            folders: subject => subject.Nics.Select(QueuesOf),
            files: subject => subject.Nics.Select(RpsOf)
        ),
    ];

    public static Check Firewall { get; } =
        new("network.firewall", "this firewall closes internal ports, such as those of etcd and the kubelet, to outsiders", subject =>
            [JudgeFirewall(subject)]
        );

    private static IEnumerable<Verdict> JudgeInterfaces(NodeSubject subject) =>
        subject.Node.Interface is null ? [NotApplicable("the spec has no interface for this node")]
        : subject.Seen.Links.Count == 0 ? [Unknown("the node reports no links")]
        : subject.Node.Interfaces.Where(link => !subject.Node.SharesLink(link)).SelectMany(link => JudgeInterface(subject, link));

    /// <summary>Checks that the spec's link exists, or all members of its bond.</summary>
    private static IEnumerable<Verdict> JudgeInterface(NodeSubject subject, InterfaceSpec wanted)
    {
        var links = subject.Seen.Links;
        var isMain = ReferenceEquals(wanted, subject.Node.Interface);
        if (wanted.Bond is not { } bond)
        {
            yield return PassIf(
                links.Any(link => link.Name == wanted.Name),
                wanted.Name,
                string.Join(", ", links.Select(link => link.Name)),
                isMain ? "correct interface.name" : "correct privateInterface.name",
                isMain ? null : wanted.Name
            );
        }
        else
        {
            foreach (var member in bond.Members)
            {
                var there = links.FirstOrDefault(link => link.Is(member));
                yield return PassIf(
                    there is not null,
                    $"a NIC with {member}",
                    there?.Name ?? string.Join(", ", links.Where(link => link.IsPhysical).Select(Describe)),
                    "correct the bond's members",
                    $"{member}"
                );
            }
        }
    }

    private static string Describe(LinkObservation link) =>
        $"{link.Name} ({link.PermanentMac ?? link.Mac}, {link.BusPath ?? "no bus address"})";

    /// <summary>Checks the MTU of every link on the path to the pods: the VLAN, the bond, each NIC, and Cilium's own link.</summary>
    private static IEnumerable<Verdict> JudgeLinkMtu(NodeSubject subject)
    {
        if (subject.Hops.Count == 0)
        {
            yield return NotApplicable("no link has the node's address");
        }

        foreach (var link in subject.Hops.Union(subject.ClusterHops))
        {
            yield return CheckMtu(subject, link);
        }

        if (subject.Spec is not null && subject.Seen.Links.FirstOrDefault(link => link.Name == CiliumLink) is { } cilium)
        {
            // The MTU must match with a tunnel too, because Cilium then lowers the MTU of its routes, not of its links.
            var wanted = PodRouting.For(subject.Spec).Mtu;
            yield return PassIf(
                cilium.Mtu == wanted,
                $"{wanted}",
                $"{cilium.Mtu}",
                "Cilium sets it when its agent starts: restart the agent on this node after changing the MTU",
                CiliumLink,
                Outcome.Warning
            );
        }
    }

    /// <summary>
    /// False if neither the spec nor the config sets up a link. The spec's MTU may then be just a default that nothing applies.
    /// </summary>
    private static bool HasManagedLinks(NodeSubject subject) =>
        subject.Node.Interface is not null || subject.Intent.Links.Keys.Any(name => subject.Seen.Links.Any(link => link.Name == name));

    private static Verdict CheckMtu(NodeSubject subject, LinkObservation link)
    {
        var isMain = link == subject.MainLink;
        var isOnMainPath = subject.Hops.Contains(link);
        var configured = subject.Intent.Links.GetValueOrDefault(link.Name)?.Mtu;
        var wanted = configured;
        if (wanted is null && (isMain || link.IsPhysical))
        {
            wanted = isOnMainPath ? subject.WantedMtu : subject.Spec?.Network.Mtu;
        }

        if (wanted is not { } mtu)
        {
            return NotApplicable("no MTU is configured", link.Name);
        }

        // The main link must have exactly this MTU; underlying links may need a larger one.
        var fits = isMain ? link.Mtu == mtu : link.Mtu >= mtu;
        var isRequired = HasManagedLinks(subject) && (configured is not null || isOnMainPath);
        var fix = MtuFix(subject, isTooLow: link.Mtu < mtu);
        return PassIf(fits, $"{mtu}", $"{link.Mtu}", fix, link.Name, isRequired ? Outcome.Failed : Outcome.Warning);
    }

    private static string MtuFix(NodeSubject subject, bool isTooLow)
    {
        if (subject.Node.Interface is not null)
        {
            return "check 'slipway plan'; a driver may reject the MTU while an XDP program without fragment support is attached";
        }

        return isTooLow
            ? "set the node's interface in the spec, so that Slipway sets its MTU, or lower network.mtu"
            : "set network.mtu to the links' MTU";
    }

    /// <summary>Checks that the NIC is up and fast enough for Turbine.</summary>
    private static Verdict JudgeLinkSpeed(NodeSubject subject, LinkObservation nic)
    {
        var wanted = subject.IsValidator ? ValidatorMbit : MinMbit;
        var expected = $"{wanted} Mbit/s";
        var fix = "check cable, transceiver and switch port";
        return !nic.Up ? Fail(expected, "the link is down", fix, nic.Name)
            : nic.SpeedMbit == 0 ? NotApplicable("the driver reports no speed (normal for virtual NICs)", nic.Name)
            : nic.SpeedMbit < MinMbit ? Fail(expected, $"{nic.SpeedMbit} Mbit/s", fix, nic.Name)
            : PassIf(nic.SpeedMbit >= wanted, expected, $"{nic.SpeedMbit} Mbit/s", fix, nic.Name, Outcome.Warning);
    }

    /// <summary>Checks that rings, channels and offloads match the config.</summary>
    private static IEnumerable<Verdict> JudgeEthernet(NodeSubject subject)
    {
        var wanted = subject
            .Intent.Links.Where(link => link.Value.Rings.Count + link.Value.Channels.Count + link.Value.Features.Count > 0)
            .ToList();
        if (wanted.Count == 0)
        {
            yield return NotApplicable("the machine config has no EthernetConfig");
        }

        foreach (var (name, link) in wanted)
        {
            if (subject.Detail.Ethernets.FirstOrDefault(ethernet => ethernet.Link == name) is not { } live)
            {
                yield return Fail("a NIC of that name", "no such NIC", "correct the name of the EthernetConfig", name);
                continue;
            }

            foreach (
                var line in JudgeNumbers(subject, name, "ring", link.Rings, live.Rings)
                    .Concat(
                        JudgeNumbers(subject, name, "channel", link.Channels, live.Channels, DriverChecks.FindQueueRefusal(subject, name))
                    )
            )
            {
                yield return line;
            }

            foreach (var feature in link.Features.Keys)
            {
                yield return JudgeFeature(subject, name, feature, link.Features, live.Features);
            }
        }
    }

    private static Verdict JudgeFeature(
        NodeSubject subject,
        string nic,
        string feature,
        IReadOnlyDictionary<string, bool> wanted,
        IReadOnlyDictionary<string, string> live
    )
    {
        var expected = wanted[feature] ? "on" : "off";
        var of = $"{nic} {feature}";
        if (!live.TryGetValue(feature, out var got))
        {
            return Fail(expected, "no such feature", Offloads.Correct(feature, live.Keys), of);
        }

        // No NIC has all features of a group such as tso. Like ethtool, accept the features that the NIC has.
        var group = Offloads.FindGroup(feature);
        if (got == "off [fixed]" && group.All(wanted.GetValueOrDefault) && group.Any(member => Is(member, "on")))
        {
            return NotApplicable("the NIC has only other offloads of this group", of);
        }

        var fix = got.Contains("fixed", StringComparison.Ordinal)
            ? "the NIC does not support changing it: remove it from the config"
            : $"it may depend on another offload; search for 'EthernetSpec' in '{subject.ControllerLogCommand}'";
        return PassIf(Is(feature, expected), expected, got, fix, of);

        bool Is(string name, string state) => live.GetValueOrDefault(name)?.Split(' ')[0] == state;
    }

    private static IEnumerable<Verdict> JudgeNumbers(
        NodeSubject subject,
        string name,
        string what,
        IReadOnlyDictionary<string, int> wanted,
        IReadOnlyDictionary<string, int> live,
        NicRefusal? refusal = null
    )
    {
        var fix = refusal is null ? $"search for 'ethtool' in '{subject.ControllerLogCommand}'" : $"{refusal.Reason}: {refusal.Fix}";
        foreach (var (key, number) in wanted)
        {
            var most = live.GetValueOrDefault($"{key}-max");
            yield return PassIf(
                live.GetValueOrDefault(key, -1) == number,
                $"{number}",
                live.TryGetValue(key, out var got) ? $"{got}" : "unknown",
                most > 0 && number > most ? $"the NIC has at most {most}" : fix,
                $"{name} {what} {key}"
            );
        }
    }

    /// <summary>Checks that the NIC has several receive queues or RPS, so that more than one CPU processes packets.</summary>
    private static Verdict JudgeQueues(NodeSubject subject, LinkObservation nic)
    {
        if (subject.Folder(QueuesOf(nic)) is not { } queues)
        {
            return Unknown($"{QueuesOf(nic)} cannot be listed", nic.Name);
        }

        var count = queues.Count(name => name.StartsWith("rx-", StringComparison.Ordinal));
        var channels = subject.Intent.Links.GetValueOrDefault(nic.Name)?.Channels;
        if (
            channels is not null
            && (channels.TryGetValue("combined", out var wanted) || channels.TryGetValue("rx", out wanted))
            && (count != wanted || count > 1)
        )
        {
            const string inactive = "the channels of the EthernetConfig are not active: see link.ethtool";
            return PassIf(count == wanted, $"{wanted}", $"{count}", inactive, nic.Name);
        }

        var cpus = CountCpus(subject.File(RpsOf(nic)).Text ?? "");
        if (count == 1 && cpus > 1)
        {
            return Pass("2 or more, or RPS", $"1, with RPS on {cpus} CPUs", nic.Name);
        }

        if (subject.Seen.Threads == 1)
        {
            return NotApplicable("the machine has one CPU", nic.Name);
        }

        var fix = subject.Node.Layout?.Cpus is { Network.Count: 1 }
            ? "give the profile two network CPUs, and the NIC two queues or RPS"
            : subject.ChooseFix(
                "spread the packets with RPS: add 'rpsCpus: 0-1' to the node's interface, and run 'slipway up'",
                $"spread the packets with RPS: add {SysfsSettings.RpsKey(nic.Name)}: \"3\" (a hexadecimal CPU mask) to machine.sysfs "
                    + "in the machine config"
            );
        return PassIf(count > 1, "2 or more", $"{count}", fix, nic.Name, Outcome.Warning);
    }

    private static int CountCpus(string mask) =>
        mask.Where(char.IsAsciiHexDigit).Sum(digit => int.PopCount(Convert.ToInt32($"{digit}", 16)));

    private static string RpsOf(LinkObservation nic) => $"{QueuesOf(nic)}/rx-0/rps_cpus";

    private static string QueuesOf(LinkObservation nic) => $"/sys/class/net/{nic.Name}/queues";

    /// <summary>Checks that Talos' ingress firewall is loaded, with the default action of the config.</summary>
    private static Verdict JudgeFirewall(NodeSubject subject)
    {
        if (subject.Intent is { BlocksIngress: false, HasFirewallRules: false })
        {
            return NotApplicable("the machine config has no firewall");
        }

        var policy = subject.Intent.BlocksIngress ? "drop" : "accept";
        var got = subject.Detail.Chains.GetValueOrDefault(Ingress);
        return PassIf(
            got == policy,
            $"the chain {Ingress} with the policy {policy}",
            got is null ? "no such chain" : $"its policy is {got}",
            $"search for 'nftables' in '{subject.ControllerLogCommand}'"
        );
    }
}
