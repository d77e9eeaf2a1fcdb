using Slipway.Core.Configs;
using Slipway.Core.Daemon;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig;
using Slipway.Talos.Cosi;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Spec.Layouts;

/// <summary>The system that a machine boots after its install, and the kernel arguments that it has there.</summary>
public sealed class FirstBootTests
{
    private const string Stock = "ghcr.io/siderolabs/installer:v1.13.9";
    private const string EmptyId = "376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba";

    [Fact]
    public void The_first_installer_has_the_network_arguments_except_possible_secrets()
    {
        var spec = ReadSpec("installerArchive: a.tar, kernelArgs: [net.ifnames=0, 'vlan=eth0.7:eth0', vendor.token=abc, ip=10.9.8.7]");

        Assert.Equal(["net.ifnames=0", "vlan=eth0.7:eth0"], NodeImage.Select(spec, spec.Nodes[0]).ReferenceSchematic?.KernelArguments);
        var desired = Sample.Desired(1, 0) with { Spec = spec };
        var install = Assert.Single(ConfigPlanner.ControlPlanes(desired, Observe(Sample.Maintenance(spec.Nodes[0]))));
        Assert.Matches("factory.talos.dev.*: net.ifnames, vlan$", install.Consequences[^1]);
    }

    [Theory]
    [InlineData("transparent_hugepage=never", false)]
    [InlineData("mitigations=off", false)]
    [InlineData("nosmt", false)]
    [InlineData("iommu=pt", false)]
    [InlineData("hugepages=16", false)]
    [InlineData("isolcpus=4-7", false)]
    [InlineData("nohz_full=4-7", false)]
    [InlineData("rcu_nocbs=4-7", false)]
    [InlineData("amd_pstate=passive", false)]
    [InlineData("intel-pstate=disable", false)]
    [InlineData("processor.max_cstate=1", false)]
    [InlineData("idle=poll", false)]
    [InlineData("numa_balancing=disable", false)]
    [InlineData("audit=0", false)]
    [InlineData("nmi_watchdog=0", false)]
    [InlineData("tsc=reliable", false)]
    [InlineData("skew_tick=1", false)]
    [InlineData("preempt=none", false)]
    [InlineData("console=ttyS0", false)]
    [InlineData("nvme_core.default_ps_max_latency_us=0", true)]
    [InlineData("talos.device.settle_time=3m", true)]
    [InlineData("pcie_aspm=off", true)]
    [InlineData("qlcnic.auto_fw_reset=0", true)]
    [InlineData("net.naming-scheme=latest", true)]
    [InlineData("net.ifnames=0", true)]
    [InlineData("ixgbe.allow_unsupported_sfp=1", true)]
    [InlineData("intel_iommu=off", true)]
    public void Only_an_argument_that_the_boot_or_the_network_may_need_makes_the_factory_necessary(string argument, bool needsFactory)
    {
        var spec = ReadSpec($"installerArchive: a.tar, kernelArgs: [nowatchdog, '{argument}']");

        var image = NodeImage.Select(spec, spec.Nodes[0]);

        Assert.Equal(needsFactory, image.Reference != Stock);
        Assert.Equal(needsFactory ? [argument] : null, image.ReferenceSchematic?.KernelArguments);
    }

    [Theory]
    [InlineData("nosmt", true)]
    [InlineData("nosmt=force", true)]
    [InlineData("mitigations=auto,nosmt", true)]
    [InlineData("l1tf=full,force", true)]
    [InlineData("mds=full", false)]
    [InlineData("mitigations=off", false)]
    public void A_kubelet_that_may_pin_CPUs_starts_with_its_final_CPUs(string argument, bool isInFirstInstaller)
    {
        var spec = ReadSpec($"installerArchive: a.tar, kernelArgs: ['{argument}']");
        var node = spec.Nodes[0];
        var cpus = new CpuLayoutSpec { Housekeeping = new CpuSet([0, 1]), Workload = new CpuSet([2, 3]) };
        ClusterSpec[] pinning =
        [
            spec with
            {
                Nodes =
                [
                    node with
                    {
                        Layout = new() { Name = "p", Cpus = cpus },
                    },
                ],
            },
            spec with
            {
                Patches = [new("kubelet.yaml", Inline: null, Line: 1)],
            },
            spec with
            {
                Configs = new() { ControlPlane = "controlplane.yaml" },
            },
        ];

        Assert.Equal(Stock, NodeImage.Select(spec, node).Reference);
        Assert.All(pinning, other => Assert.Equal(isInFirstInstaller, NodeImage.Select(other, other.Nodes[0]).Reference != Stock));
    }

    [Theory]
    [InlineData]
    [InlineData("net.ifnames=0", "nosmt")]
    public void Another_change_keeps_the_first_installer_of_a_previous_release(params string[] previousArguments)
    {
        var spec = ReadSpec("installerArchive: a.tar, kernelArgs: [net.ifnames=0, nosmt]");
        var node = spec.Nodes[0];
        var previous = FirstInstallerWith(previousArguments);
        var desired = Render(spec, NodeImage.Select(spec, node).Reference, "  nodeLabels: {rack: a}\n");
        var seen = Sample.Configured(Render(spec, previous), node);

        var action = Assert.Single(ConfigPlanner.ControlPlanes(desired, Observe(seen)));

        Assert.StartsWith("machine.nodeLabels", Assert.Single(action.Changes).Path, StringComparison.Ordinal);
        Assert.Equal(previous, InstallImages.In(ConfigPlanner.Wanted(desired, node, seen, desired.Configs[node.Name])));
    }

    [Theory]
    [InlineData]
    [InlineData("net.ifnames=0", "nosmt")]
    public void The_checksums_of_a_previous_release_still_identify_the_spec(params string[] previousArguments)
    {
        const string Keys = "installerArchive: a.tar, kernelArgs: [net.ifnames=0, nosmt]";
        var spec = ReadSpec(Keys);
        var desired = Render(spec, NodeImage.Select(spec, spec.Nodes[0]).Reference);

        // A first installer that the spec names is hashed as it is rendered, as every first installer was in previous releases.
        var installer = FirstInstallerWith(previousArguments);
        var previous = Render(ReadSpec($"{Keys}, installer: '{installer}'"), installer);
        var applied = new AppliedSpec(SpecChecksum.ForAll(previous), "", new("up", "operator", default));
        var stored = new DaemonRecord
        {
            Spec = applied.Checksum,
            Applied = applied,
            Rested = SpecChecksum.ForWhole(previous),
        };

        var record = SpecChecksum.Migrate(stored.WithApplied(SpecParts.Hash(previous)), desired);

        Assert.True(SpecChecksum.Matches(desired, applied.Checksum));
        Assert.False(SpecChecksum.Matches(Render(spec, installer, "  nodeLabels: {rack: a}\n"), applied.Checksum));
        Assert.Equal(SpecChecksum.ForAll(desired), record.Spec);
        Assert.Equal(SpecChecksum.ForWhole(desired), record.Rested);
        Assert.Null(RepairBlocks.FindHold(record, SpecChecksum.ForAll(desired)));
        Assert.False(new RepairRules(desired, ObservedState.Nothing, record).IsNew("cp1"));
    }

    [Theory]
    [InlineData(Stock, 0)]
    [InlineData("r.example/drifted:v1.13.9", 1)]
    public void A_node_that_was_installed_without_the_arguments_needs_no_change(string live, int actions)
    {
        var spec = ReadSpec("installerArchive: a.tar, kernelArgs: [net.ifnames=0]");
        var desired = Render(spec, NodeImage.Select(spec, spec.Nodes[0]).Reference);
        var seen = Sample.Configured(Render(spec, live), spec.Nodes[0]);

        Assert.Equal(actions, ConfigPlanner.ControlPlanes(desired, Observe(seen)).Count);
    }

    [Theory]
    [InlineData("eth0", "installerArchive: a.tar, kernelArgs: [net.ifnames=0]", null)]
    [InlineData("eth0", "platform: nocloud", null)]
    [InlineData("eth0", "installer: 'r.example/unknown:v1.13.9'", null)]
    [InlineData("eth0", "platform: metal", "add net.ifnames=0 to")]
    [InlineData("eth0", $"installer: '{Stock}', installerArchive: a.tar, kernelArgs: [net.ifnames=0]", "remove 'installer")]
    [InlineData("enp1s0", "kernelArgs: [net.ifnames=0]", "boot the machine with net.ifnames=0")]
    [InlineData("eth0", $"installer: 'f.example/nocloud-installer/{EmptyId}:v1.13.9', installerArchive: a.tar", "platform: nocloud")]
    public void A_predictable_failure_is_refused_before_the_install(string nic, string talos, string? hint)
    {
        var desired = Sample.Desired(1, 0) with { Spec = ReadSpec(talos, nic) };
        var blank = new NodeObservation
        {
            Name = "cp1",
            Mode = NodeMode.Maintenance,
            Links = [Subjects.Nic(nic, null, 1500, driver: "mlx5_core")],
            BootMedium = new() { Cmdline = nic == "eth0" ? "console=tty0 net.ifnames=0" : "console=tty0" },
        };

        var refusals = ImageRefusals.Find(desired, Observe(blank)).ToList();

        Assert.Equal(hint is null ? 0 : 1, refusals.Count);
        Assert.All(refusals, refusal => Assert.Contains(hint!, refusal.Hint, StringComparison.Ordinal));
    }

    [Fact]
    public void Firmware_arguments_are_read_from_the_SMBIOS_table() =>
        Assert.Equal(["nosmt", "a=b"], FirmwareArguments.Parse("QEMU\0\0\u0002io.systemd.stub.kernel-cmdline-extra=nosmt a=b\0other\0\0"));

    [Theory]
    [InlineData("talos.platform=metal console=tty0 pti=on console=ttyS0 nosmt", "console=ttyS0 nosmt")]
    [InlineData("talos.platform=metal console=tty0 console=ttyS0 pti=on nosmt", "")]
    [InlineData("talos.platform=metal pti=on console=ttyS0", "")]
    public void Without_the_table_only_an_appended_console_reveals_firmware_arguments(string cmdline, string expected) =>
        Assert.Equal(expected, string.Join(' ', FirmwareArguments.InferFromOrder(cmdline)));

    private static string FirstInstallerWith(string[] arguments) =>
        arguments.Length == 0 ? Stock : $"factory.talos.dev/metal-installer/{new Schematic { KernelArguments = arguments }.Id}:v1.13.9";

    private static DesiredState Render(ClusterSpec spec, string installer, string more = "") =>
        Sample.Desired(1, 0) with
        {
            Spec = spec,
            Configs = new Dictionary<string, Sensitive> { ["cp1"] = new($"machine:\n  install:\n    image: {installer}\n{more}") },
        };

    private static ObservedState Observe(NodeObservation seen) =>
        ObservedState.Nothing with
        {
            Nodes = new Dictionary<string, NodeObservation> { [seen.Name] = seen },
        };

    private static ClusterSpec ReadSpec(string talos, string nic = "eth0")
    {
        var read = SpecReader.Read(
            "cluster.yaml",
            $$"""
            name: lab
            endpoint: https://10.0.0.11:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.33.4}
            network: {operatorCIDRs: [192.0.2.0/24]}
            nodes:
              - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: A},
                 interface: {name: {{nic}} }, talos: { {{talos}} } }
            """
        );
        Assert.False(read.HasErrors, string.Join('\n', read.Findings));
        return read.Spec!;
    }
}
