using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Configs;

/// <summary>
/// The network settings that keep a wiped machine reachable. A wipe deletes the config with its static addresses, bonds and VLANs, so they
/// are written to Talos' META partition before the wipe; Talos refuses that write in maintenance mode. Once the machine has a config again,
/// they are deleted from META, or Talos would add them to every later config.
/// </summary>
/// <param name="Key">The value to write to META before the wipe; null if none is needed.</param>
/// <param name="Summary">The plan's description of the wiped machine's network; null if Talos' default DHCP is enough.</param>
/// <param name="Gap">Why the wiped machine may be unreachable; null if no problem is known.</param>
internal sealed record KeptNetwork(string? Key = null, string? Summary = null, string? Gap = null)
{
    /// <summary>
    /// The first line of every META value that Slipway writes, so that a run from any state directory recognizes the value. Talos'
    /// dashboard drops comments, so a value that was edited there counts as the operator's.
    /// </summary>
    private const string Mark = "# Written by Slipway before a wipe; 'slipway up' deletes it.";

    /// <summary>The prefix of each comment line that lists an address in the META value.</summary>
    private const string Holds = "# holds ";

    /// <summary>There is nothing to write to META, and nothing to report.</summary>
    private static KeptNetwork None => new();

    /// <summary>Determines the network to keep. It uses the node's running config, because the spec may have untested changes.</summary>
    public static KeptNetwork Find(NodeSpec node, NodeObservation? seen)
    {
        if (seen is not { Mode: NodeMode.Configured } || seen.RunningConfig is not { } config)
        {
            return None;
        }

        var network = Read(config, node);
        var needed = FindNeeded(network, node, seen);

        // In maintenance mode, Talos runs DHCP on physical links by itself.
        if (needed.TrueForAll(IsPlainDhcp))
        {
            return None;
        }

        // Only this platform reads the key (Talos: runtime/v1alpha1/platform/metal/metal.go).
        if (seen.Boot?.Platform != TalosPlatforms.Metal)
        {
            var found = seen.Boot?.Platform is { } platform ? $"talos.platform={platform}" : "no platform";
            return new(Gap: $"META keeps a network only with talos.platform=metal, and its kernel has {Clean(found)}");
        }

        if (seen.NetworkKey is { } key && !IsOurs(key))
        {
            return ForForeignKey(needed, key);
        }

        return ForOwnKey(needed, network, seen);
    }

    /// <summary>
    /// Plans to delete the network settings that Slipway saved in META, on each node that has a config or gets one in this run.
    /// </summary>
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        [
            .. from node in desired.ActiveNodes
            let seen = observed.Nodes.GetValueOrDefault(node.Name)
            where seen is { NetworkKey: { } key, Stage: not NodeStage.Resetting } && IsOurs(key)
            select Delete(node, seen, desired.Configs.GetValueOrDefault(node.Name)),
        ];

    public static bool IsOurs(string? key) => key?.StartsWith(Mark, StringComparison.Ordinal) == true;

    private static bool IsPlainDhcp(KeptLink link) => link is { Live.IsPhysical: true, Config: { Dhcp4: true, Addresses: [], Routes: [] } };

    /// <summary>
    /// Checks whether an existing META key, which Slipway did not write and must not replace, has an address for each needed link.
    /// </summary>
    private static KeptNetwork ForForeignKey(List<KeptLink> needed, string key)
    {
        if (needed.TrueForAll(link => link.Config.Addresses.Any(own => key.Contains($"{own}", StringComparison.Ordinal))))
        {
            return new(Summary: "META has its address already, in a key that Slipway did not write; that key stays");
        }

        return new(Gap: "META has another network in key 0x0a, which Slipway did not write and does not replace");
    }

    /// <summary>Builds the META value from the links that its format supports, and lists the other links in <see cref="Gap"/>.</summary>
    private static KeptNetwork ForOwnKey(List<KeptLink> needed, NodeNetwork network, NodeObservation seen)
    {
        var kept = needed.FindAll(link => MetaNetworkWriter.CanDescribe(link.Live, seen));
        var lost = needed.Except(kept).Select(link => Clean(link.Live.Name)).ToList();
        var gap = lost.Count == 0 ? null : $"Slipway keeps only NICs, bonds and VLANs in META, and not {string.Join(", ", lost)}";
        if (kept.Count == 0)
        {
            return new(Gap: gap);
        }

        var addresses = kept.SelectMany(link => Describe(link.Config)).ToList();
        return new(
            Key: string.Join('\n', [Mark, .. addresses.Select(address => Holds + address), MetaNetworkWriter.Write(kept, network, seen)]),
            Summary: $"its network is written to META first, and stays until it is installed again: {string.Join(", ", addresses)}",
            Gap: gap
        );
    }

    /// <summary>
    /// Plans the deletion of the META key, with a reboot if the key has an address that the config lacks. The kubelet and etcd may be using
    /// that address, and may not respond on the new one before a reboot.
    /// </summary>
    private static PlannedAction Delete(NodeSpec node, NodeObservation seen, Sensitive? wanted)
    {
        const string Summary = "delete the network that META kept for the wipe";
        var held = seen.NetworkKey!.Split('\n')
            .Where(line => line.StartsWith(Holds, StringComparison.Ordinal))
            .Select(line => line[Holds.Length..]);
        List<string> stale = wanted is null ? [] : [.. held.Except(Read(wanted, node).Links.SelectMany(Describe)).Select(Clean)];
        return stale.Count == 0
            ? PlannedAction.Execute(node.Name, Summary)
            : PlannedAction.Execute(node.Name, Summary, ActionCost.Reboot) with
            {
                Disks = PendingVolumes.FindDisksAtBoot(node, seen),
                Consequences = [$"reboots, because its config does not have {string.Join(", ", stale)}"],
            };
    }

    /// <summary>
    /// Selects the links to keep: the link on which the node is reached, and links with a default route. Other addresses are not kept,
    /// because another machine may get them while this one is blank. If the node is reached by a DNS name or through NAT, all links are
    /// kept.
    /// </summary>
    private static List<KeptLink> FindNeeded(NodeNetwork network, NodeSpec node, NodeObservation seen)
    {
        var links =
            from link in network.Links
            where link.Addresses.Count > 0 || link.UsesDhcp
            let live = FindLive(link, seen)
            where live is not null
            select new KeptLink(link, live);
        if (!IpText.TryParse(node.Address, out var address) || !seen.Links.Any(HasAddress))
        {
            return [.. links.Where(link => link.Config.Kind != LinkKind.Inner)];
        }

        return
        [
            .. links
                .Where(link => HasAddress(link.Live) || link.Config.Routes.Any(route => route.IsDefault))
                .OrderByDescending(link => HasAddress(link.Live)),
        ];

        bool HasAddress(LinkObservation link) =>
            link.Addresses.Any(own => NetworkSettings.ParseRange(own)?.Address.Equals(address) == true);
    }

    /// <summary>
    /// Finds the kernel's link for a configured link. The wipe deletes aliases and selectors with the config, so the key needs the kernel's
    /// name.
    /// </summary>
    private static LinkObservation? FindLive(NetworkLink link, NodeObservation seen) =>
        seen.Links.FirstOrDefault(live => live.Name == link.Name)
        ?? seen.Links.FirstOrDefault(live => live.Addresses.Select(NetworkSettings.ParseRange).Intersect(link.Addresses).Any())
        ?? seen.Links.FirstOrDefault(live => live.VlanId == link.VlanId);

    private static IEnumerable<string> Describe(NetworkLink link) =>
        link.Addresses.Select(own => $"{own}").Concat(link.UsesDhcp ? ["DHCP"] : []).Select(what => Clean($"{what} on {link.Name}"));

    private static NodeNetwork Read(Sensitive config, NodeSpec node) =>
        NodeNetworkReader.Read(MachineConfigText.ReadShared(config.Reveal()), node.Address);

    private static string Clean(string text) => Excerpt.Clean(text, 200);
}

/// <summary>One link, as configured and as the kernel reports it.</summary>
internal sealed record KeptLink(NetworkLink Config, LinkObservation Live);
