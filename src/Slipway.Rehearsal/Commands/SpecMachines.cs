using Slipway.Cli.Composition;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Documents;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;

namespace Slipway.Rehearsal.Commands;

/// <summary>Equips rehearsed machines with the DHCP leases, NICs and disks that a user's spec, patches and base configs refer to.</summary>
internal static class SpecMachines
{
    /// <summary>Adapts the options to the spec. Errors in the files are ignored here and reported when the cluster is loaded.</summary>
    public static RehearsalOptions Fit(RehearsalOptions options, SpecInput own)
    {
        if ((own.Read ?? SpecReader.Read(own.File, own.Text)).Spec is not { } spec)
        {
            return options;
        }

        var folder = own.OpenFolder();
        var networks = new FinalNetworks();
        var requests = new DesiredStateBuilder(spec, folder)
            .Requests(folder.ReadBaseConfigs(spec, []), [])
            .ToDictionary(request => request.Node.Name);
        return options with
        {
            Leased = [.. spec.Nodes.Where(node => (node.MaintenanceAddress ?? node.Address) != node.Address).Select(node => node.Name)],
            Equip = (name, stock) =>
                requests.TryGetValue(name, out var request)
                    ? Equip(FitMtu(stock, request), request.Node, networks.Patch(request, []))
                    : stock,
        };
    }

    /// <summary>
    /// Sets the machine's default MTU to the spec's MTU if the node has no <c>interface</c> setting. Such a node relies on DHCP or the
    /// platform for its MTU.
    /// </summary>
    private static NodeHardware FitMtu(NodeHardware stock, RenderRequest request) =>
        request.Node.Interface is null ? stock with { DefaultMtu = request.Spec.Network.Mtu } : stock;

    /// <summary>
    /// Adds the NICs and disks that the config needs. Volumes in the node's <c>disks</c> need no extra disk, because
    /// <see cref="SpecPlacement"/> reassigns them.
    /// </summary>
    private static NodeHardware Equip(NodeHardware stock, NodeSpec node, IReadOnlyList<ConfigDocument> documents) =>
        documents
            .Where(document => document.Kind == "UserVolumeConfig" && !node.Disks.ContainsKey(document.Name ?? ""))
            .Select(volume => volume.Root.TextAt("provisioning", "diskSelector", "match") ?? "")
            .Aggregate(stock with { Links = NicSelector.Fit(stock.Links, FindNics(node, documents)) }, InstallTargets.Provide);

    /// <summary>Lists the NICs that the config needs, with the connected NIC first.</summary>
    private static List<NicSelector> FindNics(NodeSpec node, IReadOnlyList<ConfigDocument> documents)
    {
        var network = NodeNetworkReader.Read(documents, node.Address);
        var aliases = documents.Where(document => document.Kind == "LinkAliasConfig").Select(document => document.Root).ToList();
        var links = network.Links.OrderByDescending(link => (link.Name == node.Interface?.Name, HasAddress(link), LeadsOut(link)));
        var tuned = documents.Where(document => document.Kind == "EthernetConfig").Select(document => document.Name).OfType<string>();
        var hasConfiguredUplink = network.Links.Any(link => HasAddress(link) || LeadsOut(link));
        var usesUnnamedNic = node.Interface is null && network.Links.Count > 0 && network.Settings.HasDefaultDhcp && !hasConfiguredUplink;
        var visited = new HashSet<string>();
        List<NicSelector> named = [.. links.Select(link => link.Name).Concat(tuned).SelectMany(FindBelow)];
        return usesUnnamedNic ? [new([]), .. named] : named;

        bool HasAddress(NetworkLink link) => link.Addresses.Any(own => $"{own.Address}" == node.Address);

        static bool LeadsOut(NetworkLink link) => link.UsesDhcp || link.Routes.Any(route => route.IsDefault);

        IEnumerable<NicSelector> FindBelow(string name) =>
            network.Links.FirstOrDefault(link => link.Name == name) switch
            {
                _ when name.Length == 0 || !visited.Add(name) => [],
                { Kind: not LinkKind.Nic } upper =>
                [
                    .. upper.Lower.SelectMany(FindBelow),
                    .. upper.Place.ItemsAt("bond", "deviceSelectors").Select(selector => new NicSelector([.. selector.MapAt()])),
                ],
                { Place: var item } when item.At("deviceSelector") is { } selector => [new([.. selector.MapAt()])],
                _ => [LinkAlias.Find(aliases, name)?.Needed ?? new([new("name", name)])],
            };
    }
}
