using System.Text.RegularExpressions;

namespace Slipway.Core.Troubles;

/// <summary>
/// The known failures in the log of Cilium's agent. The first matching pattern wins, so more specific patterns come first.
/// </summary>
internal static class KnownLogErrors
{
    private const string NoAcceleration = "set cilium.acceleration: disabled, then run 'slipway up'; services work without it";

    public static IReadOnlyList<KnownLogError> All { get; } =
    [
        new(
            "xdp.helper",
            LogPattern("XDP.*(cannot use helper|unknown func|invalid func)"),
            "the kernel does not offer a function that Cilium's XDP program calls",
            NoAcceleration
        ),
        new(
            "xdp.slot",
            LogPattern("XDP.*(device or resource busy|file exists|replace active)"),
            "another XDP program holds the NIC: Slipway's filter, or a validator that uses XDP",
            NoAcceleration
        ),
        new(
            "xdp.mtu",
            LogPattern("XDP.*(result out of range|MTU [0-9]+ larger than|without XDP frag support)"),
            "the NIC's driver does not support XDP programs at this MTU",
            $"{NoAcceleration}. Or lower network.mtu to 1500"
        ),
        new(
            "xdp.driver",
            LogPattern("XDP.*(operation not supported|not supported by driver)"),
            "the NIC's driver has no native XDP; VLANs and most bonds have none either",
            NoAcceleration
        ),
        new(
            "xdp.link",
            LogPattern("XDP.*(no such device|network is down|link not found)"),
            "the interface is missing or down",
            "check cable and name: slipway doctor --brief. Cilium's value 'devices' must name an interface that exists"
        ),
        new(
            "xdp.attach",
            LogPattern("(Failed to (compile|attach)|attaching) XDP program"),
            "Cilium's XDP program could not be attached",
            NoAcceleration
        ),
        new(
            "program.memory",
            LogPattern("MEMLOCK may be too low|(map|program).*cannot allocate memory"),
            "the kernel gives no memory for BPF maps",
            "free memory on the node, or lower cilium.values.bpf.mapDynamicSizeRatio"
        ),
        new(
            "program.helper",
            LogPattern("cannot use helper|unknown func|invalid func"),
            "the kernel does not offer a function that Cilium's program calls",
            "upgrade Talos to a release with a newer kernel, or use an older Cilium"
        ),
        new(
            "program.filesystem",
            LogPattern("BPF filesystem.*not|/sys/fs/bpf.*(no such file|not mounted|read-only)"),
            "/sys/fs/bpf is not mounted on the node",
            "reboot the node: Talos mounts it at boot. Then run 'slipway doctor --brief'"
        ),
        new(
            "program.refused",
            LogPattern("load program: |program is too large|verifier error|failed to load (objects|eBPF collection)"),
            "the kernel refuses one of Cilium's programs",
            "use a Cilium release that was tested with this kernel; 'slipway doctor -v' shows the kernel"
        ),
        new(
            "bandwidth.sysctl",
            LogPattern("sysctl needed by BPF bandwidth manager|bandwidth manager.*(sysctl|could not read|needs kernel|disabling)"),
            "the bandwidth manager may not change the node's TCP settings, or the kernel lacks them",
            "set cilium.values.bandwidthManager.enabled: false, then run 'slipway up'"
        ),
        new(
            "api.unreachable",
            LogPattern(
                "Establishing connection to apiserver|Unable to contact k8s api-server|Unable to connect to Kubernetes apiserver"
                    + "|/api(s/|/v1).*(i/o timeout|connection refused|no route to host|context deadline exceeded)"
            ),
            "the agent cannot reach the Kubernetes API. On Talos it asks KubePrism at localhost:7445",
            "check that KubePrism is on and the control planes respond: slipway doctor --brief",
            LogPattern("Connected to apiserver|Successfully initialized Kubernetes|Daemon initialization completed")
        ),
        new(
            "route.gateway",
            LogPattern("must be directly reachable"),
            "nodes sit behind a router, and Cilium can only route directly between neighbors",
            "set 'network.tunnel: vxlan' in cluster.yaml, then run 'slipway up --allow-pod-network-outage'. "
                + "If your router knows the pod ranges (BGP), set "
                + "cilium.values.directRoutingSkipUnreachable: true instead"
        ),
        new(
            "route.device",
            LogPattern("(determine|find).*(direct routing|nodeport|external).*device|no devices? (matched|found)"),
            "Cilium does not find the NIC that connects the nodes",
            "name the NIC under 'interface' of the node in cluster.yaml, then run 'slipway up'"
        ),
        new(
            "address.none",
            LogPattern("range is full|no more IPs available"),
            "the node has no address left for another pod",
            "delete pods that ended. The size of a node's range cannot change later"
        ),
        new(
            "policy.port",
            LogPattern("NetworkPolicy.*unable to parse port"),
            "a policy has a range of ports as one text: Kubernetes accepts it, and Cilium enforces nothing of the policy",
            "write port: \"8000\" and endPort: 8002",
            Imported
        ),
        new(
            "policy.invalid",
            LogPattern("Unable to add Cilium(Clusterwide)?NetworkPolicy|Invalid Cilium(Clusterwide)?NetworkPolicy"),
            "Cilium refuses a policy that Kubernetes accepted: nothing of it is enforced",
            "correct the policy as the message says, and apply it again",
            Imported
        ),
        new(
            "events.lost",
            LogPattern("events queue is full"),
            "the agent cannot read all events of its programs, and uses CPUs that validators need",
            "on Cilium 1.16 set cilium.values.bpf.events.trace.enabled: false; from 1.17 on limit cilium.values.bpf.events.default"
        ),
        new(
            "agent.died",
            LogPattern("level=\"?fatal"),
            "the agent ended with an error that Slipway does not know",
            "search for the message in the issues of cilium/cilium; 'slipway support' collects what a report needs"
        ),
    ];

    /// <summary>Matches failures after which the agent keeps running.</summary>
    public static Regex Survived { get; } = LogPattern("best-effort|disabling the feature|events queue is full");

    private static Regex Imported => LogPattern("Imported CiliumNetworkPolicy");

    /// <summary>Creates a non-backtracking regex, which takes linear time on any log content.</summary>
    private static Regex LogPattern(string pattern) =>
        new(pattern, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.NonBacktracking);
}

/// <summary>A known failure in the log of Cilium's agent, with its cause and fix.</summary>
/// <param name="Id">The failure's ID, such as <c>xdp.slot</c>. IDs are stable, because scripts use them.</param>
/// <param name="Pattern">Matches the failure's log line in all supported Cilium releases.</param>
/// <param name="Solved">
/// Matches a later line that shows that the failure is resolved; null if only restarting the agent resolves it.
/// </param>
internal sealed record KnownLogError(string Id, Regex Pattern, string Cause, string Fix, Regex? Solved = null);
