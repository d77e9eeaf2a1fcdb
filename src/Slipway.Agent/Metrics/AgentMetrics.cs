using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Metrics;

/// <summary>Renders a status as Prometheus metrics: the same values as status.json.</summary>
internal static class AgentMetrics
{
    public static string Render(AgentStatus status)
    {
        var text = new PrometheusText();
        text.Family("slipway_xdp_info", "gauge", "Version of the XDP filter's agent, in the version label. The value is always 1.")
            .Sample("slipway_xdp_info", 1, ("version", status.Version));
        text.Single(
            "slipway_xdp_start_time_seconds",
            "gauge",
            "Start time of the agent, in seconds since the Unix epoch.",
            status.StartedAt.ToUnixTimeMilliseconds() / 1000.0
        );
        text.Family("slipway_xdp_mode", "gauge", "Current mode of the filter: 1 for the active mode, and 0 for the other modes.");
        foreach (var mode in Enum.GetValues<FilterMode>())
        {
            text.Sample("slipway_xdp_mode", mode == status.Mode ? 1 : 0, ("mode", EnumNames.Format(mode)));
        }

        text.Single(
            "slipway_xdp_config_generation",
            "gauge",
            "Number of configurations that the agent has loaded since it started.",
            status.Config.Generation
        );
        text.Single(
            "slipway_xdp_config_findings",
            "gauge",
            "Number of errors in the agent's configuration file. If there are any, the agent keeps its last valid configuration.",
            status.Config.Findings.Count
        );
        text.Single("slipway_xdp_problems", "gauge", "Number of problems that the agent currently reports.", status.Problems.Count);
        if (status.HeartbeatAgeSeconds is { } age)
        {
            text.Single(
                "slipway_xdp_heartbeat_age_seconds",
                "gauge",
                "Seconds since the agent last sent a heartbeat to the XDP program.",
                age
            );
        }

        Guard(text, status);
        Counters(text, status);
        Interfaces(text, status);
        Stake(text, status.Stake);
        Tables(text, status.Tables);
        Audit(text, status.Audit);
        return text.ToString();
    }

    private static void Guard(PrometheusText text, AgentStatus status)
    {
        if (status.Observation?.Lost is { } lost)
        {
            const string Name = "slipway_xdp_node_lost_packets_total";
            text.Family(
                    Name,
                    "counter",
                    "Total number of incoming packets that the node lost for lack of buffer space or CPU time, by place: udp "
                        + "(sockets), softnet (CPU queues) or nic. The guard uses packet loss to detect floods."
                )
                .Sample(Name, lost.UdpReceiveErrors, ("place", "udp"))
                .Sample(Name, lost.SoftnetDrops, ("place", "softnet"))
                .Sample(Name, lost.NicMissed, ("place", "nic"));
        }

        text.Single(
            "slipway_xdp_pool_ratio",
            "gauge",
            "Lowest ratio of current to configured rate limit among the pools of staked and known senders that were resized during a "
                + "flood, or 1 if there are none.",
            (status.PoolPercent ?? 100) / 100.0
        );
        if (status.Guard is { } guard)
        {
            text.Single(
                "slipway_xdp_guard_armed",
                "gauge",
                "Whether the guard is armed and drops packets (1) or only observes (0).",
                guard.Armed ? 1 : 0
            );
            text.Single(
                "slipway_xdp_guard_spares_peers",
                "gauge",
                "Whether the guard is armed against unknown senders only (1) or not (0).",
                guard.SparesPeers ? 1 : 0
            );
            text.Single(
                "slipway_xdp_guard_ready",
                "gauge",
                "Whether the guard is able to arm (1) or not (0). Before extension 0.7.0, it cannot arm without a usable stake table.",
                1
            );
            text.Single("slipway_xdp_guard_arms_total", "counter", "Total number of times that the guard has armed.", guard.Arms);
            text.Single(
                "slipway_xdp_guard_stand_downs_total",
                "counter",
                "Total number of times that the guard has disarmed.",
                guard.StandDowns
            );
        }
    }

    private static void Counters(PrometheusText text, AgentStatus status)
    {
        text.Family(
            "slipway_xdp_packets_total",
            "counter",
            "Total number of packets that the filter processed, by port role, sender class (group), verdict and reason."
        );
        foreach (var cell in status.Counters)
        {
            text.Sample("slipway_xdp_packets_total", cell.Packets, Labels(cell));
        }

        text.Family(
            "slipway_xdp_bytes_total",
            "counter",
            "Total number of bytes that the filter processed, including headers, by port role, sender class (group), verdict and reason."
        );
        foreach (var cell in status.Counters)
        {
            text.Sample("slipway_xdp_bytes_total", cell.Bytes, Labels(cell));
        }
    }

    private static (string, string)[] Labels(CounterStatus cell) =>
        [
            ("role", EnumNames.Format(cell.Role)),
            ("group", EnumNames.Format(cell.Group)),
            ("verdict", EnumNames.Format(cell.Verdict)),
            ("reason", EnumNames.Format(cell.Reason)),
        ];

    private static void Interfaces(PrometheusText text, AgentStatus status)
    {
        text.Family(
            "slipway_xdp_interface_info",
            "gauge",
            "Whether the filter is attached to the interface (1) or not (0). The labels show the requested attach mode (slot), the "
                + "actual attach mode (attach), the owner of the XDP hook, and the driver."
        );
        foreach (var nic in status.Interfaces)
        {
            text.Sample(
                "slipway_xdp_interface_info",
                nic.Attach == "none" ? 0 : 1,
                ("interface", nic.Name),
                ("slot", nic.Slot),
                ("attach", nic.Attach),
                ("owner", nic.Owner),
                ("driver", nic.Driver)
            );
        }

        Each("slipway_xdp_interface_up", "gauge", "Whether the interface is up (1) or down (0).", nic => nic.Up ? 1 : 0);
        Each(
            "slipway_xdp_interface_receive_bytes_total",
            "counter",
            "Total number of bytes received on the interface, as reported by the driver.",
            nic => nic.RxBytes
        );
        Each(
            "slipway_xdp_interface_transmit_bytes_total",
            "counter",
            "Total number of bytes transmitted on the interface, as reported by the driver.",
            nic => nic.TxBytes
        );
        Each(
            "slipway_xdp_interface_receive_packets_total",
            "counter",
            "Total number of packets received on the interface, as reported by the driver.",
            nic => nic.RxPackets
        );
        Each(
            "slipway_xdp_interface_transmit_packets_total",
            "counter",
            "Total number of packets transmitted on the interface, as reported by the driver.",
            nic => nic.TxPackets
        );
        Each(
            "slipway_xdp_interface_receive_errors_total",
            "counter",
            "Total number of receive errors, dropped incoming packets, and packets missed because the receive ring was full.",
            nic => nic.RxErrors
        );
        Each(
            "slipway_xdp_interface_transmit_errors_total",
            "counter",
            "Total number of transmit errors and dropped outgoing packets.",
            nic => nic.TxErrors
        );
        Each(
            "slipway_xdp_interface_receive_bytes_per_second",
            "gauge",
            "Receive rate in bytes per second, averaged between the agent's last two status updates.",
            nic => nic.RxBitsPerSecond / 8
        );
        Each(
            "slipway_xdp_interface_transmit_bytes_per_second",
            "gauge",
            "Transmit rate in bytes per second, averaged between the agent's last two status updates.",
            nic => nic.TxBitsPerSecond / 8
        );

        void Each(string name, string type, string help, Func<InterfaceStatus, double> value)
        {
            text.Family(name, type, help);
            foreach (var nic in status.Interfaces)
            {
                text.Sample(name, value(nic), ("interface", nic.Name));
            }
        }
    }

    private static void Stake(PrometheusText text, StakeStatus? stake)
    {
        if (stake is null)
        {
            return;
        }

        if (stake.AgeSeconds is { } age)
        {
            text.Single("slipway_xdp_stake_age_seconds", "gauge", "Age of the current stake table, in seconds.", age);
        }

        text.Single(
            "slipway_xdp_stake_priority",
            "gauge",
            "Whether staked senders have priority (1) or not (0). It requires an up-to-date stake table that includes this node.",
            stake.Stale is null ? 1 : 0
        );
        text.Family("slipway_xdp_stake_addresses", "gauge", "Number of addresses in the stake table, by sender class (group).")
            .Sample("slipway_xdp_stake_addresses", stake.Staked, ("group", "staked"))
            .Sample("slipway_xdp_stake_addresses", stake.Known, ("group", "known"));
        text.Single(
            "slipway_xdp_stake_refreshes_total",
            "counter",
            "Total number of successful refreshes of the stake table.",
            stake.Refreshes
        );
        text.Single("slipway_xdp_stake_failures_total", "counter", "Total number of failed refreshes of the stake table.", stake.Failures);
    }

    private static void Tables(PrometheusText text, TableStatus? tables)
    {
        if (tables is null)
        {
            return;
        }

        text.Single(
            "slipway_xdp_peers",
            "gauge",
            "Number of addresses in the peer table, which the filter uses to classify senders.",
            tables.Peers
        );
        text.Single(
            "slipway_xdp_peers_overflow",
            "gauge",
            "Number of peer addresses that are stored in the overflow map because their hash bucket was full. Each needs an extra lookup.",
            tables.Overflow
        );
        text.Single(
            "slipway_xdp_peers_capacity",
            "gauge",
            "Number of address slots in the peer table at its maximum size. Hash collisions make the usable capacity lower.",
            tables.Capacity
        );
        text.Single(
            "slipway_xdp_prefixes",
            "gauge",
            "Number of CIDR ranges that the filter uses to classify senders, in addition to the single addresses in the peer table.",
            tables.Prefixes
        );
        text.Single("slipway_xdp_peers_generation", "gauge", "Number of times that the peer table has been replaced.", tables.Generation);
        if (tables.BucketPressure is { } pressure)
        {
            text.Single(
                "slipway_xdp_bucket_pressure_ratio",
                "gauge",
                "Fraction of the per-sender token buckets for unknown senders that were used in the last second. At values near 1, "
                    + "only the shared rate limit for unknown senders is effective.",
                pressure
            );
        }
    }

    private static void Audit(PrometheusText text, AuditStatus? audit)
    {
        if (audit is not null)
        {
            text.Single(
                "slipway_xdp_audit_lines_total",
                "counter",
                "Total number of sampled drops written to the audit log.",
                audit.Written
            );
            text.Single(
                "slipway_xdp_audit_suppressed_total",
                "counter",
                "Total number of sampled drops omitted from the audit log because the log's rate limit was exceeded.",
                audit.Suppressed
            );
        }
    }
}
