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
                $"Cilium release, {VersionTable.Known.Cilium.Range}.",
                cilium => cilium.Version,
                (cilium, version) => cilium with { Version = version }
            )
            .Key(
                "chart",
                Chart(),
                "Source of the chart: exactly one, with an optional digest.",
                cilium => cilium.Chart,
                (cilium, chart) => cilium with { Chart = chart }
            )
            .Key(
                "defaults",
                Choice(("slipway", CiliumDefaults.Slipway), ("chart", CiliumDefaults.Chart)),
                "Source of the values that the spec does not set: slipway, or chart for a release that was installed by hand.",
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
                "The tool that changes Cilium. With another owner, Slipway installs it only into a cluster that has none.",
                cilium => cilium.Owner,
                (cilium, owner) => cilium with { Owner = owner }
            )
            .Key(
                "masquerade",
                Choice(("none", MasqueradeProfile.None), ("ebpf", MasqueradeProfile.Ebpf), ("iptables", MasqueradeProfile.Iptables)),
                "Source NAT for pod traffic that leaves the cluster: none (your router needs a route to the pods), ebpf or iptables. "
                    + "With network.tunnel the default is ebpf.",
                cilium => cilium.Masquerade,
                (cilium, masquerade) => cilium with { Masquerade = masquerade }
            )
            .Key(
                "hostRouting",
                Choice(("legacy", false), ("auto", true)),
                "Path between pods and the NIC: legacy (the kernel's stack), or auto (eBPF, which is faster, if masquerade is ebpf and "
                    + "no patch forwards cluster DNS to the host or enables KubeSpan).",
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
                "Use of the NIC's XDP hook by Cilium for load balancing. Slipway's XDP filter needs 'disabled'.",
                cilium => cilium.Acceleration,
                (cilium, acceleration) => cilium with { Acceleration = acceleration }
            )
            .Key(
                "devices",
                List(Text(NameFormats.DevicePattern), most: 64),
                "Network devices for Cilium; empty for automatic detection.",
                cilium => cilium.Devices,
                (cilium, devices) => cilium with { Devices = devices }
            )
            .Key(
                "autoDirectNodeRoutes",
                Flag,
                "Add direct routes to the pods of other nodes; needs all nodes on one L2 segment. Off with network.tunnel.",
                cilium => cilium.AutoDirectNodeRoutes,
                (cilium, routes) => cilium with { AutoDirectNodeRoutes = routes }
            )
            .Key(
                "flowLog",
                Choice(("memory", FlowLogPlace.Memory), ("disk", FlowLogPlace.Disk)),
                "Place of the log of refused connections, at most 40 MB on each node: memory (lost at a reboot) or disk.",
                cilium => cilium.FlowLog,
                (cilium, place) => cilium with { FlowLog = place }
            )
            .Key(
                "values",
                Free("values of the Cilium chart"),
                "Chart values that override the generated ones.",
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
            .Key("oci", Text(MiscFormats.Oci), "OCI reference without a tag.", (chart, reference) =>
                chart with
                {
                    Kind = ChartSourceKind.Oci,
                    Location = reference,
                }
            )
            .Key("folder", Text(MiscFormats.Folder), "Folder with an unpacked chart.", (chart, path) =>
                chart with
                {
                    Kind = ChartSourceKind.Folder,
                    Location = path,
                }
            )
            .Key("archive", Text(MiscFormats.Archive), "A chart as .tgz file.", (chart, path) =>
                chart with
                {
                    Kind = ChartSourceKind.Archive,
                    Location = path,
                }
            )
            .Key(
                "digest",
                Text(MiscFormats.Digest),
                "SHA-256 of the chart's .tgz, from 'sha256sum' or the repository's index.yaml. Other charts are rejected.",
                (chart, digest) => chart with { Digest = digest }
            )
            .Key(
                "standIn",
                new SimpleType<bool>(new BooleanShape(OnlyTrue: true), _ => true, value => JsonValue.Create(value)),
                "The small replacement chart included in Slipway; only for rehearsals.",
                (chart, _) => chart with { Kind = ChartSourceKind.StandIn }
            );
}
