using Slipway.Core.Filter;
using Slipway.Core.Policies;
using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about the XDP filter.</summary>
internal static class FilterRules
{
    /// <summary>Single-buffer XDP fits a page; the strictest common driver ends at some 3,000 bytes.</summary>
    private const int SingleBufferMtu = 3000;

    /// <summary>From here on Cilium tries again with multi-buffer support when a driver refuses a large MTU (cilium PR 41967).</summary>
    private static readonly ReleaseVersion LoadsWithFragments = new(1, 19, 0);

    /// <summary>
    /// A NIC has one XDP hook. Cilium 1.16 to 1.19 has no dispatcher: with native acceleration its agent dies when the hook is taken, with
    /// best-effort whoever comes first keeps it.
    /// </summary>
    public static void CheckXdpHook(SpecValue root, SpecFindings findings)
    {
        var acceleration = root.Find("cilium", "acceleration");
        var filter = root.TextOf("xdp", "mode") is { } mode && mode != "off";
        if (acceleration?.Text == "native" && filter)
        {
            findings.Error(
                acceleration,
                "Cilium's native acceleration and Slipway's XDP filter cannot share a NIC",
                "acceleration: disabled, or xdp mode: off",
                "services also work without acceleration"
            );
        }
        else if (acceleration?.Text == "best-effort" && filter)
        {
            findings.Warning(
                acceleration,
                "with best-effort Cilium may use the NIC's XDP hook, so that Slipway's filter cannot attach",
                "acceleration: disabled"
            );
        }

        var mtu = root.Find("network") is { } network && network.Find("mtu") is { } value ? value.IntegerOf() : 9000;
        var cilium = root.TextOf("cilium", "version") is { } version ? ReleaseVersion.Parse(version) : CiliumSpec.DefaultVersion;
        if (acceleration?.Text == "native" && mtu > SingleBufferMtu && cilium < LoadsWithFragments)
        {
            findings.Warning(
                acceleration,
                $"Cilium {cilium.Line} cannot load XDP at MTU {mtu} on most NICs; with 'native' its agent would not start "
                    + $"(cilium issue 35426)",
                "acceleration: disabled or best-effort"
            );
        }
    }

    /// <summary>
    /// A spec that asks for the filter says how its extension gets onto the nodes: only the image that a node is installed by brings one.
    /// </summary>
    public static void CheckExtension(SpecValue root, SpecFindings findings)
    {
        if (
            root.Find("xdp", "mode") is not { } mode
            || mode.Text == "off"
            || root.ItemsOf("talos", "extensions").Any(extension => FilterExtension.Is(extension.Text))
        )
        {
            return;
        }

        var without = root.ItemsOf("nodes")
            .Where(node => IsGuarded(root, node) && VersionRules.FindInstallerChoice(root, node) is null)
            .Select(node => $"{node.TextOf("name")}")
            .ToList();
        if (without.Count > 0)
        {
            findings.Error(
                mode,
                $"the filter needs the extension {FilterExtension.Name}, which standard installers do not include; no other "
                    + $"installer is set for "
                    + $"{ShortList.Names(without, 3)}",
                "an installer with the extension: 'installer' or 'installerArchive' of the nodes' profile or of talos; or mode: off",
                "build the extension with 'slipway extension build' and the installer with 'slipway extension installer'; if "
                    + "your own image factory has the extension, add it to talos.extensions"
            );
        }
    }

    /// <summary>As <see cref="ValidatorNodes.Contains"/> judges the node that is built of this.</summary>
    private static bool IsGuarded(SpecValue root, SpecValue node) =>
        node.Find("labels")?.Entries.GetValueOrDefault(ValidatorNodes.LabelKey) is { } label
            ? label.Text == ValidatorNodes.LabelValue
            : node.TextOf("role") == "worker"
                && node.TextOf("profile") is { } name
                && ValidatorClients.Named(ProfileRules.FindProfile(root, node)?.TextOf("client") ?? name) != ValidatorClient.None;

    /// <summary>
    /// A filter that knows nobody's stake takes the whole cluster for strangers and would drop a quarter of a validator's ordinary traffic.
    /// This is no error, because specs were written before <c>xdp.stake</c> existed. Such a spec is read as if it said observe.
    /// </summary>
    public static void CheckStakeSource(SpecValue root, SpecFindings findings)
    {
        if (root.Find("xdp", "mode") is { Text: "enforce" } mode && root.Find("xdp", "stake") is null)
        {
            findings.Warning(
                mode,
                "enforce needs a stake source, so the filter only observes: it cannot recognize validators and would drop their packets",
                "xdp.stake with 'rpc' or 'file', or mode: observe",
                "'stake: {rpc: \"http://127.0.0.1:8899\"}' uses the validator on each node, which needs --full-rpc-api"
            );
        }
    }
}
