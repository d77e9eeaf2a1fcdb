using System.ComponentModel;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.Core.Filter;
using Slipway.Core.Installers;

namespace Slipway.Core.Layouts;

/// <summary>
/// Renders the XDP agent's configuration from cluster.yaml. Settings that the spec does not define keep the agent's defaults.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class AgentConfigJson
{
    private static readonly JsonSerializerOptions s_options = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>True if the filter should run on the node. It runs only on validator nodes.</summary>
    public static bool IsWanted(ClusterSpec spec, NodeSpec node) => spec.Xdp.Mode != FilterMode.Off && ValidatorNodes.Contains(node);

    /// <summary>
    /// True if the node gets the XDP agent's configuration file. In mode off, it gets the file only if its image is known to contain the
    /// agent.
    /// </summary>
    internal static bool IsRendered(ClusterSpec spec, NodeSpec node) =>
        spec.Xdp.Mode == FilterMode.Off ? NodeImage.Select(spec, node).Extensions.Contains(FilterExtension.Name) : IsWanted(spec, node);

    /// <summary>
    /// Returns the networks in xdp.known and the sources in policies.open. The filter must not treat them as unknown senders on the
    /// validator's ports.
    /// </summary>
    public static IReadOnlyList<string> KnownNetworks(ClusterSpec spec) =>
        [.. spec.Xdp.Known.Union(PortOpening.NamedNetworks(spec.Policies))];

    /// <summary>Renders the configuration as JSON that ends with a line break.</summary>
    public static string Render(ClusterSpec spec, NodeSpec node) => Render(spec, node, ClientPorts.ListFiltered(spec, node), gossip: null);

    /// <param name="udp">The validator's UDP ports.</param>
    /// <param name="gossip">The port among them that the spec names for gossip; null if it names none.</param>
    internal static string Render(ClusterSpec spec, NodeSpec node, IEnumerable<PortRange> udp, PortRange? gossip)
    {
        var config = new JsonObject
        {
            ["version"] = 1,
            ["mode"] = spec.Xdp.Mode.ToString().ToLowerInvariant(),
            ["ports"] = new JsonArray([.. udp.SelectMany(ports => AssignRoles(ports, gossip)), Port(spec.Policies.Rpc, "tcp", "rpc")]),
            ["operators"] = Texts(spec.Network.OperatorCidrs),
            ["clusterNodes"] = Texts(NodeAddresses.Collect(spec.Nodes)),
            ["banned"] = Texts(spec.Policies.DenyCidrs),
            ["metrics"] = Metrics(node),
        };
        if (KnownNetworks(spec) is { Count: > 0 } known)
        {
            config["known"] = Texts(known);
        }

        if (spec.Xdp.Stake is { } stake)
        {
            config["stake"] = Stake(stake);
        }

        if (spec.Xdp.Limits is { } limits)
        {
            var section = Limits(limits);
            // Turn stake weights off if the spec sets a per-sender limit for staked senders. With weights, a sender that spoofs a large
            // validator's address would get 128 times that limit.
            if ((limits.Roles?.Values ?? []).Append(limits).Any(level => level.Staked?.Source is not null))
            {
                section["weights"] = false;
            }

            config["limits"] = section;
        }

        if (node.Interface is { } link)
        {
            // A member that is chosen by MAC or PCI address has no name here. The agent finds the members of a bond itself.
            var names = link.Nics.Count < link.Bond?.Members.Count ? [link.Name] : link.Nics;
            config["interfaces"] = new JsonArray([.. names.Select(name => Interface(name, XdpSlots.Choose(node)))]);
        }

        if (NodeLayout.Create(node).AgentCpus is { } cpus)
        {
            config["affinity"] = new JsonObject { ["irq"] = cpus.ToString() };
        }

        if (spec.Xdp is { Quarantine: true, Mode: FilterMode.Guard or FilterMode.Enforce } && NodeQuarantine.ChooseCpus(node) is { } lane)
        {
            // Always set packetsPerSecond. Agents before 0.3.1 cannot rate limit the quarantine and would let a whole flood through. This
            // key makes them reject the configuration and keep their previous one.
            config["quarantine"] = new JsonObject { ["cpus"] = lane.ToString(), ["packetsPerSecond"] = NodeQuarantine.PacketsPerSecond };
        }

        if (spec.Xdp.Marks is { } marks)
        {
            config["marks"] = WithoutNulls(
                ("stakedDscp", marks.StakedDscp),
                ("knownDscp", marks.KnownDscp),
                ("unknownDscp", marks.UnknownDscp),
                ("metadata", marks.Metadata)
            );
        }

        return config.ToJsonString(s_options) + "\n";
    }

    /// <summary>
    /// Renders the configuration for mode off. It lists only the loopback interface, because agents up to 0.3.1 attach to XDP hooks even in
    /// that mode, and attach to every NIC if the file lists no interface.
    /// </summary>
    internal static string RenderOff(NodeSpec node) =>
        new JsonObject
        {
            ["version"] = 1,
            ["mode"] = "off",
            ["metrics"] = Metrics(node),
            ["interfaces"] = new JsonArray(Interface("lo", "off")),
        }.ToJsonString(s_options) + "\n";

    private static IEnumerable<JsonObject> AssignRoles(PortRange udp, PortRange? gossip) =>
        gossip is not null && udp.Overlaps(gossip)
            ? [Port(gossip, "udp", "gossip"), .. udp.Without(gossip).Select(ports => Port(ports, "udp", "guarded"))]
            : [Port(udp, "udp", "guarded")];

    private static JsonObject Interface(string name, string slot) => new() { ["name"] = name, ["slot"] = slot };

    private static JsonObject Metrics(NodeSpec node) =>
        new() { ["listen"] = $"{(node.Address.Contains(':') ? "[::]" : "0.0.0.0")}:{FilterExtension.MetricsPort}" };

    private static JsonObject Stake(StakeSpec stake) =>
        (stake.Rpc?.ToString() ?? stake.UnfilledRpc) is { } rpc
            ? new JsonObject { ["rpc"] = rpc }
            : new JsonObject { ["file"] = StakeList.NodePath };

    private static JsonObject Limits(LimitsSpec limits) =>
        WithoutNulls(
            ("unknown", Group(limits.Unknown)),
            ("known", Group(limits.Known)),
            ("staked", Group(limits.Staked)),
            ("roles", limits.Roles is { } roles ? WithoutNulls(roles.Select(role => (role.Key, (JsonNode?)Limits(role.Value)))) : null)
        );

    private static JsonObject? Group(GroupLimitsSpec? group) =>
        group is null
            ? null
            : WithoutNulls(("source", Rate(group.Source)), ("total", Rate(group.Total)), ("newcomers", Rate(group.Newcomers)));

    private static JsonNode? Rate(RateSpec? rate) =>
        rate switch
        {
            null => null,
            { PacketsPerSecond: null } => (JsonNode)"none",
            _ => WithoutNulls(("packetsPerSecond", rate.PacketsPerSecond), ("burst", rate.Burst)),
        };

    private static JsonObject WithoutNulls(params IEnumerable<(string Key, JsonNode? Value)> members) =>
        new(members.Where(member => member.Value is not null).Select(member => KeyValuePair.Create(member.Key, member.Value)));

    private static JsonObject Port(PortRange ports, string protocol, string role) =>
        new() { ["ports"] = $"{ports.Text}/{protocol}", ["role"] = role };

    private static JsonArray Texts(IEnumerable<string> texts) => new([.. texts.Select(text => JsonValue.Create(text))]);
}
