using System.ComponentModel;
using System.Globalization;
using System.Net;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Drafting;

/// <summary>
/// Writes the commented cluster.yaml that an operator starts from. Values reported by the nodes are checked first: a value that
/// <see cref="SpecReader"/> would reject is omitted, with a comment.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SpecWriter
{
    private static readonly string[] s_podRanges = [NetworkSpec.DefaultPodCidr, "10.128.0.0/11", "172.16.0.0/12", "100.64.0.0/11"];

    private static readonly string[] s_serviceRanges = [NetworkSpec.DefaultServiceCidr, "172.31.0.0/16", "100.96.0.0/12"];

    /// <summary>
    /// Returns the text of the cluster.yaml. <see cref="SpecReader"/> reads it without errors if the draft has an odd number of control
    /// planes.
    /// </summary>
    public static string Write(SpecDraft draft)
    {
        var lines = new CommentedYamlBuilder();
        lines.Comment(0, $"Created by 'slipway init' from the machines' hardware. {DescribeNextSteps(draft)}");
        if (IsSimulated(draft.Nodes))
        {
            lines.Comment(0, "These machines are simulated.");
        }

        lines.Comment(0, "'slipway schema' describes every key. Your editor can use its output for autocompletion.");
        lines.Blank();
        lines.Text(0, "name", draft.Name);
        lines.Blank();
        WriteEndpoint(lines, draft);
        lines.Blank();
        lines.Append(0, "talos:");
        lines.Text(2, "version", draft.Talos.ToString());
        lines.Append(0, "kubernetes:");
        lines.Text(2, "version", draft.Kubernetes.ToString());
        if (VersionTable.Known.Talos.IsNewer(draft.Talos))
        {
            lines.Comment(0, "This Talos version is newer than any that Slipway knows.");
            lines.Append(0, $"{UsedVersion.AllowKey}: true");
        }

        lines.Blank();
        WriteNetwork(lines, draft);
        lines.Blank();
        lines.Comment(0, "The cluster's keys, which 'slipway up' creates. Do not commit them unless they are encrypted with SOPS.");
        lines.Default(0, "secrets");
        lines.Blank();
        if (draft.Nodes.All(node => node.Role == NodeRole.ControlPlane))
        {
            lines.Comment(0, "The cluster has no workers, so pods run on the control planes.");
            lines.Append(0, "allowSchedulingOnControlPlanes: true");
            lines.Blank();
        }

        lines.Comment(0, "Talos overwrites each node's install disk. Compare each maintenanceFingerprint with the machine's console.");
        WriteNodes(lines, draft.Nodes, draft.Validator is null ? [] : DraftValidator.ChooseNodes(draft.Nodes), isAddition: false);
        lines.Blank();
        WritePlatform(lines, draft);
        draft.Validator?.Write(lines, draft.Nodes);
        return lines.ToString();
    }

    internal static string DescribeNextSteps(SpecDraft draft)
    {
        var commands = ListNextCommands(draft, NeedsRegistry(draft));
        return commands is [var installer, var up]
            ? $"Run '{installer}', then '{up}', and check the disks in its plan"
            : $"Review it, then run: {commands[0]}";
    }

    /// <summary>Lists the commands that turn the draft into a cluster.</summary>
    /// <param name="needsRegistry">
    /// True if 'up' cannot send a validator node its installer directly, so that the installer must be pushed to a registry.
    /// </param>
    internal static IReadOnlyList<string> ListNextCommands(SpecDraft draft, bool needsRegistry)
    {
        var up = draft.Validator is null ? "slipway up" : "slipway up --identity FILE";
        return draft.Filter != FilterMode.Off && needsRegistry ? [InstallerTag.PushCommand, up] : [up];
    }

    /// <summary>Writes only the node entries, for an existing cluster.yaml.</summary>
    public static string WriteNodes(IReadOnlyList<DraftNode> nodes)
    {
        var lines = new CommentedYamlBuilder();
        lines.Comment(0, "Add these entries to the nodes in cluster.yaml. Change any name that another node already has.");
        WriteNodes(lines, nodes, validators: [], isAddition: true);
        return lines.ToString();
    }

    private static void WriteNodes(
        CommentedYamlBuilder lines,
        IReadOnlyList<DraftNode> nodes,
        IReadOnlyList<DraftNode> validators,
        bool isAddition
    )
    {
        lines.Append(0, "nodes:");
        var profiles = DraftProfiles.Propose(nodes);
        DraftNodes.Write(lines, nodes, profiles, others: [], validators: validators);
        DraftProfiles.Write(lines, profiles, asComment: isAddition);
    }

    internal static bool NeedsRegistry(SpecDraft draft) =>
        draft.Nodes.Any(node => node is { Client: not null, HasStubFilter: false } && !NodeImage.AcceptsArchive(node.Talos ?? draft.Talos));

    private static bool IsSimulated(IReadOnlyList<DraftNode> nodes) => nodes.Any(node => node.Observation.IsRehearsed);

    private static void WriteEndpoint(CommentedYamlBuilder lines, SpecDraft draft)
    {
        var controlPlanes = draft.Nodes.Where(node => node.Role == NodeRole.ControlPlane).ToList();
        var isSingle = draft.Endpoint is null && controlPlanes.Count > 1;
        lines.Comment(
            0,
            isSingle
                ? "This endpoint is only the first control plane. For production, use an address that leads to all control planes, and "
                    + "remove allowSingleEndpoint."
                : "The URL of the Kubernetes API."
        );
        var host = controlPlanes.Count > 0 ? controlPlanes[0].Address : "127.0.0.1";
        lines.Text(0, "endpoint", draft.Endpoint ?? $"https://{(host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)}:6443");
        if (isSingle)
        {
            lines.Append(0, "allowSingleEndpoint: true");
        }
    }

    private static void WriteNetwork(CommentedYamlBuilder lines, SpecDraft draft)
    {
        var (pods, services) = ChooseRanges(draft.Nodes.SelectMany(NetworksOf), draft.Nodes.Count);
        lines.Comment(0, "The pod and service ranges cannot be changed later. operatorCIDRs lists the networks of your administrators.");
        lines.Append(0, "network:");
        if (draft.Nodes.Any(node => node.Address.Contains(':', StringComparison.Ordinal)))
        {
            lines.Comment(
                2,
                "Slipway reaches the nodes over IPv6. Cilium's host firewall passes IPv6 only if the pods also have an IPv6 range."
            );
            var hasIpv4 = draft.Nodes.SelectMany(NetworksOf).Any(own => own is { IsIpv6: false, IsGlobal: true });
            pods = (hasIpv4 ? $"{pods}, " : "") + YamlOutput.Quote(NetworkSpec.UsualIpv6PodCidr);
            services = (hasIpv4 ? $"{services}, " : "") + YamlOutput.Quote(NetworkSpec.UsualIpv6ServiceCidr);
        }

        lines.Append(2, $"podCIDRs: [{pods}]");
        lines.Append(2, $"serviceCIDRs: [{services}]");
        lines.Append(2, $"operatorCIDRs: [{string.Join(", ", draft.OperatorCidrs.Select(YamlScalars.Write))}]");
        DraftVirtualIp.Write(lines, draft);
        var networks = DraftNetwork.Choose(draft.Nodes, others: []);
        DraftInterfaces.WritePrivateRanges(lines, networks);
        var seen = networks.Select(machine => machine.Cluster?.Mtu).OfType<int>().Distinct().Order().ToList();
        if (seen.Count > 0)
        {
            var current = string.Join(", ", seen.Select(mtu => mtu.ToString(CultureInfo.InvariantCulture)));
            lines.Comment(2, $"Current MTU of the nodes' links: {current}. Every switch must support a larger value.");
        }

        lines.Append(2, string.Create(CultureInfo.InvariantCulture, $"mtu: {DraftNetwork.ChooseMtu(networks)}"));
        DraftRouting.WriteTunnel(lines, draft.Nodes);
    }

    private static IEnumerable<Cidr> NetworksOf(DraftNode node)
    {
        if (IpText.TryParse(node.Address, out var address) && !IPAddress.IsLoopback(address))
        {
            yield return new Cidr(address, address.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork ? 32 : 128);
        }

        foreach (var text in node.Observation.Links.SelectMany(link => link.Addresses))
        {
            if (Cidr.TryParse(text, out var own) && own.Prefix > 0 && !IPAddress.IsLoopback(own.Address))
            {
                yield return own;
            }
        }
    }

    private static void WritePlatform(CommentedYamlBuilder lines, SpecDraft draft)
    {
        var nodes = draft.Nodes;
        var version = draft.Cilium ?? DraftVersions.ChooseCilium(draft.Kubernetes);
        lines.Comment(0, $"Changing the masquerading mode later interrupts pod traffic.{DescribeRouter(draft.Masquerade)}");
        lines.Append(0, "cilium:");
        lines.Text(2, "version", version.ToString());
        if (IsSimulated(nodes))
        {
            lines.Append(2, "chart: {standIn: true} # a stub for simulated machines");
        }

        DraftRouting.WriteCilium(lines, nodes, draft.Masquerade);
        lines.Default(2, "cilium", "acceleration");
        lines.Blank();
        lines.Comment(0, "The network policies are enforced from the start. In audit mode, they only log what they would drop.");
        lines.Append(0, "policies:");
        lines.Default(2, "policies", "enabled");
        lines.Append(2, "audit: false");
        lines.Append(2, "gossip: 8000-8030");
        lines.Blank();
        lines.Comment(0, "The XDP filter's mode is off, observe, guard (drops packets only during a flood) or enforce.");
        lines.Append(0, "xdp:");
        lines.Append(2, $"mode: {draft.Filter.ToString().ToLowerInvariant()}");
    }

    private static string DescribeRouter(MasqueradeProfile masquerade) =>
        masquerade == MasqueradeProfile.None ? " With none, your router needs a route to the pod network." : "";

    /// <summary>Chooses pod and service ranges that do not overlap the nodes' own networks.</summary>
    private static (string Pods, string Services) ChooseRanges(IEnumerable<Cidr> nodeNetworks, int nodes)
    {
        var used = nodeNetworks.ToList();
        var pods = ChooseFree(s_podRanges, cidr => Room(cidr) >= nodes && !used.Any(cidr.Overlaps));
        var services = ChooseFree(s_serviceRanges, cidr => !cidr.Overlaps(pods) && !used.Any(cidr.Overlaps));
        return (pods.ToString(), services.ToString());
    }

    /// <summary>Returns how many nodes fit into a pod CIDR, at one /24 per node.</summary>
    private static int Room(Cidr cidr) => 1 << (24 - cidr.Prefix);

    private static Cidr ChooseFree(string[] candidates, Func<Cidr, bool> accepts)
    {
        var cidrs = candidates
            .Select(text => Cidr.TryParse(text, out var cidr) ? cidr : throw new InvalidOperationException($"'{text}' is no CIDR"))
            .ToList();
        // If no range is free, use the default. Validating the draft then reports the overlap.
        return cidrs.FirstOrDefault(accepts) ?? cidrs[0];
    }
}
