using Slipway.Core.Installers;

namespace Slipway.Core.Configs;

/// <summary>
/// Warns of a config with which a node would lose the DNS or NTP servers of its DHCP lease or boot medium. Talos then uses public servers.
/// Slipway cannot tell whether the network blocks those, so this is not a refusal.
/// </summary>
internal static class LostServerWarnings
{
    public static IEnumerable<string> Find(DesiredState desired, ObservedState observed) =>
        desired.NodesInScope.Select(node => DescribeLoss(desired, node, observed)).OfType<string>();

    private static string? DescribeLoss(DesiredState desired, NodeSpec node, ObservedState observed)
    {
        if (observed.Nodes.GetValueOrDefault(node.Name) is not { } seen)
        {
            return null;
        }

        var lost = ServerSettings.FindLost(seen, servers => IsKept(servers, desired.Spec, node, seen));
        if (lost.Count == 0)
        {
            return null;
        }

        var settings = new ServerSettings(MachineConfigText.ReadShared(desired.Configs[node.Name].Reveal()), desired.Spec.TalosOf(node));
        lost.RemoveAll(servers => settings.IsConfigured(servers.Kind));
        if (lost.Count == 0)
        {
            return null;
        }

        var defaults = string.Join(", ", lost.SelectMany(servers => ServerSettings.GetDefaults(servers.Kind)));
        var patches = string.Join(", ", lost.Select(settings.WritePatch));
        return $"{node.Name} would lose {string.Join(" and ", lost.Select(Describe))}, and use {defaults} instead. If your network "
            + $"blocks those, the node will fail. To keep its servers, add this to the node in the spec: patches: [{patches}]";
    }

    private static bool IsKept(ProvidedServers servers, ClusterSpec spec, NodeSpec node, NodeObservation seen)
    {
        if (servers.Source == ServerSource.KernelArgument)
        {
            return !seen.IsBlank
                || NodeImage.Select(spec, node).KernelArguments.Any(argument => argument.StartsWith("ip=", StringComparison.Ordinal));
        }

        if (servers.Source == ServerSource.Platform || RequestsLease(spec.NetworkOf(node), servers.Link, seen))
        {
            return true;
        }

        // A lease that the running config does not request comes from the platform, and survives a config change.
        return seen.Config is { } running
            && !RequestsLease(NodeNetworkReader.Read(MachineConfigText.ReadShared(running.Reveal()), node.Address), servers.Link, seen);
    }

    /// <summary>True if the config runs DHCP on the link, or on a link that may replace it, such as a new bond or an alias.</summary>
    private static bool RequestsLease(NodeNetwork network, string? linkName, NodeObservation seen)
    {
        var isConfigured = network.Links.Any(link => link.Name == linkName || link.Lower.Contains(linkName));
        if (network.Settings.HasDefaultDhcp && !isConfigured)
        {
            return true;
        }

        return network
            .Links.Where(link => link.UsesDhcp)
            .Any(link => link.Name == linkName || seen.Links.All(live => live.Name != link.Name));
    }

    private static string Describe(ProvidedServers servers)
    {
        var source = servers.Source == ServerSource.Dhcp ? "DHCP lease" : "boot medium";
        return $"the {ServerSettings.Describe(servers.Kind)} servers of its {source} ({string.Join(", ", servers.Addresses)})";
    }
}
