using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Filter;
using Slipway.Core.Layouts;

namespace Slipway.Core.Importing;

/// <summary>The configs that one spec gives the nodes of a living cluster, and the patches from them to the living ones.</summary>
internal sealed class ImportedConfigs(LiveCluster cluster, SpecTree tree, ClusterSpec spec)
{
    public const string WriteByHand = "compare the spec with 'talosctl get machineconfig', and add the missing settings to this patch";

    private static readonly string[] s_install = ["machine.install", "UnattendedInstallConfig"];

    private readonly JsonObject _values = CiliumValues.For(spec);

    private readonly string? _stake = tree.StakeList;

    private readonly FirewallPatches _firewall = new();

    /// <summary>Null when no config can be made. No rule is asked: the node runs, whatever they say.</summary>
    public Sensitive? Render(LiveNode node, IReadOnlyList<Sensitive> patches) =>
        VersionTable.Known.Talos.IsOlder(node.Talos) ? null : NodeRenderer.RenderUnchecked(Request(node, patches));

    /// <summary>The number of settings that patches would have to change.</summary>
    public int CountDifferences(LiveNode node) =>
        Render(node, []) is { } config ? ConfigDiff.Between(config.Reveal(), node.Config.Reveal()).Count : int.MaxValue;

    /// <summary>The patches that the node needs after those of its groups; null when no config can be made with these.</summary>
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
    /// <returns>The node's own patches, and a task for the operator where they make no config.</returns>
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

    private static bool IsOfInstall(string path) => s_install.Any(start => path.StartsWith(start, StringComparison.Ordinal));

    private static IReadOnlyList<Sensitive> Unfinished(LiveNode node, ImportOutput output, IReadOnlyList<Sensitive> patches)
    {
        var problem = $"its machine config cannot be generated from this spec (Talos {node.Talos})";
        output.LeaveOut($"{node.Name}: {problem}");
        return [.. patches, new Sensitive(Placeholders.TaskLine($"{problem}: {WriteByHand}"))];
    }

    /// <summary>The living config. If Cilium is yet to be installed, host DNS, kube-proxy and flannel are set to match it.</summary>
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

    /// <summary>Describes the links as the spec's keys do. Otherwise a patch would undo those keys, whatever they say later.</summary>
    private Sensitive WithLinks(Sensitive live, LiveNode node) =>
        ImportedLinks.CanAddLinks(node) && Render(node, []) is { } plain
            ? new Sensitive(ImplicitSettings.DescribeLinks(node.Seen, live.Reveal(), plain.Reveal()))
            : live;

    /// <summary>A filter that is off needs no patch, which would keep it off whatever xdp.mode says later.</summary>
    private Sensitive WithRenderedOff(Sensitive live, NodeSpec node) =>
        (FilterSettings.ReadMode(live), AgentConfigJson.IsRendered(spec, node)) switch
        {
            (FilterMode.Off, false) => FilterSettings.Remove(live),
            (FilterMode.Off or null, true) when spec.Xdp.Mode == FilterMode.Off => FilterSettings.SwitchOff(live, node),
            _ => live,
        };

    /// <summary>A name that Talos made up or got by DHCP is written down, so that a new installation keeps it.</summary>
    private static Sensitive WithHostname(LiveNode node) =>
        node.Settings.Hostname is null
            ? Hostnames.Fix(node.Config.Reveal(), node.Registered ?? node.Name, node.Talos) ?? node.Config
            : node.Config;

    /// <summary>
    /// The living config with the spec's settings where no patch may contradict them: the install disk and the installer, and for a Cilium
    /// that is yet to be installed, flannel and kube-proxy.
    /// </summary>
    private Sensitive? Correct(LiveNode node, Sensitive live, IReadOnlyList<Diagnostic> findings)
    {
        var request = Request(node, []);
        var config = new BaseConfig(node.Talos, MachineConfigText.Parse("config", live.Reveal(), new List<Diagnostic>()));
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

    /// <summary>A patch that deletes a document fails where there is none.</summary>
    private static bool HasPlugin(BaseConfig config) =>
        (config.Find("KubeFlannelCNIConfig", "kind") ?? config.Find(ConfigDocument.LegacyKind, "cluster.network")) is not null;

    private RenderRequest Request(LiveNode node, IReadOnlyList<Sensitive> patches)
    {
        var stanza = spec.Nodes.First(other => other.Name == node.Name);
        return new RenderRequest
        {
            Spec = spec.For(stanza),
            Node = stanza,
            Secrets = cluster.Secrets,
            CiliumValues = _values,
            StakeList = _stake,
            Firewall = _firewall,
            Patches = [.. patches.Select(patch => new PatchSource("patch", patch.Reveal()))],
        };
    }
}
