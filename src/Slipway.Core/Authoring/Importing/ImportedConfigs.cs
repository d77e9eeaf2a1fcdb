using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Filter;
using Slipway.Core.Layouts;

namespace Slipway.Core.Importing;

/// <summary>
/// Renders the configs of a running cluster's nodes from one spec, and finds the patches that turn them into the running configs.
/// </summary>
internal sealed class ImportedConfigs(LiveCluster cluster, ImportedSpecBuilder tree, ClusterSpec spec)
{
    public const string WriteByHand = "compare the spec with 'talosctl get machineconfig', and add the missing settings to this patch";

    private static readonly string[] s_install = ["machine.install", "UnattendedInstallConfig"];

    private readonly JsonObject _values = CiliumValues.For(spec);

    private readonly string? _stake = tree.StakeList;

    private readonly MemberAddresses _members = MemberAddresses.FromSpec(spec, spec.Nodes);

    private readonly FirewallPatches _firewall = new();

    /// <summary>Renders the node's config; null if that is impossible. Validation is skipped, because the node already runs.</summary>
    public Sensitive? Render(LiveNode node, IReadOnlyList<Sensitive> patches)
    {
        var request = Request(node, patches);
        var config = RenderUnchecked(node, request);
        var members = FirewallConfig.Read(node.Config).Members?.Except(_members).SingleAddresses ?? MemberAddresses.None;
        if (config is null || members.IsEmpty)
        {
            return config;
        }

        // The addresses that only the live rules list need no patch, because 'up' keeps them for as long as a machine has them.
        var rendered = FirewallConfig.Read(config);
        var missing = rendered.FindMissing(members);
        return rendered.Edit(new(request.Spec, request.Node), missing, MemberAddresses.None, NodeSubnets.None).Text;
    }

    /// <summary>The number of settings that patches would have to change, apart from the firewall.</summary>
    public int CountDifferences(LiveNode node) =>
        RenderUnchecked(node, WithoutFirewall(Request(node, []))) is { } config
            ? ConfigDiff.Between(config.Reveal(), node.ConfigWithoutFirewall.Reveal()).Count
            : int.MaxValue;

    /// <summary>
    /// Finds the patches that the node needs in addition to the shared patches; null if no config can be rendered with the shared patches.
    /// </summary>
    public IReadOnlyList<Sensitive>? FindPatches(LiveNode node, IReadOnlyList<Sensitive> shared)
    {
        if (Render(node, shared) is not { } plain)
        {
            return null;
        }

        var wanted = Wanted(node);
        var patches = ConfigPatchWriter.Between(plain.Reveal(), wanted.Reveal(), node.Talos);
        var checkedConfig = NodeRenderer.Render(Request(node, [.. shared, .. patches]));
        return checkedConfig.HasErrors && Correct(node, wanted, checkedConfig.Findings) is { } corrected
            ? ConfigPatchWriter.Between(plain.Reveal(), corrected.Reveal(), node.Talos)
            : patches;
    }

    /// <summary>Reports the settings that the patches cannot or must not keep.</summary>
    /// <returns>
    /// The node-specific patches. If no config can be rendered with them, includes a placeholder patch that the operator must complete.
    /// </returns>
    public IReadOnlyList<Sensitive> Check(
        LiveNode node,
        IReadOnlyList<Sensitive> shared,
        IReadOnlyList<Sensitive> patches,
        ImportOutput output
    )
    {
        if (node.Seen.ActiveConfig is not null)
        {
            output.LeaveOut(
                $"{node.Name}: its active config differs from its saved config, because a change is staged or on trial; the saved config "
                    + "was imported"
            );
        }

        if (Render(node, [.. shared, .. patches]) is not { } config)
        {
            return Unfinished(node, output, patches);
        }

        foreach (var change in ConfigDiff.Between(Wanted(node).Reveal(), config.Reveal()))
        {
            var path = change.IsInLegacyDocument ? change.Path : $"{change.Document} {change.Path}".TrimEnd();
            if (IsOfInstall(path))
            {
                output.Note($"'slipway up' would write the spec's disk and installer to {path}, which only a new installation reads");
            }
            else
            {
                output.LeaveOut($"{node.Name}: 'slipway up' would change {path}");
            }
        }

        return patches;
    }

    private static Sensitive? RenderUnchecked(LiveNode node, RenderRequest request) =>
        VersionTable.Known.Talos.IsOlder(node.Talos) ? null : NodeRenderer.RenderUnchecked(request);

    private static RenderRequest WithoutFirewall(RenderRequest request) =>
        request with
        {
            Spec = request.Spec with { Policies = request.Spec.Policies with { HostFirewall = false } },
        };

    private static bool IsOfInstall(string path) => s_install.Any(start => path.StartsWith(start, StringComparison.Ordinal));

    private static IReadOnlyList<Sensitive> Unfinished(LiveNode node, ImportOutput output, IReadOnlyList<Sensitive> patches)
    {
        var problem = $"its machine config cannot be generated from this spec (Talos {node.Talos})";
        output.LeaveOut($"{node.Name}: {problem}");
        return [.. patches, new Sensitive(Placeholders.TaskLine($"{problem}: {WriteByHand}"))];
    }

    /// <summary>
    /// Returns the running config that the patches must reproduce. If Cilium is not installed yet, host DNS, kube-proxy and flannel are
    /// adjusted for Cilium.
    /// </summary>
    private Sensitive Wanted(LiveNode node)
    {
        var live = WithRenderedOff(WithLinks(WithHostname(node), node), spec.Nodes.First(other => other.Name == node.Name));
        if (!cluster.NeedsNewCilium)
        {
            return live;
        }

        var turnsOffFlannel = node.Role == NodeRole.ControlPlane && HasPlugin(node.Read);
        var forCilium = TalosPatches
            .For(node.Read, Request(node, []))
            .Where(patch =>
                patch.Name.Contains("host-dns", StringComparison.Ordinal)
                || patch.Name.Contains("kube-proxy-off", StringComparison.Ordinal)
                || (patch.Name.Contains("cni-none", StringComparison.Ordinal) && turnsOffFlannel)
            );
        return ConfigPatcher.Apply("config", live.Reveal(), [.. forCilium], node.Talos).Config ?? live;
    }

    /// <summary>
    /// Rewrites the config's links in the form that the spec's keys render. Otherwise a patch would override later edits of those keys.
    /// </summary>
    private Sensitive WithLinks(Sensitive live, LiveNode node) =>
        ImportedLinks.CanAddLinks(node) && RenderUnchecked(node, WithoutFirewall(Request(node, []))) is { } plain
            ? new Sensitive(ImplicitSettings.DescribeLinks(node.Seen, live.Reveal(), plain.Reveal()))
            : live;

    /// <summary>
    /// Rewrites a disabled XDP filter in the form that the spec renders. Otherwise a patch would keep the filter off after xdp.mode is
    /// changed.
    /// </summary>
    private Sensitive WithRenderedOff(Sensitive live, NodeSpec node) =>
        (FilterSettings.ReadMode(live), AgentConfigJson.IsRendered(spec, node)) switch
        {
            (FilterMode.Off, false) => FilterSettings.Remove(live),
            (FilterMode.Off or null, true) when spec.Xdp.Mode == FilterMode.Off => FilterSettings.SwitchOff(live, node),
            _ => live,
        };

    /// <summary>Adds a hostname that Talos generated or got from DHCP to the config, so that a reinstalled node keeps it.</summary>
    private static Sensitive WithHostname(LiveNode node) =>
        node.Settings.Hostname is null
            ? Hostnames.Fix(node.Config.Reveal(), node.Registered ?? node.Name, node.Talos) ?? node.Config
            : node.Config;

    /// <summary>
    /// Returns the running config with the spec's values for the settings that patches may not override: the install disk, the installer
    /// and, if Cilium is not installed yet, flannel and kube-proxy.
    /// </summary>
    private Sensitive? Correct(LiveNode node, Sensitive live, IReadOnlyList<Diagnostic> findings)
    {
        var request = Request(node, []);
        var config = new BaseConfig(node.Talos, MachineConfigText.ReadShared(live.Reveal()));
        var install = findings.Any(finding => finding.Severity == Severity.Error && IsOfInstall(finding.Path))
            ? InstallPatch.For(config, request).Select(patch => new PatchSource("install", ConfigWriter.Write(patch)))
            : [];
        var networking = TalosPatches
            .For(config, request)
            .Where(patch =>
                (patch.Name.Contains("cni-none", StringComparison.Ordinal) && HasPlugin(config))
                || (patch.Name.Contains("kube-proxy-off", StringComparison.Ordinal) && spec.Cilium.Defaults == CiliumDefaults.Slipway)
            );
        return ConfigPatcher.Apply("config", live.Reveal(), [.. install, .. networking], node.Talos).Config;
    }

    /// <summary>True if the config has CNI settings. A patch that deletes a document fails if the document does not exist.</summary>
    private static bool HasPlugin(BaseConfig config) =>
        (config.Find("KubeFlannelCNIConfig", "kind") ?? config.Find(ConfigDocument.LegacyKind, "cluster.network")) is not null;

    private RenderRequest Request(LiveNode node, IReadOnlyList<Sensitive> patches)
    {
        var stanza = spec.Nodes.First(other => other.Name == node.Name);
        var request = new RenderRequest
        {
            Spec = spec.For(stanza),
            Node = stanza,
            Secrets = cluster.Secrets,
            CiliumValues = _values,
            StakeList = _stake,
            Firewall = _firewall,
            Patches = [.. patches.Select(patch => new PatchSource("patch", patch.Reveal()))],
        };
        // Slipway's firewall is new to a node that lacks its rules. No patch must delete them, so that the next 'up' adds them.
        return FirewallConfig.Read(node.Config).Members is null ? WithoutFirewall(request) : request;
    }
}
