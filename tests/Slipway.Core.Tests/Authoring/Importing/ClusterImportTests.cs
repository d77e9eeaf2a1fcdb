using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Importing;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Talos.Pki;
using Slipway.Testing.Credentials;

namespace Slipway.Core.Tests.Authoring.Importing;

public sealed partial class ClusterImportTests
{
    private const string Spec = """
        name: solana
        endpoint: https://10.0.0.10:6443
        talos: {version: TALOS}
        kubernetes: {version: v1.33.5}
        network: {operatorCIDRs: [192.0.2.0/24], mtu: 1500}
        cilium: {masquerade: ebpf, values: {hubble: {ui: {enabled: false}}}}
        policies:
          audit: false
          gossip: 8000-8030
          rpcClients: [operators]
          open:
            relayer: {}
            shredstream: {from: [198.18.0.0/24]}
            failover: {ports: [9898/udp, 9000-9001/tcp], from: [198.18.1.0/24, nodes]}
          denyCIDRs: [203.0.113.0/24]
          jupiter: {clients: [web, 198.51.100.0/24]}
          allowedDomains: ["*.a.example", b.example]
        profiles:
          agave: {cpus: {housekeeping: 0-3, workload: 4-31, isolation: interrupts}}
        patches:
          worker: [{machine: {sysctls: {vm.dirty_ratio: "7"}}}]
        nodes:
          - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: A}}
          - name: w1
            address: 10.0.0.21
            role: worker
            install: {disk: /dev/sda}
            profile: agave
            labels: {rack: a}
            interface: {name: eth0, addresses: [10.0.0.21/24], gateway: 10.0.0.1}
          - {name: w2, address: 10.0.0.22, role: worker, install: {wwid: C}, taints: {own: "yes:NoSchedule"}}
        """;

    private const string Bond =
        "{name: bond0, addresses: [10.0.0.N/24], gateway: 10.0.0.1, "
        + "bond: {members: [{mac: '52:54:00:00:00:N'}, {pci: '0000:81:00.1'}], lacpRate: fast}}";

    [Theory]
    [InlineData("v1.10.7")]
    [InlineData("v1.12.6")]
    [InlineData("v1.13.9")]
    [InlineData("v1.14.0")]
    public void A_plan_with_the_imported_spec_would_change_nothing(string talos)
    {
        var (spec, living) = Create(talos);

        var imported = ClusterImport.Create(living);

        Assert.True(imported.Notes.Count == 0, $"{string.Join('\n', imported.Notes)}\n{imported.Text}");
        var read = SpecReader.Read("cluster.yaml", imported.Text).Spec!;
        Assert.True(JsonNode.DeepEquals(CiliumValues.For(spec), CiliumValues.For(read)));
        Assert.Equal(
            PolicySet.For(spec).Select(policy => policy.Content.ToJsonString()),
            PolicySet.For(read).Select(policy => policy.Content.ToJsonString())
        );
        Assert.All(spec.Nodes, node =>
            Assert.Equal(
                NodeImage.Select(spec, node).Reference,
                NodeImage.Select(read, read.Nodes.First(other => other.Name == node.Name)).Reference
            )
        );
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_rehearsed_machines_get_the_stand_in_chart(bool isRehearsed)
    {
        var (_, living) = Create("v1.13.9");
        var nodes = living.Nodes.Select(node => node with { Seen = node.Seen with { IsRehearsed = isRehearsed } });

        var imported = ClusterImport.Create(living with { Nodes = [.. nodes] });

        Assert.Equal(isRehearsed, imported.Text.Contains("standIn", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("{kubeProxyReplacement: true, ipam: {mode: kubernetes}, tunnelProtocol: geneve, MTU: 1400, bpf: {masquerade: true}}")]
    [InlineData("{routingMode: native, ipv4NativeRoutingCIDR: 10.0.0.0/8, loadBalancer: {mode: hybrid}, hostFirewall: {enabled: true}}")]
    [InlineData("{routingMode: native, autoDirectNodeRoutes: true, enableIPv4Masquerade: false, policyAuditMode: true, devices: eth0}")]
    [InlineData("{cluster: {name: mesh, id: 3}, hubble: {enabled: false}, operator: {replicas: 9}, noSuchValue: 1, routingMode: ''}")]
    [InlineData("{policyAuditMode: false, podAnnotations: {slipway.dev/audit-mode-changes: '1'}}")]
    public void A_release_made_by_hand_gets_none_of_Slipways_values(string yaml)
    {
        var (_, living) = Create("v1.13.9");
        var values = YamlValues.Read("values", yaml, 0, new List<Diagnostic>()).Values;
        var cluster = new ClusterObservation { Release = living.Cluster.Release! with { Values = values } };

        var imported = ClusterImport.Create(living with { Cluster = cluster });

        Assert.Empty(imported.Notes);
        Assert.DoesNotContain("podAnnotations", imported.Text, StringComparison.Ordinal);
        var spec = SpecReader.Read("cluster.yaml", imported.Text).Spec!;
        Assert.Empty(CiliumPlanner.FindValueChanges(values, CiliumValues.For(spec)));
        Assert.DoesNotContain(CiliumValues.Check(spec, "cluster.yaml"), finding => finding.Severity == Severity.Error);
    }

    [Theory]
    [InlineData("{routingMode: '', tunnelProtocol: '', bpf: {masquerade: null}, enableIPv4Masquerade: null}", MasqueradeProfile.Iptables)]
    [InlineData("{upgradeCompatibility: '1.9', kubeProxyReplacement: true}", MasqueradeProfile.Ebpf)]
    public void Values_that_only_say_the_default_leave_the_keys_in_charge(string yaml, MasqueradeProfile masquerade)
    {
        var (_, living) = Create("v1.13.9");
        var values = YamlValues.Read("values", yaml, 0, new List<Diagnostic>()).Values;
        var cluster = new ClusterObservation { Release = living.Cluster.Release! with { Values = values } };

        var imported = ClusterImport.Create(living with { Cluster = cluster });

        Assert.Empty(imported.Notes);
        var spec = SpecReader
            .Read("cluster.yaml", imported.Text.Replace("tunnel: vxlan", "tunnel: geneve", StringComparison.Ordinal))
            .Spec!;
        Assert.Equal(masquerade, spec.Cilium.Masquerade);
        Assert.Equal("geneve", $"{CiliumValues.For(spec)["tunnelProtocol"]}");
        Assert.Equal(masquerade == MasqueradeProfile.Ebpf, (bool)CiliumValues.For(spec)["bpf"]!["masquerade"]!);
    }

    [Theory]
    [InlineData("v1.11.5")]
    [InlineData("v1.12.6")]
    public void Gateways_and_routes_come_back_as_their_keys(string talos)
    {
        var (spec, living) = Create(
            talos,
            """

              - name: w3
                address: 10.0.0.23
                role: worker
                install: {serial: E}
                interface:
                  name: eth0
                  addresses: [10.0.0.23/24, "2001:db8::23/64"]
                  gateway: 10.0.0.1
                  gateway6: "fe80::1"
                  routes: [{destination: 10.60.0.0/16}, {destination: 10.50.0.0/16, gateway: 10.0.0.200}]
            """
        );

        var imported = ClusterImport.Create(living);

        var link = SpecReader.Read("cluster.yaml", imported.Text).Spec!.Nodes[^1].Interface!;
        Assert.Equal(("10.0.0.1", "fe80::1"), (link.Gateway, link.Gateway6));
        Assert.Equal(spec.Nodes[^1].Interface!.Routes, link.Routes);
        Assert.DoesNotContain(imported.Files, file => file.Value.Reveal().Contains("routes", StringComparison.Ordinal));
    }

    [Fact]
    public void A_cluster_that_breaks_a_rule_of_the_spec_keeps_its_patches()
    {
        var (_, living) = Create("v1.13.9");
        var cluster = living.Cluster with { Release = living.Cluster.Release! with { Chart = "cilium-1.15.9" } };

        var imported = ClusterImport.Create(living with { Cluster = cluster });

        Assert.True(SpecReader.Read("cluster.yaml", imported.Text).HasErrors);
        Assert.Contains(imported.Files, file => file.Value.Reveal().Contains("vm.dirty_ratio", StringComparison.Ordinal));
    }

    [Fact]
    public void Without_patches_the_spec_stays_invalid_until_somebody_writes_them()
    {
        var (_, living) = Create("v1.13.9");

        var imported = ClusterImport.Create(Patched(living, "cp1", "cluster: {controlPlane: {endpoint: 'http://10.0.0.10:6443'}}"));

        Assert.StartsWith("no config patches could be generated", Assert.Single(imported.LeftOut), StringComparison.Ordinal);
        var (path, text) = Assert.Single(imported.Files);
        Assert.Contains(path, imported.Text, StringComparison.Ordinal);
        Assert.Single(Placeholders.Check(new PatchSource(path, text.Reveal())));
    }

    [Theory]
    [InlineData("machine: {install: {image: 'ghcr.io/siderolabs/installer:v1.11.2'}}")]
    [InlineData("machine: {install: {diskSelector: {size: '>= 1TB'}}}")]
    public void Install_settings_that_no_patch_may_hold_are_the_specs(string patch)
    {
        var imported = ClusterImport.Create(Patched(Create("v1.13.9").Living, "w1", patch));

        Assert.Empty(imported.LeftOut);
        Assert.Contains(imported.Notes, note => note.Contains("only a new installation reads", StringComparison.Ordinal));
        Assert.DoesNotContain(imported.Files, file => file.Value.Reveal().Contains("install:", StringComparison.Ordinal));
    }

    [Fact]
    public void An_endpoint_without_a_port_gets_it_in_the_spec_alone()
    {
        var imported = ClusterImport.Create(
            Patched(Create("v1.13.9").Living, "cp1", "cluster: {controlPlane: {endpoint: 'https://api.example/'}}")
        );

        Assert.Empty(imported.Notes);
        Assert.Contains("endpoint: https://api.example:443", imported.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Nodes_that_did_not_answer_are_named_and_get_no_patch_of_the_control_planes()
    {
        var (_, living) = Create(
            "v1.13.9",
            "\n  - {name: cp2, address: 10.0.0.12, role: controlplane, install: {serial: B}}"
                + "\n  - {name: cp3, address: 10.0.0.13, role: controlplane, install: {serial: D}}",
            hasFirewall: false
        );
        living = living with { Nodes = [.. living.Nodes.Where(node => node.Role == NodeRole.ControlPlane)], Unread = ["w1 is left out"] };
        living = living.Nodes.Aggregate(living, (all, node) => Patched(all, node.Name, "cluster: {apiServer: {extraArgs: {v: '3'}}}"));

        var imported = ClusterImport.Create(living);

        Assert.Contains("w1 is left out", imported.LeftOut);
        Assert.Equal(["patches/controlPlane.yaml"], imported.Files.Keys);
    }

    [Theory]
    [InlineData("v1.10.7", "{name: eth0, addresses: [10.0.0.N/24], gateway: 10.0.0.1}", "eth0", "veth")]
    [InlineData("v1.13.9", "{name: eth0, addresses: [10.0.0.N/24], gateway: 10.0.0.1}", "eth0", "veth")]
    [InlineData("v1.14.0", "{name: eth0, vlan: {id: 7, addresses: [10.0.0.N/24], gateway: 10.0.0.1}}", "eth0.7", "vlan")]
    [InlineData("v1.11.5", Bond + ", privateInterface: {name: bond0, mtu: 1400, vlan: {id: 7, addresses: [10.7.0.N/24]}}", "bond0", "bond")]
    [InlineData("v1.13.9", Bond + ", privateInterface: {name: eth5, addresses: [10.7.0.N/24]}", "bond0", "bond")]
    public void A_cluster_that_Slipway_made_comes_back_with_its_keys_and_one_patch_for_all(
        string talos,
        string links,
        string link,
        string kind
    )
    {
        var (spec, living) = CreateFrom(Uniform(talos, links), link, kind);

        var imported = ClusterImport.Create(living);

        Assert.True(imported.Notes.Count == 0, $"{string.Join('\n', imported.Notes)}\n{imported.Text}");
        Assert.Equal(["patches/all.yaml", "patches/w2.yaml"], imported.Files.Keys.Order());
        Assert.DoesNotContain("dirty_ratio", imported.Files["patches/w2.yaml"].Reveal(), StringComparison.Ordinal);
        var read = SpecReader.Read("cluster.yaml", imported.Text).Spec!;
        Assert.Equal((spec.Network.VirtualIp, true), (read.Network.VirtualIp, read.Daemon.InCluster));
        Assert.Equal(
            PolicySet.For(spec).Select(policy => policy.Content.ToJsonString()),
            PolicySet.For(read).Select(policy => policy.Content.ToJsonString())
        );
    }

    [Fact]
    public void A_validator_whose_address_came_from_a_patch_keeps_its_host_policy()
    {
        const string Patch = "{apiVersion: v1alpha1, kind: LinkConfig, name: eth0, addresses: [{address: 10.0.0.23/24}]}";
        var (_, living) = Create(
            "v1.13.9",
            $"\n  - {{name: w3, address: 10.0.0.23, role: worker, install: {{serial: E}}, profile: agave, patches: [{Patch}]}}"
        );

        Assert.Empty(ClusterImport.Create(living).Notes);
    }

    [Theory]
    [InlineData("v1.11.5", "10.0.0.22/24", TunnelProtocol.None)]
    [InlineData("v1.14.0", "10.0.0.22/24", TunnelProtocol.None)]
    [InlineData("v1.13.9", "10.0.0.22/32", TunnelProtocol.Vxlan)]
    public void A_cluster_without_a_network_plugin_is_drafted_as_init_does(string talos, string last, TunnelProtocol tunnel)
    {
        var (_, living) = CreateFrom(Uniform(talos, "{name: eth0}"), "eth0", "");
        var seen = living.Nodes[^1].Seen;
        living = living with
        {
            Nodes =
            [
                .. living.Nodes.SkipLast(1),
                living.Nodes[^1] with
                {
                    Seen = seen with { Links = [seen.Links[0] with { Addresses = [last] }] },
                },
            ],
            Cluster = new ClusterObservation { ApiReady = true },
        };

        var imported = ClusterImport.Create(living);

        Assert.Empty(imported.LeftOut);
        var spec = SpecReader.Read("cluster.yaml", imported.Text).Spec!;
        Assert.Equal((tunnel, MasqueradeProfile.Ebpf), (spec.Network.Tunnel, spec.Cilium.Masquerade));
        Assert.Equal((true, true, CiliumDefaults.Slipway), (spec.Policies.Enabled, spec.Policies.Audit, spec.Cilium.Defaults));
        Assert.NotEqual(CiliumSpec.DefaultVersion, spec.Cilium.Version);
        Assert.DoesNotContain(imported.Files, file => file.Value.Reveal().Contains("hostDNS", StringComparison.Ordinal));
    }

    [Fact]
    public void Each_validator_costs_an_import_the_same()
    {
        Allocated(1);
        var (few, many) = (Allocated(10), Allocated(80));

        Assert.True(many < 12 * few, $"{many / 1_000_000} MB for 80 validators, {few / 1_000_000} MB for 10");

        static long Allocated(int validators)
        {
            var more = Enumerable
                .Range(1, validators)
                .Select(node =>
                    $"\n  - {{name: v{node}, address: 10.0.1.{node}, role: worker, install: {{disk: /dev/sda}}, profile: agave}}"
                );
            // Talos' firewall would list every node in each config.
            var (_, living) = Create("v1.13.9", string.Concat(more), hasFirewall: false);
            var before = GC.GetAllocatedBytesForCurrentThread();
            ClusterImport.Create(living);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private static LiveCluster Patched(LiveCluster living, string name, string patch)
    {
        return living with { Nodes = [.. living.Nodes.Select(node => node.Name == name ? Apply(node) : node)] };

        LiveNode Apply(LiveNode node)
        {
            var config = ConfigPatcher.Apply("config", node.Config.Reveal(), [new PatchSource("patch", patch)], node.Talos).Config;
            return new LiveNode(node.Seen with { Config = config }, node.Address, node.Registered);
        }
    }

    [Fact]
    public void Secure_Boot_and_the_content_of_a_running_image_get_into_the_spec()
    {
        var living = Create("v1.13.9").Living;
        var schematic = new Schematic { KernelArguments = ["net.ifnames=0"], Extensions = ["siderolabs/nvme-cli"] };
        var boot = new BootObservation
        {
            SecureBoot = true,
            SchematicId = schematic.Id,
            Schematic = schematic,
        };
        var nodes = living.Nodes.Select(node => new LiveNode(node.Seen with { Boot = boot }, node.Address, node.Registered));

        var spec = SpecReader.Read("cluster.yaml", ClusterImport.Create(new([.. nodes], living.Secrets, living.Cluster)).Text).Spec!;

        var image = NodeImage.Select(spec, spec.Nodes[0]);
        Assert.Equal((true, $"factory.talos.dev/metal-installer-secureboot/{schematic.Id}:v1.13.9"), (image.SecureBoot, image.Reference));
        Assert.Equal(["net.ifnames=0", "siderolabs/nvme-cli"], image.KernelArguments.Concat(image.ListedExtensions));
    }

    private static (ClusterSpec Spec, LiveCluster Living) Create(string talos, string nodes = "", bool hasFirewall = true)
    {
        var text = Spec.Replace("TALOS", talos, StringComparison.Ordinal) + nodes;
        text = hasFirewall ? text : text.Replace("audit: false", "audit: true\n  hostFirewall: false", StringComparison.Ordinal);
        return CreateFrom(text, "eth0", "");
    }

    /// <param name="links">Of every node; N stands for the last number of its address.</param>
    private static string Uniform(string talos, string links)
    {
        return $$$"""
            name: solana
            endpoint: https://10.0.0.10:6443
            talos: {version: {{{talos}}} }
            kubernetes: {version: v1.33.5}
            network: {operatorCIDRs: [192.0.2.0/24], mtu: 1500, virtualIP: 10.0.0.10}
            daemon: {inCluster: true}
            patches:
              all: [{machine: {sysctls: {vm.dirty_ratio: "7"} } }]
            nodes:
              - {name: cp1, role: controlplane, {{{Machine("11")}}} }
              - {name: w1, role: worker, profile: agave, {{{Machine("21")}}} }
              - {name: w2, role: worker, patches: [{machine: {sysctls: {vm.dirty_bytes: "0"} } }], {{{Machine("22")}}} }
            """;

        string Machine(string number) =>
            $"address: 10.0.0.N, install: {{serial: SN}}, interface: {links}".Replace("N", number, StringComparison.Ordinal);
    }

    /// <param name="link">The link with each node's address.</param>
    private static (ClusterSpec Spec, LiveCluster Living) CreateFrom(string text, string link, string kind)
    {
        var result = SpecReader.Read("cluster.yaml", text);
        Assert.True(result.Spec is not null, string.Join('\n', result.Findings));
        var admin = ClientIdentity.MintKubernetesAdmin(TestSecrets.Bundle.Kubernetes, TimeSpan.FromDays(1), TestSecrets.Now).Pair;
        var desired = new DesiredStateBuilder(result.Spec, new SpecFolder("cluster.yaml", "/")).Build(
            TestSecrets.Bundle,
            new Sensitive(""),
            admin,
            new List<Diagnostic>()
        );
        var release = new ReleaseObservation("cilium", "kube-system", 1, "deployed", "cilium-1.16.19", desired.CiliumValues);
        var owned = desired
            .Policies.Where(policy => PolicySet.IsPolicy(policy.Id))
            .ToDictionary(policy => policy.Id, policy => policy.Content);
        return (
            desired.Spec,
            new LiveCluster(
                [
                    .. desired.Spec.Nodes.Select(node => new LiveNode(
                        new NodeObservation
                        {
                            Name = node.Address,
                            Mode = NodeMode.Configured,
                            Talos = desired.Spec.TalosOf(node),
                            MachineType = node.Role == NodeRole.Worker ? "worker" : "controlplane",
                            Config = desired.Configs[node.Name],
                            Uuid = node.Identity.Uuid,
                            Links = [new LinkObservation(link, "", 1500, true, null, 0, [$"{node.Address}/24"]) { Kind = kind }],
                            Boot = new BootObservation { SchematicId = NodeImage.Select(desired.Spec, node).SchematicId },
                        },
                        node.Address,
                        node.Name
                    )),
                ],
                TestSecrets.Bundle,
                new ClusterObservation { Release = release, OwnedPolicies = owned }
            )
        );
    }
}
