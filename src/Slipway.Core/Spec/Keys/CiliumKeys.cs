using System.Text.Json.Nodes;
using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class CiliumKeys
{
    public static Mapping<CiliumSpec> All { get; } =
        new Mapping<CiliumSpec>()
            .Key(
                "version",
                Release,
                $"Cilium version, from {VersionTable.Known.Cilium.Range}.",
                cilium => cilium.Version,
                (cilium, version) => cilium with { Version = version }
            )
            .Key(
                "chart",
                Chart(),
                "Source of Cilium's Helm chart. Set exactly one source, and optionally a digest.",
                cilium => cilium.Chart,
                (cilium, chart) => cilium with { Chart = chart }
            )
            .Key(
                "defaults",
                Choice(("slipway", CiliumDefaults.Slipway), ("chart", CiliumDefaults.Chart)),
                "Defaults for the Helm values that the spec does not set: slipway uses Slipway's recommended values, and chart uses the "
                    + "chart's own. Use chart for a release that was installed by hand.",
                cilium => cilium.Defaults,
                (cilium, defaults) => cilium with { Defaults = defaults }
            )
            .Key(
                "owner",
                Choice(
                    ("slipway", CiliumOwner.Slipway),
                    ("flux", CiliumOwner.Flux),
                    ("argocd", CiliumOwner.ArgoCd),
                    ("other", CiliumOwner.Other)
                ),
                "The tool that manages Cilium. With any owner other than slipway, Slipway installs Cilium if the cluster has none, but "
                    + "never changes it.",
                cilium => cilium.Owner,
                (cilium, owner) => cilium with { Owner = owner }
            )
            .Key(
                "masquerade",
                Choice(("none", MasqueradeProfile.None), ("ebpf", MasqueradeProfile.Ebpf), ("iptables", MasqueradeProfile.Iptables)),
                "Masquerading mode, which is the source NAT for pod traffic that leaves the cluster: none, ebpf or iptables. With none, "
                    + "your router needs a route to the pod network. If network.tunnel selects a tunnel, the default is ebpf.",
                cilium => cilium.Masquerade,
                (cilium, masquerade) => cilium with { Masquerade = masquerade }
            )
            .Key(
                "hostRouting",
                Choice(("legacy", false), ("auto", true)),
                "How packets travel between pods and the NIC. With legacy, they pass through the kernel's network stack. With auto, Cilium "
                    + "uses the faster eBPF host routing if three conditions are met: cilium.masquerade is ebpf, Talos does not forward "
                    + "cluster DNS to the host, and KubeSpan is off.",
                cilium => cilium.PrefersEbpfHostRouting,
                (cilium, prefers) => cilium with { PrefersEbpfHostRouting = prefers }
            )
            .Key(
                "acceleration",
                Choice(
                    ("disabled", AccelerationProfile.Disabled),
                    ("best-effort", AccelerationProfile.BestEffort),
                    ("native", AccelerationProfile.Native)
                ),
                "Cilium's XDP acceleration for load balancing. Leave it disabled if you use Slipway's XDP filter, because both need the "
                    + "NIC's XDP hook.",
                cilium => cilium.Acceleration,
                (cilium, acceleration) => cilium with { Acceleration = acceleration }
            )
            .Key(
                "devices",
                List(Text(NameFormats.DevicePattern), most: 64),
                "Network devices that Cilium attaches to. If the list is empty, Cilium detects them.",
                cilium => cilium.Devices,
                (cilium, devices) => cilium with { Devices = devices }
            )
            .Key(
                "autoDirectNodeRoutes",
                Flag,
                "Give each node direct routes to the pods on other nodes. Requires all nodes to be on one L2 network. If network.tunnel "
                    + "selects a tunnel, direct routes are off.",
                cilium => cilium.AutoDirectNodeRoutes,
                (cilium, routes) => cilium with { AutoDirectNodeRoutes = routes }
            )
            .Key(
                "flowLog",
                Choice(("memory", FlowLogPlace.Memory), ("disk", FlowLogPlace.Disk)),
                "Where each node stores Hubble's log of denied connections, which uses at most 40 MB: memory or disk. A log in memory is "
                    + "lost when the node reboots.",
                cilium => cilium.FlowLog,
                (cilium, place) => cilium with { FlowLog = place }
            )
            .Key(
                "values",
                Free("values of the Cilium chart"),
                "Helm values for Cilium's chart. They override the values that Slipway generates, and can refer to variables.",
                _ => null,
                (cilium, values) =>
                    cilium with
                    {
                        ValuesOverride = values?.Inline,
                        PlacedValues = values?.Placed,
                        ValuesOverrideLine = values?.Line ?? 0,
                    }
            );

    private static Mapping<ChartSource> Chart() =>
        new Mapping<ChartSource>(new ChartSource(ChartSourceKind.StandIn, ""))
        {
            ExactlyOne = ["repository", "oci", "folder", "archive", "standIn"],
        }
            .Key(
                "repository",
                Text(MiscFormats.Repository),
                "URL of a Helm repository.",
                chart => chart.Kind == ChartSourceKind.Repository ? chart.Location : null!,
                (chart, url) => chart with { Kind = ChartSourceKind.Repository, Location = url }
            )
            .Key("oci", Text(MiscFormats.Oci), "OCI reference of the chart, without a tag.", (chart, reference) =>
                chart with
                {
                    Kind = ChartSourceKind.Oci,
                    Location = reference,
                }
            )
            .Key("folder", Text(MiscFormats.Folder), "Directory that contains the unpacked chart.", (chart, path) =>
                chart with
                {
                    Kind = ChartSourceKind.Folder,
                    Location = path,
                }
            )
            .Key("archive", Text(MiscFormats.Archive), "Path of the chart's .tgz archive.", (chart, path) =>
                chart with
                {
                    Kind = ChartSourceKind.Archive,
                    Location = path,
                }
            )
            .Key(
                "digest",
                Text(MiscFormats.Digest),
                "SHA-256 digest of the chart's .tgz archive, from 'sha256sum' or the repository's index.yaml. Slipway rejects a chart "
                    + "with a different digest.",
                (chart, digest) => chart with { Digest = digest }
            )
            .Key(
                "standIn",
                new SimpleType<bool>(new BooleanShape(OnlyTrue: true), _ => true, value => JsonValue.Create(value)),
                "Use the small stub chart that ships with Slipway. Only for simulated machines.",
                (chart, _) => chart with { Kind = ChartSourceKind.StandIn }
            );
}
