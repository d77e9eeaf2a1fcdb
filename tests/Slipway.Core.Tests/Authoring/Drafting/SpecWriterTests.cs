using System.Net;
using System.Text.RegularExpressions;
using CsCheck;
using Slipway.Core.Identity;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Authoring.Drafting;

public sealed class SpecWriterTests
{
    private static readonly DiskObservation Small = new("/dev/sda", "SMALL1", "naa.1", "BOSS", 480_000_000_000, false, false);

    private static readonly DiskObservation Large = new("/dev/nvme0n1", "LARGE1", "eui.1", "P5800X", 3_840_000_000_000, false, false);

    private static readonly DiskObservation Stick = new("/dev/sdb", "STICK1", null, "USB", 8_000_000_000, false, false);

    [Fact]
    public void A_draft_names_each_machine_by_its_marks()
    {
        var text = SpecWriter.Write(
            Draft([Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1") with { Disks = [Large, Stick, Small] })])
        );

        var result = SpecReader.Read("cluster.yaml", text);
        Assert.DoesNotContain(result.Findings, finding => finding.Severity == Severity.Error);
        var node = Assert.Single(result.Spec!.Nodes);
        Assert.Equal(new NodeIdentity { Uuid = "4c4c4544-0042-3510-8053-b4c04f4d5331", Mac = "52:54:00:aa:bb:01" }, node.Identity);
        Assert.Equal(new InstallSpec { Serial = "SMALL1" }, node.Install);
        Assert.Equal("enp1s0", node.Interface!.Name);
        Assert.Equal("DPEVy4oUQG3rjFBbH4lYGQFFXmUXJ4tXqXIKfWfZB2c=", node.MaintenanceFingerprint);
        Assert.Contains("# not selected: /dev/nvme0n1, 3840 GB, P5800X, serial LARGE1\n", text, StringComparison.Ordinal);
        Assert.Contains("# not selected: /dev/sdb, 8 GB, USB, serial STICK1\n", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("xfs", 2)]
    public void Unselected_disks_are_listed_once_for_machines_whose_disks_are_alike(string contentOnLast, int listed)
    {
        var text = SpecWriter.Write(Draft([CreateNode(1, ""), CreateNode(2, ""), CreateNode(3, contentOnLast)]));

        Assert.Equal(listed, Regex.Count(text, "# not selected: /dev/nvme0n1"));

        static DraftNode CreateNode(int number, string content)
        {
            DiskObservation[] disks = [Small with { Serial = $"S{number}" }, Large with { Serial = $"L{number}", Content = content }];
            return Node($"10.0.0.{number}", NodeRole.ControlPlane, Observed($"cp{number}") with { Disks = disks });
        }
    }

    [Fact]
    public void A_workers_other_large_disks_are_proposed_for_its_data_and_hold_once_the_comment_is_taken_away()
    {
        DiskObservation[] disks =
        [
            Large,
            Stick,
            Small,
            Large with
            {
                Device = "/dev/nvme1n1",
                Serial = "LARGE2",
                Size = 7_680_000_000_000,
            },
        ];
        var text = SpecWriter.Write(
            Draft([
                Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1") with { Disks = [Large with { Serial = "OTHER" }, Small] }),
                Node("10.0.0.21", NodeRole.Worker, Observed("w1") with { Disks = disks }),
            ])
        );

        Assert.All(SpecReader.Read("cluster.yaml", text).Spec!.Nodes, node => Assert.Empty(node.Disks));
        var result = SpecReader.Read("cluster.yaml", Regex.Replace(text, "^( *)#(disks:|  )", "$1$2", RegexOptions.Multiline));
        Assert.DoesNotContain(result.Findings, finding => finding.Severity == Severity.Error);
        Assert.Equal(
            [("ledger", "LARGE2"), ("accounts", "LARGE1")],
            result.Spec!.Nodes[1].Disks.Select(disk => (disk.Key, disk.Value.Serial))
        );
    }

    [Theory]
    [InlineData("10.0.0.11/24", "10.0.0.21/24", TunnelProtocol.None, MasqueradeProfile.Ebpf)]
    [InlineData("10.0.0.11/24", "10.0.1.21/24", TunnelProtocol.Vxlan, MasqueradeProfile.Ebpf)]
    [InlineData("203.0.113.11/24", "203.0.113.21/24", TunnelProtocol.None, MasqueradeProfile.Ebpf)]
    [InlineData("203.0.113.11/31", "198.51.100.21/31", TunnelProtocol.Vxlan, MasqueradeProfile.Ebpf)]
    [InlineData("203.0.113.11/32", "203.0.113.12/32", TunnelProtocol.Vxlan, MasqueradeProfile.Ebpf)]
    public void Tunnel_and_NAT_follow_from_the_machines_networks(string first, string second, TunnelProtocol tunnel, MasqueradeProfile nat)
    {
        var text = SpecWriter.Write(Draft([At(first, "cp1", NodeRole.ControlPlane), At(second, "w1", NodeRole.Worker)]));

        var spec = SpecReader.Read("cluster.yaml", text).Spec!;
        Assert.Equal((tunnel, nat), (spec.Network.Tunnel, spec.Cilium.Masquerade));

        static DraftNode At(string address, string name, NodeRole role) =>
            Node(address.Split('/')[0], role, Observed(name) with { Links = [Observed(name).Links[0] with { Addresses = [address] }] });
    }

    [Theory]
    [InlineData(false, NodeMode.Maintenance, false, "worker1, worker2, because NAT")]
    [InlineData(true, NodeMode.Unreachable, false, "worker2, because the hardware could not be read")]
    [InlineData(true, NodeMode.Maintenance, true, "worker2, because with Secure Boot")]
    public void The_default_tuning_skips_workers_on_which_it_cannot_work(bool hasOperators, NodeMode mode, bool secureBoot, string reason)
    {
        var choices = new DraftChoices
        {
            Client = ValidatorClient.Agave,
            Filter = FilterMode.Guard,
            IsTuningOptional = true,
            OperatorCidrs = hasOperators ? ["192.0.2.0/24"] : [],
        };
        var last = Node("10.0.0.22", NodeRole.Worker, Observed("") with { Mode = mode, SecureBoot = secureBoot });
        var nodes = Draft([Node("10.0.0.11", NodeRole.ControlPlane, Observed("")), Node("10.0.0.21", NodeRole.Worker, Observed("")), last]);

        var draft = choices.ApplyTo(nodes with { OperatorCidrs = choices.OperatorCidrs });

        Assert.Equal([false, hasOperators, false], draft.Nodes.Select(node => node.Client is not null));
        Assert.Equal(hasOperators ? FilterMode.Guard : FilterMode.Off, draft.Filter);
        Assert.Contains(reason, choices.ExplainOmissions(draft), StringComparison.Ordinal);
    }

    [Fact]
    public void Nodes_to_add_to_a_cluster_are_drafted_without_another_cluster_around_them()
    {
        var text = SpecWriter.WriteNodes([Node("10.0.0.22", NodeRole.Worker, Observed("") with { Disks = [Small] })]);

        Assert.Contains("nodes:\n  - name: worker1\n    address: 10.0.0.22\n    role: worker\n", text, StringComparison.Ordinal);
        Assert.DoesNotContain("endpoint", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1.35.0", "1.20")]
    [InlineData("1.31.5", "1.18")]
    public void Three_control_planes_and_a_worker_draw_no_warning_with_a_Cilium_that_was_tested_with_their_Kubernetes(
        string kubernetes,
        string cilium
    )
    {
        var nodes = Enumerable
            .Range(11, 4)
            .Select(i => Node($"10.0.0.{i}", i < 14 ? NodeRole.ControlPlane : NodeRole.Worker, Observed("")));
        var text = SpecWriter.Write(Draft([.. nodes]) with { Kubernetes = ReleaseVersion.Parse(kubernetes) });

        var result = SpecReader.Read("cluster.yaml", text);
        var unaccepted = SpecReader.Read("cluster.yaml", text.Replace("allowSingleEndpoint: true", "", StringComparison.Ordinal));

        Assert.Empty(result.Findings);
        Assert.Equal(cilium, result.Spec!.Cilium.Version.Line);
        Assert.Equal("endpoint", Assert.Single(unaccepted.Findings).Path);
    }

    [Theory]
    [InlineData("10.0.5.7", 24, "10.0.0.11", "10.0.5.0/24")]
    [InlineData("10.0.5.7", null, "10.0.0.11", "10.0.5.7/32")]
    [InlineData("198.51.100.7", 24, "203.0.113.11", "198.51.100.7/32")]
    [InlineData("2001:db8:1::7", 64, "2001:db8:2::11", "2001:db8:1::/64")]
    [InlineData("2001:db8:1::7", 48, "2001:db8:2::11", "2001:db8:1::7/128")]
    [InlineData("127.0.0.1", 8, "127.71.0.1", "127.0.0.0/8")]
    // Behind NAT the machine sees another address.
    [InlineData("192.168.1.7", 24, "203.0.113.11", null)]
    public void The_operators_network_follows_from_the_address_that_reaches_the_machine(
        string source,
        int? prefix,
        string machine,
        string? network
    ) => Assert.Equal(network, DraftOperators.Choose(IPAddress.Parse(source), prefix, IPAddress.Parse(machine)));

    [Fact]
    public void What_two_machines_say_names_neither()
    {
        var observed = Observed("x") with { Serial = "Default string", Disks = [Small] };
        var text = SpecWriter.Write(Draft([.. Enumerable.Range(11, 3).Select(i => Node($"10.0.0.{i}", NodeRole.ControlPlane, observed))]));

        var result = SpecReader.Read("cluster.yaml", text);
        Assert.DoesNotContain(result.Findings, finding => finding.Severity == Severity.Error);
        var spec = result.Spec!;

        Assert.Equal(["x", "cp1", "cp2"], spec.Nodes.Select(node => node.Name));
        Assert.All(spec.Nodes, node => Assert.True(node.Identity.IsEmpty));
        Assert.All(spec.Nodes, node => Assert.Equal("/dev/sda", node.Install.Disk));
    }

    [Fact]
    public void A_machine_that_is_added_and_one_that_takes_a_place_are_named_by_the_same_marks_and_by_none_that_another_node_has()
    {
        var seen = Observed("w2") with { Serial = "Default string", Disks = [Small] };
        var taken = new NodeIdentity { Uuid = seen.Uuid };
        var spec = SpecReader
            .Read(
                "cluster.yaml",
                SpecWriter.Write(
                    Draft([Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1")), Node("10.0.0.21", NodeRole.Worker, Observed("w1"))])
                )
            )
            .Spec!;
        spec = spec with { Nodes = [spec.Nodes[0] with { Identity = taken }, spec.Nodes[1]] };

        var added = NodeDraft.Write(spec with { Nodes = [spec.Nodes[0]] }, [Node("10.0.0.22", NodeRole.Worker, seen)], profile: null);
        var placed = NodeDraft.ForMachine(spec, spec.Nodes[1], "10.0.0.22", seen).ToDictionary(value => value.Key, value => value.Value);

        Assert.Contains("    identity:\n      mac: 52:54:00:aa:bb:01\n    install:\n", added, StringComparison.Ordinal);
        Assert.Contains("      serial: SMALL1\n", added, StringComparison.Ordinal);
        Assert.Equal("{mac: 52:54:00:aa:bb:01}", placed["identity"]);
        Assert.Equal("{serial: SMALL1}", placed["install"]);
    }

    [Theory]
    // Two threads a core: siblings stay together.
    [InlineData(64, 32, "", "0-1,32-33", "2-3,34-35", "4-31,36-63", null, 4)]
    [InlineData(32, 32, "", "0-1", "2-3", "4-31", null, 2)]
    // The smallest machine that the manual recommends still gives the validator 24 threads.
    [InlineData(32, 16, "", "0,16", "1,17", "2-15,18-31", null, 2)]
    // Two sockets: all of it on the first, if that is enough.
    [InlineData(128, 64, "0-31,64-95;32-63,96-127", "0-1,64-65", "2-3,66-67", "4-31,68-95", 0, 4)]
    [InlineData(64, 32, "0-15,32-47;16-31,48-63", "0-1,32-33", "2-3,34-35", "4-31,36-63", null, 4)]
    [InlineData(64, 32, "0-7,32-39;8-15,40-47;16-23,48-55;24-31,56-63", "0-1,32-33", "2-3,34-35", "4-31,36-63", null, 4)]
    [InlineData(16, 8, "", "0,8", "1,9", "2-7,10-15", null, 2)]
    public void A_profile_is_proposed_for_each_kind_of_worker_and_holds_once_the_comment_is_taken_away(
        int threads,
        int cores,
        string numa,
        string housekeeping,
        string network,
        string workload,
        int? numaNode,
        int queues
    )
    {
        var worker = Node(
            "10.0.0.21",
            NodeRole.Worker,
            Observed("w1") with
            {
                Threads = threads,
                Cores = cores,
                Links = [Observed("w1").Links[0] with { Driver = "mlx5_core" }],
            }
        ) with
        {
            NumaNodes = [.. numa.Split(';', StringSplitOptions.RemoveEmptyEntries).Select(CpuSet.Parse)],
            Queues = new Dictionary<string, int> { ["enp1s0"] = 63 },
        };
        var text = SpecWriter.Write(Draft([Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1")), worker]));

        Assert.All(SpecReader.Read("cluster.yaml", text).Spec!.Nodes, node => Assert.Null(node.Layout));
        var result = SpecReader.Read("cluster.yaml", Regex.Replace(text, "^( *)#(disks:|profiles?:|  )", "$1$2", RegexOptions.Multiline));
        Assert.DoesNotContain(result.Findings, finding => finding.Severity == Severity.Error);
        var layout = result.Spec!.Nodes[1].Layout!;
        Assert.Contains($"the validator gets {ValidatorCpus.Count(layout.Cpus!.Workload, false)} of these", text, StringComparison.Ordinal);
        Assert.Equal(($"validator-{threads}", ValidatorClient.Agave, queues), (layout.Name, layout.Client, layout.Nic?.Queues));
        Assert.Equal(
            (housekeeping, network, workload, numaNode),
            ($"{layout.Cpus!.Housekeeping}", $"{layout.Cpus.Network}", $"{layout.Cpus.Workload}", layout.Cpus.NumaNode)
        );
    }

    [Fact]
    public void Machines_of_another_kind_get_a_profile_of_their_own_and_those_that_tell_nothing_get_none()
    {
        var seen = Observed("w") with { Threads = 64, Cores = 32 };
        var text = SpecWriter.Write(
            Draft([
                Node("10.0.0.11", NodeRole.ControlPlane, seen),
                Node("10.0.0.21", NodeRole.Worker, seen),
                Node("10.0.0.22", NodeRole.Worker, seen),
                Node("10.0.0.23", NodeRole.Worker, seen with { Cores = 64 }),
                Node("10.0.0.24", NodeRole.Worker, Observed("w")),
                Node("10.0.0.25", NodeRole.Worker, seen with { Threads = 4, Cores = 2 }),
            ])
        );

        Assert.Equal(
            ["validator-64", "validator-64", "validator-64-2"],
            Regex.Matches(text, "#profile: (.*)").Select(match => match.Groups[1].Value)
        );
        Assert.Equal(2, Regex.Count(text, "\n  validator-"));
        Assert.Equal(1, Regex.Count(text, "No profile is proposed: a validator with exclusive CPUs needs at least 4 cores"));
    }

    [Fact]
    public void Ranges_leave_the_nodes_network_alone()
    {
        var link = new LinkObservation("eth0", "52:54:00:aa:bb:01", 1500, true, "mlx5_core", 25000, ["10.100.3.11/8"]);
        var text = SpecWriter.Write(Draft([Node("10.100.3.11", NodeRole.ControlPlane, Observed("cp1") with { Links = [link] })]));

        var result = SpecReader.Read("cluster.yaml", text);

        Assert.DoesNotContain(result.Findings, finding => finding.Severity == Severity.Error);
        Assert.Equal(["172.16.0.0/12"], result.Spec!.Network.PodCidrs);
        Assert.Equal(["100.96.0.0/12"], result.Spec.Network.ServiceCidrs);
    }

    [Fact]
    public void The_system_disk_wins_then_the_only_one_then_the_smallest_that_is_large_enough()
    {
        Assert.Equal(Install([Small, Large with { IsSystemDisk = true }]).Serial, Large.Serial);
        Assert.Equal(Install([Stick]).Serial, Stick.Serial);
        Assert.Equal(Install([Stick, Large, Small]).Serial, Small.Serial);
        Assert.Equal(Install([Stick, Small with { ReadOnly = true }]).Serial, Stick.Serial);
        Assert.Equal(Install([Small with { Serial = null }]).Wwid, Small.Wwid);
        Assert.Equal(Install([Small with { Serial = " ", Wwid = null }]).Disk, Small.Device);
        Assert.Equal("/dev/CHANGE-ME", Install([]).Disk);
    }

    [Fact]
    public void Whatever_nodes_say_the_draft_reads_back_without_errors()
    {
        var text = Gen.OneOf(
            Gen.String[Gen.Char["ab0: #-\"'\n\\\u0007[]{}&*!|>%@,é\u2028"], 0, 20],
            Gen.Const("Default string"),
            Gen.Const("0042"),
            Gen.Const("true"),
            Gen.Const("1:30")
        );
        var maybe = Gen.OneOf(text.Select(value => (string?)value), Gen.Const((string?)null));
        var disk = Gen.Select(
            text,
            maybe,
            maybe,
            maybe,
            Gen.ULong,
            Gen.Bool,
            Gen.Bool,
            (device, serial, wwid, model, size, system, readOnly) =>
                new DiskObservation(device, serial, wwid, model, size, system, readOnly)
        );
        var link = Gen.Select(
            Gen.OneOf(text, Gen.Const("eth0")),
            Gen.OneOf(text, Gen.Const("52:54:00:aa:bb:01")),
            Gen.Bool,
            text,
            (name, mac, up, address) => new LinkObservation(name, mac, 1500, up, null, 0, [address])
        );
        var node = Gen.Select(
            text,
            maybe,
            maybe,
            maybe,
            disk.Array[0, 3],
            link.Array[0, 3],
            (name, uuid, serial, fingerprint, disks, links) =>
                Observed(name) with
                {
                    Uuid = uuid,
                    Serial = serial,
                    Fingerprint = fingerprint,
                    Disks = disks,
                    Links = links,
                }
        );

        Gen.Select(node.Array[1, 5], Gen.Int[0, 255])
            .Sample(
                (observed, third) =>
                {
                    var nodes = observed.Select(
                        (one, index) => Node($"10.{third}.0.{index + 1}", index == 0 ? NodeRole.ControlPlane : NodeRole.Worker, one)
                    );
                    var result = SpecReader.Read("cluster.yaml", SpecWriter.Write(Draft([.. nodes])));
                    Assert.DoesNotContain(result.Findings, finding => finding.Severity == Severity.Error);
                    Assert.Equal(observed.Length, result.Spec!.Nodes.Count);
                },
                iter: 500
            );
    }

    private static InstallSpec Install(IReadOnlyList<DiskObservation> disks) =>
        SpecReader
            .Read("c", SpecWriter.Write(Draft([Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1") with { Disks = disks })])))
            .Spec!.Nodes[0]
            .Install;

    [Theory]
    [InlineData("https://10.0.0.10:6443", "10.0.0.10")]
    [InlineData("https://10.0.0.11:6443", null)]
    [InlineData("https://10.0.0.10:443", null)]
    [InlineData("https://10.0.1.10:6443", null)]
    [InlineData("https://api.example.org:6443", null)]
    public void Only_a_free_address_beside_the_control_planes_becomes_the_virtual_IP(string endpoint, string? address)
    {
        var draft = Draft([Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1"))]) with { Endpoint = endpoint };

        Assert.Equal(address, SpecReader.Read("cluster.yaml", SpecWriter.Write(draft)).Spec!.Network.VirtualIp?.ToString());
        Assert.DoesNotContain("virtualIP:", SpecWriter.Write(draft with { IsEndpointTaken = true }), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("52:54:00:aa:bb:01")]
    public void The_MAC_of_a_virtual_link_is_no_identity(string? physical)
    {
        var seen = Observed("cp1") with
        {
            Macs = physical is null ? [] : [physical],
            Links = [new LinkObservation("eth0", "8e:cf:16:1e:f9:d3", 1500, true, "veth", 0, ["10.0.0.11/24"]) { Kind = "veth" }],
        };

        var node = SpecReader.Read("cluster.yaml", SpecWriter.Write(Draft([Node("10.0.0.11", NodeRole.ControlPlane, seen)]))).Spec!.Nodes[
            0
        ];

        Assert.Equal(physical, node.Identity.Mac);
        Assert.Empty(NodeIdentityCheck.Mismatches(node, seen));
    }

    [Theory]
    [InlineData(NodeMode.Unreachable, 32, "", "does not respond")]
    [InlineData(NodeMode.Maintenance, 2, "", "fewer than 4 cores")]
    [InlineData(NodeMode.Maintenance, 32, "xfs", "no disk for the ledger")]
    public void A_whole_spec_guesses_nothing_about_an_unfit_machine(NodeMode mode, int cores, string content, string expected)
    {
        var seen = Observed("w1") with { Mode = mode, Cores = cores, Threads = cores, Disks = [Small, Large with { Content = content }] };

        var gaps = DraftBlockers.Find(
            Draft([Node("10.0.0.21", NodeRole.Worker, seen)]) with
            {
                Validator = new("agave", PublicCluster.Find("testnet")!, "", []),
            }
        );

        Assert.Contains(expected, Assert.Single(gaps).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("fe80::21/64")]
    [InlineData("2a01:4f8::21/64")]
    public void A_validator_on_a_node_with_IPv6_gets_the_RPC_Service(string address)
    {
        var nic = Subjects.Nic("eth0", "10.0.0.21", 1500) with { Addresses = ["10.0.0.21/24", address] };
        var worker = Node("10.0.0.21", NodeRole.Worker, Observed("w1") with { Links = [nic] });
        var draft = Draft([Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1")), worker]);

        var text = SpecWriter.Write(draft with { Validator = new("agave", PublicCluster.Find("testnet")!, "", []) });

        Assert.Contains("rpcService: true", text.Split('\n', StringSplitOptions.TrimEntries));
    }

    [Theory]
    [InlineData("mlx5_core", 9000, 96, false, 4, null)]
    [InlineData("ice", 1500, 32, false, null, null)]
    [InlineData("ixgbe", 1500, 64, false, 4, null)]
    [InlineData("ixgbe", 1500, 96, false, 4, "tcx")]
    [InlineData("igb", 9000, 32, false, 4, "tcx")]
    [InlineData("bnx2x", 1500, 32, true, 4, "tcx")]
    public void A_profile_asks_nothing_that_the_driver_refuses(string driver, int mtu, int cores, bool hasVlan, int? queues, string? slot)
    {
        var nic = Subjects.Nic("eth0", hasVlan ? null : "10.0.0.21", mtu, driver: driver);
        var vlan = Subjects.Over("vlan", "eth0.7", "10.0.0.21", mtu, 3, nic.Index) with { VlanId = 7 };
        var seen = Observed("w1") with { Cores = cores, Threads = 2 * cores, Links = hasVlan ? [nic, vlan] : [nic] };
        var worker = Node("10.0.0.21", NodeRole.Worker, seen) with { Queues = new Dictionary<string, int> { ["eth0"] = 63 } };
        var first = Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1") with { Links = [Subjects.Nic("eth0", "10.0.0.11", mtu)] });

        var text = SpecWriter.Write(Draft([first, worker])).Replace("#profile:", "profile:", StringComparison.Ordinal);

        var layout = SpecReader.Read("cluster.yaml", text).Spec!.Nodes[1].Layout!;
        Assert.Equal((queues, slot), (layout.Nic?.Queues, layout.XdpSlot));
    }

    [Fact]
    public void Firedancer_chooses_the_number_of_queues_itself()
    {
        var seen = Observed("w1") with { Cores = 32, Threads = 64, Links = [Subjects.Nic("eth0", "10.0.0.21", 1500, driver: "mlx5_core")] };
        var worker = Node("10.0.0.21", NodeRole.Worker, seen) with
        {
            Queues = new Dictionary<string, int> { ["eth0"] = 63 },
            Client = ValidatorClient.Firedancer,
        };

        var text = SpecWriter.Write(Draft([Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1")), worker]));

        Assert.Contains("client: firedancer", text, StringComparison.Ordinal);
        Assert.DoesNotContain("queues:", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_disk_on_USB_or_with_an_ISO_is_the_last_choice()
    {
        var (usb, iso) = (Stick with { Size = 32_000_000_000, IsUsb = true }, Stick with { Size = 30_000_000_000, Content = "iso9660" });

        Assert.Equal(Large, InstallDiskGuess.Choose([iso, usb, Large]));
        Assert.Equal(usb, InstallDiskGuess.Choose([iso, usb]));
    }

    [Fact]
    public void A_small_machine_has_two_CPUs_for_packets()
    {
        var worker = Node("10.0.0.21", NodeRole.Worker, Observed("w1") with { Cores = 4, Threads = 4 }) with
        {
            Client = ValidatorClient.Agave,
        };

        var text = SpecWriter.Write(Draft([Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1")), worker]));

        Assert.Equal("0-1", $"{SpecReader.Read("cluster.yaml", text).Spec!.Nodes[1].Layout!.Cpus!.Network}");
    }

    [Fact]
    public void Arguments_of_the_booted_image_are_kept_without_secrets_also_for_a_further_node()
    {
        string[] arguments = ["net.ifnames=0", "console=ttyS0,115200", "ip=dhcp", "isolcpus=2", "vendor.token=abc"];
        var boot = new BootObservation
        {
            Cmdline = "talos.platform=hcloud",
            SchematicId = "1",
            Schematic = new() { KernelArguments = arguments },
        };
        var node = Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1")) with { Detail = new() { BootedImage = boot } };

        var spec = SpecReader.Read("cluster.yaml", SpecWriter.Write(Draft([node]))).Spec!;

        Assert.Equal(arguments[..2], spec.Nodes[0].KernelArgs);
        Assert.Equal(["the kernel argument vendor.token"], DraftImage.Read(node).Lost);
        Assert.Matches("(?s)platform: hcloud.*net.ifnames=0", NodeDraft.Write(spec, [node], profile: null));
    }

    [Fact]
    public void The_arguments_of_a_schematic_with_unsupported_settings_come_from_the_command_line()
    {
        var boot = new BootObservation { Cmdline = "talos.platform=metal initrd=x iommu=pt", SchematicId = "1" };
        var node = Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1")) with { Detail = new() { BootedImage = boot } };

        Assert.Equal(["iommu=pt"], SpecReader.Read("cluster.yaml", SpecWriter.Write(Draft([node]))).Spec!.Nodes[0].KernelArgs);
        Assert.Equal(["any other settings of schematic 1"], DraftImage.Read(node).Lost);
    }

    [Fact]
    public void The_naming_of_NICs_is_kept_from_a_boot_loaders_line_and_named_where_it_is_left_out()
    {
        var boot = new BootObservation { Cmdline = "talos.platform=metal initrd=x net.ifnames=0" };
        var node = Node("10.0.0.11", NodeRole.ControlPlane, Observed("cp1")) with { Detail = new() { BootedImage = boot } };
        var image = DraftImage.Read(node);

        Assert.Equal(["net.ifnames=0"], SpecReader.Read("cluster.yaml", SpecWriter.Write(Draft([node]))).Spec!.Nodes[0].KernelArgs);
        Assert.Equal(["siderolabs/intel-ice-firmware", "net.ifnames=0"], image.ListBeyond(image.LimitTo([])));
    }

    [Fact]
    public void Machines_that_are_reached_by_IPv6_get_pods_with_IPv6()
    {
        var text = SpecWriter.Write(Draft([Node("2001:db8::11", NodeRole.ControlPlane, Observed("cp1"))]));

        Assert.Equal(["10.244.0.0/16", "fd00:10:244::/48"], SpecReader.Read("cluster.yaml", text).Spec!.Network.PodCidrs);
    }

    private static SpecDraft Draft(IReadOnlyList<DraftNode> nodes) =>
        new()
        {
            Name = "prod",
            Talos = new ReleaseVersion(1, 13, 9),
            Kubernetes = new ReleaseVersion(1, 35, 0),
            OperatorCidrs = ["192.0.2.0/24"],
            Nodes = nodes,
        };

    private static DraftNode Node(string address, NodeRole role, NodeObservation observed) =>
        new()
        {
            Address = address,
            Role = role,
            Observation = observed,
        };

    private static NodeObservation Observed(string name) =>
        new()
        {
            Name = name,
            Mode = NodeMode.Maintenance,
            Uuid = "4C4C4544-0042-3510-8053-B4C04F4D5331",
            Serial = "7391042",
            Macs = ["52:54:00:aa:bb:01"],
            Links =
            [
                new LinkObservation("enp1s0", "52:54:00:aa:bb:01", 1500, true, "ice", 25000, ["10.0.0.11/24"]),
                new LinkObservation("enp2s0", "52:54:00:aa:bb:02", 1500, true, "ice", 0, []),
            ],
            Fingerprint = "DPEVy4oUQG3rjFBbH4lYGQFFXmUXJ4tXqXIKfWfZB2c=",
            Disks = [Small],
        };
}
