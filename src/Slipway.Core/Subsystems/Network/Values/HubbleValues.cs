using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>Generates the helm values for Hubble: flows, metrics and the flow log.</summary>
internal static class HubbleValues
{
    /// <summary>The flow log's filter, which keeps only flows with the verdict DROPPED, ERROR or AUDIT.</summary>
    public const string RefusedFlows = """{"verdict":["DROPPED","ERROR","AUDIT"]}""";

    private const string Disk = "/var/log/cilium-hubble";

    /// <summary>
    /// Returns Hubble's values. The relay is disabled if the user disables Hubble, and the UI if the user disables the relay, because the
    /// chart rejects those combinations.
    /// </summary>
    public static IEnumerable<ChartValue> For(ClusterSpec spec, ValueReader user)
    {
        const string rollOut = "restarts pods when values change; otherwise they keep the old ones";
        var relay = user.Flag("hubble/enabled", true);
        return
        [
            new("hubble/enabled", true, "shows connections and dropped packets"),
            new("hubble/relay/enabled", relay, "shows the flows of all nodes in one place; needs hubble.enabled"),
            .. HubbleDomain.For(spec),
            new("hubble/relay/rollOutPods", true, rollOut),
            new("hubble/relay/prometheus/enabled", true, "metrics of the relay"),
            new("hubble/relay/prometheus/port", HubblePolicy.RelayMetricsPort, "policies let pods of the cluster reach this port"),
            new("hubble/ui/enabled", user.Flag("hubble/relay/enabled", relay), "flows in a browser; needs hubble.relay.enabled"),
            new("hubble/ui/rollOutPods", true, rollOut),
            new("hubble/tls/enabled", true, "flows cross the network encrypted"),
            new("hubble/tls/auto/enabled", true, "the chart creates the certificates"),
            new(
                "hubble/tls/auto/method",
                "helm",
                spec.Cilium.Owner == CiliumOwner.ArgoCd
                    ? "Argo CD makes new certificates at each rendering: give its Application ignoreDifferences for /data of the Secrets "
                        + "cilium-ca, hubble-server-certs and hubble-relay-client-certs, with the sync option "
                        + "RespectIgnoreDifferences=true"
                    : "'cronJob' would create the first certificates in a job, and helm would wait for it while no pod has a network yet"
            ),
            .. Metrics(spec, user),
            new("hubble/metrics/port", 9965, "policies let pods of the cluster reach this port"),
            .. Export(spec, user),
        ];
    }

    /// <summary>Returns the static metrics list, unless the user enables dynamic metrics. The agent rejects having both.</summary>
    private static IEnumerable<ChartValue> Metrics(ClusterSpec spec, ValueReader user)
    {
        const string dynamic = "hubble/metrics/dynamic/enabled";
        if (!user.Flag(dynamic) || !KnownCharts.Nearest(spec.Cilium.Version).Reads(dynamic))
        {
            yield return new(
                "hubble/metrics/enabled",
                GeneratedValues.List("dns", "drop", "tcp", "flow", "port-distribution", "icmp", "policy"),
                "'policy' counts the packets that audit mode would drop"
            );
        }
    }

    /// <summary>
    /// Returns the helm value path for a limit of the flow log file. Chart 1.18 moved these limits to each exporter, but the old path still
    /// takes precedence. Slipway keeps the old path until the user sets the new one, because changing it restarts all agents. Charts after
    /// 1.20 may drop the old path, so they always get the new one.
    /// </summary>
    private static string PlaceLimit(string key, ClusterSpec spec, ValueReader user)
    {
        var moved = $"hubble/export/static/{key}";
        var exporters = user.Node("hubble/export/dynamic/config/content") as JsonArray ?? [];
        var isWritten = user.Node(moved) is not null || exporters.Any(exporter => (exporter as JsonObject)?[key] is not null);
        return spec.Cilium.Version.IsAtLeast(1, 21) || (isWritten && KnownCharts.Nearest(spec.Cilium.Version).Reads(moved))
            ? moved
            : $"hubble/export/{key}";
    }

    private static IEnumerable<ChartValue> Export(ClusterSpec spec, ValueReader user)
    {
        var disk = spec.Cilium.FlowLog == FlowLogPlace.Disk;
        if (disk)
        {
            yield return new(
                "extraHostPathMounts",
                new JsonArray(
                    new JsonObject
                    {
                        ["name"] = "hubble-flow-log",
                        ["mountPath"] = Disk,
                        ["hostPath"] = Disk,
                        ["hostPathType"] = "DirectoryOrCreate",
                        ["readOnly"] = false,
                    }
                ),
                "directory of the flow log on the node's disk"
            );
        }

        yield return new(PlaceLimit("fileMaxSizeMb", spec, user), 10, "with 3 old files, the flow log takes 40 MB of a node at most");
        yield return new(PlaceLimit("fileMaxBackups", spec, user), 3, "old files to keep");
        yield return new("hubble/export/static/enabled", true, "keeps refused connections in a file, even when no one is watching");
        yield return new(
            "hubble/export/static/filePath",
            disk ? $"{Disk}/events.log" : "/var/run/cilium/hubble/events.log",
            disk
                ? "cilium.flowLog is disk: the log survives a reboot"
                : "in memory on Talos, so no disk is used; cilium.flowLog: disk keeps it"
        );
        yield return new(
            "hubble/export/static/allowList",
            GeneratedValues.List(RefusedFlows),
            "AUDIT is what a policy would have dropped: read these before you end audit mode"
        );
        yield return new("hubble/export/static/denyList", new JsonArray(), "nothing is left out");
        yield return new("hubble/export/static/fieldMask", new JsonArray(), "flows with all their fields");
        yield return new("hubble/export/dynamic/enabled", false, "one log is enough");
    }
}
