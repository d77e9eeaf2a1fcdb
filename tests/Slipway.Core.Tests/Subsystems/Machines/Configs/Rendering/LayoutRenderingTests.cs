using System.Text.Json.Nodes;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Layouts;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;
using Slipway.Testing.Configs;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs.Rendering;

/// <summary>What a node's profile becomes in each dialect.</summary>
public sealed class LayoutRenderingTests
{
    private const string Classic = "v1alpha1";

    [Theory]
    [InlineData("1.10.9")]
    [InlineData("1.13.9")]
    [InlineData("1.14.0-rc.1")]
    public void Kubelet_keeps_the_profiles_CPUs_and_takes_one_NUMA_node(string talos)
    {
        var config = Render(talos);
        var (document, path) = talos.StartsWith("1.14", StringComparison.Ordinal)
            ? ("KubeletConfig", "config")
            : (Classic, "machine.kubelet.extraConfig");

        Assert.Equal("static", config[document, $"{path}.cpuManagerPolicy"]);
        Assert.Equal("0-3", config[document, $"{path}.reservedSystemCPUs"]);
        Assert.Equal("single-numa-node", config[document, $"{path}.topologyManagerPolicy"]);
        Assert.Equal("full-pcpus-only=true", config[document, $"{path}.cpuManagerPolicyOptions"]);
    }

    [Theory]
    [InlineData("1.10.9")]
    [InlineData("1.14.0-rc.1")]
    public void Masks_limits_and_the_NIC_are_in_the_dialect_of_the_version(string talos)
    {
        var config = Render(talos);
        var isNew = talos.StartsWith("1.14", StringComparison.Ordinal);

        Assert.Contains(
            "devices.virtual.workqueue.cpumask=3",
            config[isNew ? "SysfsConfig" : Classic, isNew ? "params" : "machine.sysfs"],
            StringComparison.Ordinal
        );
        Assert.Contains(
            "class.net.enp1s0.queues.tx-1.xps_cpus=",
            config[isNew ? "SysfsConfig" : Classic, isNew ? "params" : "machine.sysfs"],
            StringComparison.Ordinal
        );
        Assert.Equal(
            "1",
            config[isNew ? "SysctlConfig" : Classic, isNew ? "params.net~core~bpf_jit_harden" : "machine.sysctls.net~core~bpf_jit_harden"]
        );
        Assert.Contains(
            "RLIMIT_MEMLOCK",
            config[
                isNew ? "CRIBaseRuntimeSpecConfig" : Classic,
                isNew ? "overrides.process.rlimits" : "machine.baseRuntimeSpecOverrides.process.rlimits"
            ],
            StringComparison.Ordinal
        );
        Assert.Equal(
            ("rx=4096;tx=1024", "combined=2", "rx-gro-hw=false"),
            (
                config["EthernetConfig/enp1s0", "rings"],
                config["EthernetConfig/enp1s0", "channels"],
                config["EthernetConfig/enp1s0", "features"]
            )
        );
        Assert.Contains("name=validator.json", config[Classic, "machine.seccompProfiles"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("rx rx-checksumming", "rx-checksum")]
    [InlineData("tx tx-checksumming", "tx-checksum-fcoe-crc tx-checksum-ip-generic tx-checksum-ipv4 tx-checksum-ipv6 tx-checksum-sctp")]
    [InlineData("sg scatter-gather", "tx-scatter-gather tx-scatter-gather-fraglist")]
    [InlineData(
        "tso tcp-segmentation-offload",
        "tx-tcp-ecn-segmentation tx-tcp-mangleid-segmentation tx-tcp-segmentation tx-tcp6-segmentation"
    )]
    [InlineData("gso generic-segmentation-offload", "tx-generic-segmentation")]
    [InlineData("gro generic-receive-offload rx-gro", "rx-gro")]
    [InlineData("lro large-receive-offload", "rx-lro")]
    [InlineData("rxvlan rx-vlan-offload", "rx-vlan-hw-parse")]
    [InlineData("txvlan tx-vlan-offload", "tx-vlan-hw-insert")]
    [InlineData("ntuple ntuple-filters", "rx-ntuple-filter")]
    [InlineData("rxhash receive-hashing", "rx-hashing")]
    public void A_name_of_ethtool_becomes_the_kernels(string names, string features) =>
        Assert.All(names.Split(' '), name =>
            Assert.Equal(
                string.Join(';', features.Split(' ').Select(feature => $"{feature}=false")),
                RenderFeatures(new() { [name] = false })
            )
        );

    [Fact]
    public void An_offload_that_is_named_by_itself_wins_over_its_group() =>
        Assert.Equal(
            "tx-scatter-gather=true;tx-scatter-gather-fraglist=false",
            RenderFeatures(new() { ["tx-scatter-gather-fraglist"] = false, ["sg"] = true })
        );

    [Theory]
    [InlineData(null, "follow", true)]
    [InlineData(null, "own", false)]
    [InlineData("own", "follow", false)]
    [InlineData("follow", "follow", false)]
    public void A_slot_that_Agave_may_use_now_is_taken_only_when_the_profile_says_so(string? wanted, string live, bool isRefused)
    {
        var sample = Sample.Desired(1, 1);
        var (before, after) = (WithSlot(live), WithSlot(wanted));

        var refusals = ChangeRefusals.Find(after, Sample.Converged(before));

        Assert.Equal(isRefused, refusals.Any(refusal => refusal.Hint.Contains("xdpSlot: follow", StringComparison.Ordinal)));
        Assert.Contains($"\"slot\": \"{wanted ?? "own"}\"", after.Configs["w1"].Reveal(), StringComparison.Ordinal);

        DesiredState WithSlot(string? slot)
        {
            var profile = new ProfileSpec { Name = "agave-xdp", XdpSlot = slot };
            var request = Request("1.13.9", profile, spec => spec with { Xdp = new XdpSpec { Mode = FilterMode.Observe } });
            return sample with
            {
                Spec = sample.Spec with { Xdp = request.Spec.Xdp, Nodes = [sample.Spec.Nodes[0], request.Node with { Name = "w1" }] },
                Configs = new Dictionary<string, Sensitive>(sample.Configs) { ["w1"] = NodeRenderer.Render(request).Config! },
            };
        }
    }

    [Fact]
    public void Only_clients_that_load_BPF_programs_may()
    {
        Assert.DoesNotContain("bpf,", Render("1.13.9")[Classic, "machine.seccompProfiles"], StringComparison.Ordinal);
        Assert.Contains(
            "bpf,",
            Render("1.13.9", FullProfile.Firedancer with { Client = ValidatorClient.Agave })[Classic, "machine.seccompProfiles"],
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(
            "io_uring",
            Render("1.13.9", FullProfile.Firedancer with { Client = ValidatorClient.Agave }).Text,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("1.11.6", BootLoader.Grub, true)]
    [InlineData("1.11.6", BootLoader.Uki, false)]
    [InlineData("1.12.11", BootLoader.Grub, false)]
    [InlineData("1.14.0-rc.1", BootLoader.Grub, false)]
    public void Kernel_arguments_are_in_the_config_only_where_GRUB_looks_for_them(string talos, BootLoader bootLoader, bool isThere)
    {
        var config = Render(talos, FullProfile.Firedancer with { BootLoader = bootLoader });

        Assert.Equal(
            isThere
                ? "isolcpus=managed_irq,domain,4-31,irqaffinity=0-3,cpufreq.default_governor=performance,hugepagesz=1G,"
                    + "hugepages=28,iommu.passthrough=1"
                : null,
            config[Classic, "machine.install.extraKernelArgs"]
        );
        Assert.Contains("factory.talos.dev/metal-installer/", config.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_agent_gets_the_network_CPUs_the_friends_and_the_ports()
    {
        static ClusterSpec WithFilter(ClusterSpec spec) =>
            spec with
            {
                Xdp = new XdpSpec
                {
                    Mode = FilterMode.Enforce,
                    Stake = new StakeSpec { Rpc = new Uri("https://rpc.example.org/key") },
                },
                Network = spec.Network with { OperatorCidrs = ["192.0.2.0/24"] },
                Policies = spec.Policies with { DenyCidrs = ["203.0.113.0/24"] },
            };
        var request = Request("1.13.9", FullProfile.Firedancer, WithFilter);

        var written = new Rendered(NodeRenderer.Render(request))["ExtensionServiceConfig/slipway-xdp", "configFiles"]!;
        var json = JsonNode.Parse(AgentConfigJson.Render(request.Spec, request.Node))!;

        Assert.Contains("mountPath=/usr/local/etc/slipway/xdp.json", written, StringComparison.Ordinal);
        Assert.Contains(AgentConfigJson.Render(request.Spec, request.Node), written, StringComparison.Ordinal);
        // The agent knows nothing of the command that writes its file: here they meet.
        Assert.Empty(
            Slipway
                .Agent.Configuration.ConfigReader.Read(
                    System.Text.Encoding.UTF8.GetBytes(AgentConfigJson.Render(request.Spec, request.Node))
                )
                .Findings
        );
        Assert.Equal("""{"irq":"2-3"}""", json["affinity"]!.ToJsonString());
        Assert.Equal("""[{"name":"enp1s0","slot":"follow"}]""", json["interfaces"]!.ToJsonString());
        Assert.Equal("""["10.0.0.21/32"]""", json["clusterNodes"]!.ToJsonString());
        Assert.Equal(
            "8000-8002/udp guarded, 8003-8004/udp guarded, 8701-8702/udp guarded, 8900-8999/udp guarded, 9001/udp guarded, "
                + "9006-9007/udp guarded, 8899-8900/tcp rpc",
            string.Join(", ", json["ports"]!.AsArray().Select(port => $"{port!["ports"]} {port["role"]}"))
        );
        Assert.Equal(
            ("enforce", """["192.0.2.0/24"]""", """["203.0.113.0/24"]"""),
            ((string)json["mode"]!, json["operators"]!.ToJsonString(), json["banned"]!.ToJsonString())
        );
    }

    [Theory]
    [InlineData(8472, "8000-10000/udp")]
    [InlineData(9000, "8000-8999/udp 9001-10000/udp")]
    public void A_tunnels_port_that_the_filter_does_not_know_is_not_among_the_validators(int port, string guarded)
    {
        ClusterSpec WithTunnel(ClusterSpec spec) =>
            spec with
            {
                Xdp = new XdpSpec { Mode = FilterMode.Observe },
                Network = spec.Network with { Tunnel = TunnelProtocol.Vxlan },
                Policies = spec.Policies with { Gossip = new(8000, 10_000) },
                Cilium = spec.Cilium with { ValuesOverride = $"tunnelPort: {port}" },
            };

        var rendered = new Rendered(NodeRenderer.Render(Request("1.13.9", FullProfile.Firedancer, WithTunnel)));

        var written = rendered["ExtensionServiceConfig/slipway-xdp", "configFiles"]!;
        Assert.Equal(guarded, string.Join(' ', written.Split('"').Where(word => word.EndsWith("/udp", StringComparison.Ordinal))));
    }

    /// <summary>From the operator's file by way of the machine config to the agent's reader.</summary>
    [Fact]
    public void A_list_of_stake_travels_in_the_machine_config_and_the_agent_reads_it()
    {
        var findings = new List<Diagnostic>();
        var list = StakeList.Read(
            new PatchSource("stake.json", """{"192.0.2.2": 0, "192.0.2.1": 9000000000}"""),
            FilterMode.Observe,
            findings
        );
        var request = Request("1.13.9", FullProfile.Firedancer, spec => spec with { Xdp = new XdpSpec
                {
                    Mode = FilterMode.Enforce,
                    Stake = new StakeSpec { File = "stake.json" },
                } }) with { StakeList = list };

        var rendered = new Rendered(NodeRenderer.Render(request));

        Assert.Empty(findings);
        Assert.Equal("{\n\"192.0.2.1\": 9000000000,\n\"192.0.2.2\": 0\n}\n", list);
        var files = rendered["ExtensionServiceConfig/slipway-xdp", "configFiles"]!;
        Assert.Contains($"mountPath={StakeList.NodePath}", files, StringComparison.Ordinal);
        Assert.Contains(list!, files, StringComparison.Ordinal);
        var config = Slipway
            .Agent.Configuration.ConfigReader.Read(System.Text.Encoding.UTF8.GetBytes(AgentConfigJson.Render(request.Spec, request.Node)))
            .Config!;
        Assert.Equal(StakeList.NodePath, config.Stake!.File);
    }

    [Theory]
    [InlineData("{", "not valid JSON")]
    [InlineData("[]", "not a stake list")]
    [InlineData("{\"voteAccounts\": 1}", "'voteAccounts' is not a node address")]
    [InlineData("{\"192.0.2.1\": \"1\"}", "the stake of 192.0.2.1 is not a whole number of lamports")]
    [InlineData("{\"192.0.2.1\": 0}", "no address has stake")]
    public void A_bad_list_of_stake_is_found_before_a_node_has_it(string text, string message)
    {
        var findings = new List<Diagnostic>();

        Assert.Null(StakeList.Read(new PatchSource("stake.json", text), FilterMode.Enforce, findings));
        Assert.Equal(message, Assert.Single(findings).Message);
    }

    [Theory]
    [InlineData(3, FilterMode.Enforce, "only 3 addresses have stake")]
    [InlineData(3, FilterMode.Observe, null)]
    [InlineData(200, FilterMode.Enforce, null)]
    public void A_filter_that_drops_is_warned_of_a_list_that_cannot_be_complete(int count, FilterMode mode, string? warning)
    {
        var findings = new List<Diagnostic>();
        var entries = Enumerable.Range(1, count).Select(i => $"\"192.0.2.{i}\": 5000000000").Append("\"198.51.100.1\": 0");

        Assert.NotNull(StakeList.Read(new PatchSource("stake.json", $"{{{string.Join(',', entries)}}}"), mode, findings));

        Assert.Equal(warning is null ? [] : [Severity.Warning], findings.Select(finding => finding.Severity));
        Assert.All(findings, finding => Assert.StartsWith(warning!, finding.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void No_filter_no_agent() => Assert.DoesNotContain("slipway-xdp", Render("1.13.9").Text, StringComparison.Ordinal);

    [Theory]
    [InlineData(NodeRole.ControlPlane)]
    [InlineData(NodeRole.Worker)]
    public void The_host_firewall_blocks_but_never_the_hand_that_holds_it(NodeRole role)
    {
        var request = Rendered.Request(
            "1.12.11",
            role,
            node => node with { Profile = role == NodeRole.Worker ? "agave" : null },
            spec =>
                spec with
                {
                    Policies = spec.Policies with { HostFirewall = true },
                    Network = spec.Network with { OperatorCidrs = ["192.0.2.0/24"] },
                }
        );
        var config = new Rendered(NodeRenderer.Render(request));

        Assert.Equal("block", config["NetworkDefaultActionConfig", "ingress"]);
        Assert.Equal("subnet=192.0.2.0/24,subnet=10.0.0.21/32", config["NetworkRuleConfig/slipway-talos", "ingress"]);
        Assert.Equal(role == NodeRole.ControlPlane, config.Labels.Contains("NetworkRuleConfig/slipway-etcd"));
        // Nobody named the ports, so it is Agave's own range.
        Assert.Equal(role == NodeRole.Worker ? "8000-10000" : null, config["NetworkRuleConfig/slipway-gossip-udp", "portSelector.ports"]);
        Assert.Equal(role == NodeRole.Worker ? "8000-8002" : null, config["NetworkRuleConfig/slipway-gossip-tcp", "portSelector.ports"]);
    }

    [Fact]
    public void A_patch_that_takes_a_kept_CPU_is_refused_with_its_words()
    {
        var request = Request("1.13.9", FullProfile.Firedancer) with
        {
            Patches = [new PatchSource("mine.yaml", "machine:\n  kubelet:\n    extraConfig:\n      reservedSystemCPUs: 0-1\n")],
        };

        var result = NodeRenderer.Render(request);

        Assert.Null(result.Config);
        Assert.Contains(
            "reserves CPUs 0-3, but a patch changes kubelet's config to cpuManagerPolicy static and reservedSystemCPUs 0-1",
            Assert.Single(result.Findings).ToString(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_static_policy_without_a_reservation_is_told()
    {
        var request = Rendered.Request("1.13.9", NodeRole.Worker) with
        {
            Patches = [new PatchSource("mine.yaml", "machine:\n  kubelet:\n    extraConfig:\n      cpuManagerPolicy: static\n")],
        };

        Assert.Contains(NodeRenderer.Render(request).Findings, finding =>
            finding.Message.StartsWith("kubelet's static CPU manager is on, but no CPUs are reserved", StringComparison.Ordinal)
        );
    }

    private static string? RenderFeatures(Dictionary<string, bool> features) =>
        Render("1.13.9", FullProfile.Firedancer with { Nic = new() { Features = features } })["EthernetConfig/enp1s0", "features"];

    private static Rendered Render(string talos, ProfileSpec? profile = null) =>
        new(NodeRenderer.Render(Request(talos, profile ?? FullProfile.Firedancer)));

    private static RenderRequest Request(string talos, ProfileSpec profile, Func<ClusterSpec, ClusterSpec>? spec = null) =>
        Rendered.Request(
            talos,
            NodeRole.Worker,
            node =>
                node with
                {
                    Profile = profile.Name,
                    Layout = profile,
                    Interface = new InterfaceSpec { Name = "enp1s0" },
                },
            spec
        );
}
