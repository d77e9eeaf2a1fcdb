using Slipway.Core.Cilium;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Layouts;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>A node's conditions (<c>when</c>) and variables (<c>${…}</c>) for talos-patches.</summary>
internal static class PatchVariables
{
    public const string EachNic = "nic";
    public const string EachMember = "member";
    public const string EachDisk = "disk";

    /// <param name="link">The interface to which the link conditions refer.</param>
    public static IReadOnlyDictionary<string, string> Conditions(RenderRequest request, InterfaceSpec? link)
    {
        var profile = request.Node.Layout;
        var layout = NodeLayout.Create(request.Node);
        var nic = link is null ? null : profile?.Nic;
        var own = LinkVariables.Conditions(request.Node, link).Select(condition => KeyValuePair.Create(condition.Name, condition.Value));
        return new Dictionary<string, string>(own, StringComparer.Ordinal)
        {
            ["role"] = request.Node.Role == NodeRole.ControlPlane ? "controlplane" : "worker",
            ["client"] = request.Node.Client.Text(),
            ["masquerade"] = request.Spec.Cilium.Masquerade == MasqueradeProfile.Ebpf ? "ebpf" : "none",
            ["vip"] = LinkVariables.VirtualIp(request, link),
            ["private"] = Set(DeclaredNetwork.PrivateSubnets(request.Node, request.Spec.Network).Count > 0),
            // Network policies select validator nodes by a label, so a validator node must have that label.
            ["labels"] = ValidatorNodes.LabelsOf(request.Node).Count > 0 ? "some" : "none",
            ["taints"] = request.Node.Taints.Count > 0 ? "some" : "none",
            ["scheduling"] = request.Spec.AllowsSchedulingOnControlPlanes ? "anywhere" : "workers",

            ["cpus"] = layout.ReservedCpus is null ? "shared" : "divided",
            ["cores"] = profile?.Cpus is { WholeCores: true } ? "whole" : "any",
            ["sysfs"] = layout.Sysfs.Count > 0 ? "some" : "none",
            ["rings"] = Set(nic is { RxRing: not null } or { TxRing: not null }),
            ["channels"] = Set(nic is { Queues: not null }),
            ["features"] = Set(nic is { Features.Count: > 0 }),
            ["jit"] = Set(profile?.BpfJitHarden is not null),
            ["agent"] = AgentConfigJson.IsRendered(request.Spec, request.Node) ? "on" : "off",
            ["stake"] = request.StakeList is null || request.Spec.Xdp.Mode == FilterMode.Off ? "asked" : "listed",
        };
    }

    /// <summary>Returns all variables except those of an interface (<see cref="LinkVariables"/>) and of the firewall.</summary>
    public static IReadOnlyDictionary<string, YamlNode> Values(RenderRequest request)
    {
        var values = new Dictionary<string, YamlNode>(StringComparer.Ordinal)
        {
            ["labels"] = YamlBuilder.Map(ValidatorNodes.LabelsOf(request.Node)),
            ["taints"] = YamlBuilder.Map(request.Node.Taints),
            ["private-subnets"] = YamlBuilder.Texts(DeclaredNetwork.PrivateSubnets(request.Node, request.Spec.Network)),
            ["kubelet-subnets"] = YamlBuilder.Texts(DeclaredNetwork.KubeletSubnets(request.Node, request.Spec.Network)),
        };
        AddLayout(values, request);
        return values;
    }

    /// <summary>
    /// Returns the variables for each item of a list, such as the node's NICs. A patch variant with <c>each</c> is applied once per item.
    /// </summary>
    public static IEnumerable<IEnumerable<(string Name, YamlNode Value)>> Each(string list, NodeSpec node, InterfaceSpec? link) =>
        link switch
        {
            _ when list == EachDisk => node.Disks.Select(disk => DiskFacts(disk.Key, disk.Value)),
            null => [],
            _ when list == EachMember => LinkVariables.Members(link),
            _ => link.Nics.Select(nic => (IEnumerable<(string, YamlNode)>)[("nic", YamlBuilder.Text(nic))]),
        };

    /// <summary>Returns the variables for a data volume. Its selector always excludes the system disk, regardless of the spec.</summary>
    private static IEnumerable<(string Name, YamlNode Value)> DiskFacts(string volume, DataDiskSpec disk) =>
        [
            ("volume", YamlBuilder.Text(volume)),
            ("volume-match", YamlBuilder.Text($"{InstallPatch.Expression(disk)} && !system_disk")),
            ("volume-filesystem", YamlBuilder.Text(disk.Filesystem)),
        ];

    /// <summary>Adds the variables that come from the node's profile: CPUs, NIC, sysfs settings and the XDP agent.</summary>
    private static void AddLayout(Dictionary<string, YamlNode> values, RenderRequest request)
    {
        var profile = request.Node.Layout;
        var layout = NodeLayout.Create(request.Node);
        values["sysfs"] = YamlBuilder.Map(layout.Sysfs);
        if (layout is { ReservedCpus: { } reserved, TopologyPolicy: { } topology })
        {
            values["reserved-cpus"] = YamlBuilder.Text(reserved.ToString());
            values["topology-policy"] = YamlBuilder.Text(topology);
        }

        if (profile?.Nic is { } nic)
        {
            values["rings"] = YamlBuilder.Map(("rx", Number(nic.RxRing)), ("tx", Number(nic.TxRing)));
            values["channels"] = YamlBuilder.Map(("combined", Number(nic.Queues)));
            values["features"] = YamlBuilder.Map(
                Offloads
                    .Translate(nic.Features)
                    .Select(feature => (feature.Key, (YamlNode?)(feature.Value ? YamlBuilder.True : YamlBuilder.False)))
            );
        }

        if (profile?.BpfJitHarden is { } level)
        {
            values["jit-harden"] = YamlBuilder.Text(Number(level)!.Value!);
        }

        if (AgentConfigJson.IsRendered(request.Spec, request.Node))
        {
            values["agent-config"] = YamlBuilder.Block(
                request.Spec.Xdp.Mode == FilterMode.Off
                    ? AgentConfigJson.RenderOff(request.Node)
                    : AgentConfigJson.Render(
                        request.Spec,
                        request.Node,
                        ClientPorts.ListFiltered(request.Spec, request.Node).SelectMany(PodRouting.For(request.Spec).ToFilter),
                        request.GossipPort
                    )
            );
            if (request.StakeList is { } list)
            {
                values["stake-list"] = YamlBuilder.Block(list);
            }
        }
    }

    private static string Set(bool isSet) => isSet ? "set" : "unset";

    private static YamlScalarNode? Number(int? value) => value is { } number ? YamlBuilder.Number(number) : null;
}
