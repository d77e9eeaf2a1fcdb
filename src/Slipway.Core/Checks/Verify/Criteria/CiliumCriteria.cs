using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Criteria that Cilium is healthy and has replaced kube-proxy and iptables.</summary>
internal static class CiliumCriteria
{
    private static readonly string[] s_replacedWorkloads = [OtherNetworking.KubeProxy, CniReplacement.Flannel];

    public static IReadOnlyList<Criterion> All { get; } =
    [
        new("cilium.installed", "Cilium is installed by Helm, and all its components are ready", JudgeInstalled)
        {
            AfterRun = answers => answers.MayLackPods ? FailureImpact.Warns : FailureImpact.Binds,
        },
        new("cilium.healthy", "All Cilium agents are healthy", answers =>
            answers.PerNode(node => node.Status, status => JudgeHealth(status, answers.Desired.CiliumValues))
        ),
        new("cilium.settings", "All Cilium agents run with the release's settings", JudgeSettings)
        {
            ReadsSettings = true,
            // Only warn: the spec's Cilium values may turn off automatic agent restarts.
            AfterRun = _ => FailureImpact.Warns,
        },
        new("cilium.connected", "All nodes reach each other", answers =>
            answers.PerNode(node => node.Health, probes => JudgeProbes(probes, answers.Desired.ActiveNodes.Count))
        )
        {
            // A run checks this in NodesConnected instead, which waits for fresh probe results.
            AfterRun = _ => FailureImpact.JudgedApart,
        },
        new("cilium.programs", "eBPF programs forward packets on all nodes", answers =>
            answers.PerNode(node => node.AgentMetrics, JudgeForwarding)
        )
        {
            // Only warn: cilium.values may disable this metric.
            AfterRun = _ => FailureImpact.Warns,
        },
        new("cilium.kube-proxy", "Cilium serves all Services; kube-proxy is gone", UnlessKubeProxyStays(JudgeReplacement)),
        new("cilium.iptables", "No iptables rule of kube-proxy or for NAT is left", UnlessKubeProxyStays(JudgeIptables))
        {
            // kube-proxy's rules remain until the next reboot, and a VPN adds its own NAT rules.
            AfterRun = _ => FailureImpact.Warns,
        },
        new("cilium.masquerading", "Source NAT for pods is as the spec wants it", JudgeMasquerading) { ReadsSettings = true },
        new("cilium.routing", "Packets between nodes take native routes, or the tunnel that the spec names", answers =>
            JudgeRouting(answers).Concat(JudgeHostRouting(answers))
        )
        {
            ReadsSettings = true,
        },
    ];

    /// <summary>Skips a criterion in a cluster that was imported with kube-proxy, where the criterion's fix would break Services.</summary>
    public static Func<ClusterAnswers, IEnumerable<Proof>> UnlessKubeProxyStays(Func<ClusterAnswers, IEnumerable<Proof>> judge) =>
        answers =>
            OtherNetworking.KeepsKubeProxy(answers.Desired)
                ? [Proof.From(null, Verdict.NotApplicable("kube-proxy serves the Services: kubeProxyReplacement is off in cilium.values"))]
                : judge(answers);

    private static IEnumerable<Proof> JudgeIptables(ClusterAnswers answers)
    {
        var values = answers.Desired.CiliumValues;
        var masquerades = ChartDefaults.IsOn(values, "enableIPv4Masquerade") && !ChartDefaults.IsOn(values, "bpf/masquerade");
        var withFlannel = answers.Nodes.Where(node => CniReplacement.HasFlannelLink(node.Links));
        return
        [
            .. answers.PerNode(node => node.Iptables, rules => IptablesJudge.Judge(rules, masquerades)),
            .. Proof.Group(
                from node in answers.Nodes
                where node.NatTables is not null
                select (node.Node, (string?)node.NatTables!.Command, JudgeNftables(node.NatTables, masquerades))
            ),
            .. Proof.Group(withFlannel.Select(node => (node.Node, (string?)"talosctl get links", IptablesJudge.FlannelLink))),
        ];
    }

    private static IEnumerable<Proof> JudgeInstalled(ClusterAnswers answers)
    {
        yield return Proof.From(answers.Release, CheckRelease);
        yield return Proof.From(answers.Workloads, workloads => CheckWorkloads(workloads, new ValueReader(answers.Desired.CiliumValues)));
    }

    private static Verdict CheckRelease(ReleaseObservation release) =>
        release.Owner is { } owner
            ? Verdict.Pass($"{release.Chart}, managed by {owner.Name}")
            : Verdict.PassIf(release.Status == "deployed", $"{release.Chart}, {release.Status}", "run 'slipway up'");

    private static Verdict CheckWorkloads(IReadOnlyList<Component> workloads, ValueReader values)
    {
        List<string> required = ["cilium", "cilium-operator"];
        if (values.Flag("hubble/relay/enabled"))
        {
            required.Add("hubble-relay");
        }

        if (values.Flag("hubble/ui/enabled"))
        {
            required.Add("hubble-ui");
        }

        var present = workloads.Where(workload => required.Contains(workload.Name) || workload.Name == "cilium-envoy").ToList();
        var missing = required.Except(present.Select(workload => workload.Name)).ToList();
        return Verdict.PassIf(
            missing.Count == 0 && present.TrueForAll(IsReady),
            string.Join(", ", present.Select(Describe).Concat(missing.Select(name => $"{name} missing"))),
            missing.Count > 0 ? "run 'slipway up'" : "'kubectl -n kube-system describe pods' shows which pods are not ready, and why"
        );
    }

    private static IEnumerable<Proof> JudgeSettings(ClusterAnswers answers)
    {
        if (answers.Desired.CiliumValues["daemon"] is JsonObject daemon && daemon["configSources"] is not null)
        {
            return [Proof.From(null, Verdict.NotApplicable("daemon.configSources in cilium.values gives the agents other sources"))];
        }

        if (answers.Settings.Value is not { } wanted)
        {
            return [Proof.From(answers.Settings, _ => Verdict.Unknown(answers.Settings.Problem))];
        }

        return answers.PerNode(
            node => node.Settings,
            settings =>
                wanted.FindDifferences(settings) is { Count: > 0 } old
                    ? Verdict.Fail(
                        $"the agent started with other values of {ShortList.Names(old, 5)}",
                        $"run '{CiliumPlanner.RestartAgents}'"
                    )
                    : Verdict.Pass("the agent started with the present cilium-config")
        );
    }

    private static bool IsReady(Component workload) => workload is { IsCurrent: true, Ready: > 0 } && workload.Ready >= workload.Desired;

    private static string Describe(Component workload) =>
        string.Create(CultureInfo.InvariantCulture, $"{workload.Name} {workload.Ready}/{workload.Desired}");

    private static Verdict JudgeHealth(CiliumAgentStatus status, JsonObject values)
    {
        var problems = AgentHealthJudge.FindProblems(status, values);
        return Verdict.PassIf(
            problems.Count == 0,
            problems.Count == 0
                ? $"{string.Join(", ", status.Components.Where(part => part.State == "Ok").Select(part => part.Name))}: Ok"
                : string.Join("; ", problems),
            "'kubectl -n kube-system logs ds/cilium -c cilium-agent' shows more"
        );
    }

    private static Verdict JudgeProbes(IReadOnlyList<HealthProbe> probes, int nodes)
    {
        if (probes.Count == 0)
        {
            return Verdict.Unknown("no node was probed yet", fix: "try again in a minute");
        }

        var failed = probes.Where(probe => probe.Problem is not null).ToList();
        if (failed.Count > 0)
        {
            return Verdict.Fail(
                string.Join("; ", failed.Take(3).Select(probe => $"{probe.Node}: {probe.Problem}")),
                "check port 4240/TCP between the nodes, and the routes to the other node's pods"
            );
        }

        if (probes.Count < nodes)
        {
            return Verdict.Unknown($"the agent knows {probes.Count} of {nodes} nodes", fix: "try again in a minute");
        }

        return Verdict.Pass(string.Create(CultureInfo.InvariantCulture, $"{probes.Count} of {probes.Count} nodes respond"));
    }

    private static Verdict JudgeForwarding(IReadOnlyList<MetricSample> metrics)
    {
        var packets = metrics.Where(sample => sample.Name == AgentQuestions.Forwarded).Sum(sample => sample.Value);
        return packets > 0
            ? Verdict.Counted(packets, "packets forwarded")
            : Verdict.Fail("no packet was forwarded", "'cilium-dbg status' in the agent shows why its programs are not attached");
    }

    /// <summary>
    /// Checks a node's nftables NAT tables. If the node could not run the probe pod, the check is skipped, which does not change the exit
    /// code.
    /// </summary>
    private static Verdict JudgeNftables(Answer<IReadOnlyList<string>> answer, bool masquerades) =>
        answer.Value is { } tables
            ? IptablesJudge.JudgeNftables(tables, masquerades)
            : Verdict.Skipped($"nftables could not be read: {answer.Problem}");

    private static IEnumerable<Proof> JudgeReplacement(ClusterAnswers answers)
    {
        yield return Proof.From(answers.Workloads, workloads =>
        {
            var left = workloads.Where(workload => s_replacedWorkloads.Contains(workload.Name)).Select(workload => workload.Name).ToList();
            var hasCilium = workloads.Any(workload => workload.Name == "cilium");
            return Verdict.PassIf(
                left.Count == 0,
                left.Count == 0 ? "no kube-proxy" : $"{string.Join(", ", left)} still there",
                hasCilium
                    ? "delete it with kubectl; Talos does not bring it back"
                    : "they are needed until Cilium is installed; see docs/reference/cilium.md#replacing-another-cni"
            );
        });
        foreach (var proof in answers.PerNode(node => node.Status, Judge))
        {
            yield return Proof.MarkConfigured(proof);
        }

        static Verdict Judge(CiliumAgentStatus status) =>
            Verdict.PassIf(
                status is { KubeProxyReplacement: "True" or "Strict", Devices.Count: > 0 },
                $"kube-proxy-replacement: {status.KubeProxyReplacement ?? "not reported"}, "
                    + (status.Devices.Count > 0 ? $"on {string.Join(", ", status.Devices)}" : "on no device"),
                "set kubeProxyReplacement to true in cilium.values, and check cilium.devices"
            );
    }

    private static IEnumerable<Proof> JudgeRouting(ClusterAnswers answers)
    {
        var wanted = PodRouting.For(answers.Desired.Spec, answers.Desired.CiliumValues).IsTunnel ? "Tunnel" : "Native";
        return answers.PerNode(
            node => node.Status,
            status =>
                Verdict.PassIf(
                    status.Routing == wanted,
                    $"routing: {status.Routing ?? "not reported"}{(status.Routing == wanted ? "" : $", wanted: {wanted}")}",
                    "compare network.tunnel with 'slipway plan'; agents use new values after a restart"
                )
        );
    }

    /// <summary>Checks the host routing mode. <see cref="JudgeRouting"/> already reports agents without a status.</summary>
    private static IEnumerable<Proof> JudgeHostRouting(ClusterAnswers answers)
    {
        var wanted = HostRouting.Expect(new ValueReader(answers.Desired.CiliumValues));
        return Proof.PerNode(
            answers.Nodes.Where(node => node.Status.Value?.HostRouting is not null),
            node => node.Status,
            status =>
                wanted is null || status.HostRouting == wanted
                    ? Verdict.Pass($"host routing: {status.HostRouting}")
                    : Verdict.Fail(
                        $"host routing: {status.HostRouting}, wanted: {wanted}",
                        "run 'slipway up'; if it stays, the agent's log says why it fell back to legacy host routing"
                    )
        );
    }

    private static IEnumerable<Proof> JudgeMasquerading(ClusterAnswers answers)
    {
        var values = new ValueReader(answers.Desired.CiliumValues);
        var wanted =
            !values.Flag("enableIPv4Masquerade", true) && !values.Flag("enableIPv6Masquerade", true) ? null
            : values.Flag("bpf/masquerade") ? "BPF"
            : "IPTables";
        return answers.PerNode(node => node.Status, status => CompareMasquerading(status.Masquerading, wanted));
    }

    private static Verdict CompareMasquerading(string? actual, string? wanted)
    {
        var found = $"masquerading: {actual ?? "off"}";
        if (string.Equals(actual, wanted, StringComparison.OrdinalIgnoreCase))
        {
            return Verdict.Pass(found);
        }

        return Verdict.Fail($"{found}, wanted: {wanted ?? "off"}", "run 'slipway up'; agents use new values after a restart");
    }
}

/// <summary>
/// Checks that no iptables rules remain for kube-proxy's Services or for NAT. Other rules are expected: Cilium marks its DNS proxy's
/// packets, and kubelet blocks spoofed loopback addresses.
/// </summary>
internal static class IptablesJudge
{
    private static readonly string[] s_nat = ["MASQUERADE", "SNAT", "DNAT", "NETMAP", "REDIRECT"];

    /// <summary>Since Kubernetes 1.28 kubelet creates only these chains (IPTablesOwnershipCleanup).</summary>
    private static readonly string[] s_kubelet = ["KUBE-FIREWALL", "KUBE-KUBELET-CANARY"];

    private const string RebootForOtherCni = "another CNI or program added these rules; after it is removed, reboot the node";

    /// <summary>The verdict on a node that has flannel's link, and therefore also its rules.</summary>
    public static Verdict FlannelLink { get; } =
        Verdict.Fail("flannel has run since the node booted", "flannel leaves its rules behind: once it is removed, reboot the node");

    /// <param name="tables">The nftables tables that have a NAT chain.</param>
    /// <inheritdoc cref="Judge"/>
    public static Verdict JudgeNftables(IReadOnlyList<string> tables, bool masquerades)
    {
        // iptables stores its own NAT rules in the table nat.
        var others = tables.Where(table => table != "nat").ToList();
        var forbidden = masquerades ? others.FindAll(table => table == OtherNetworking.KubeProxy || IsFlannel(table)) : others;
        if (forbidden.Count > 0)
        {
            return Verdict.Fail($"nftables has NAT chains in {string.Join(", ", forbidden)}", RebootForOtherCni);
        }

        return masquerades ? Verdict.NotApplicable("nftables has no rules for Services") : Verdict.Pass("nftables has no other NAT chains");
    }

    /// <param name="masquerades">True if the spec selects iptables masquerading.</param>
    public static Verdict Judge(IReadOnlyList<IptablesRule> rules, bool masquerades = false)
    {
        var forbidden = rules.Where(rule => IsKubeProxy(rule) || (IsNat(rule) && (!masquerades || IsFlannel(rule.Chain)))).ToList();
        var shown = forbidden.Count > 0 ? forbidden : rules;
        return Summarize(rules.Count, forbidden, masquerades) with { Details = [.. shown.Select(Describe).Distinct().Take(50)] };
    }

    private static Verdict Summarize(int total, List<IptablesRule> forbidden, bool masquerades)
    {
        if (forbidden.Count > 0)
        {
            return Verdict.Fail($"{forbidden.Count} of {total} rules are kube-proxy's or for NAT", SuggestFix(forbidden));
        }

        if (total == 0)
        {
            return Verdict.Unknown(
                "no rule was listed, not even those of Cilium and kubelet",
                fix: "compare 'iptables-nft-save' and 'iptables-legacy-save' in the agent"
            );
        }

        return masquerades
            ? Verdict.NotApplicable($"{total} rules, none for Services; the spec selects iptables masquerading")
            : Verdict.Pass($"{total} rules, none for Services or NAT");
    }

    private static string SuggestFix(List<IptablesRule> forbidden)
    {
        if (forbidden.Exists(IsKubeProxy))
        {
            return "kube-proxy leaves its rules behind: reboot the node";
        }

        return forbidden.Exists(rule => rule.Chain.StartsWith("CILIUM", StringComparison.Ordinal))
            ? "set cilium.masquerade to ebpf or none, then run 'slipway up'"
            : RebootForOtherCni;
    }

    private static bool IsFlannel(string chainOrTable) => chainOrTable.StartsWith("flannel", StringComparison.OrdinalIgnoreCase);

    private static bool IsKubeProxy(IptablesRule rule) =>
        (rule.Chain.StartsWith("KUBE-", StringComparison.Ordinal) && !s_kubelet.Contains(rule.Chain))
        || (rule.Target?.StartsWith("KUBE-", StringComparison.Ordinal) == true && !s_kubelet.Contains(rule.Target));

    private static bool IsNat(IptablesRule rule) => s_nat.Contains(rule.Target);

    private static string Describe(IptablesRule rule)
    {
        var action = rule.Target is null ? "counts packets" : $"{rule.Target}, without a reason";
        return $"{rule.Table} {rule.Chain}: {rule.Comment ?? action}";
    }
}
