using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig;

namespace Slipway.Core.Tests.Subsystems.Machines.Upgrades;

/// <summary>A new image loses nothing unasked.</summary>
public sealed class ImageLossesTests
{
    private const string Id = "376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba";

    /// <summary>As Talos 1.13.9 boots.</summary>
    private const string Plain =
        "talos.platform=metal console=tty0 init_on_alloc=1 slab_nomerge pti=on consoleblank=0 nvme_core.io_timeout=4294967295 "
        + "printk.devkmsg=on selinux=1 module.sig_enforce=1 proc_mem.force_override=never";

    [Theory]
    [InlineData("", "Secure Boot")]
    [InlineData("talos: {secureBoot: true}", null)]
    [InlineData($"talos: {{installer: 'factory.talos.dev/metal-installer-secureboot/{Id}:v1.13.9'}}", null)]
    [InlineData($"talos: {{installer: 'factory.talos.dev/metal-installer/{Id}:v1.13.9', secureBoot: true}}", "Secure Boot")]
    [InlineData(
        $"talos: {{installer: 'factory.talos.dev/metal-installer-secureboot/{Id}:v1.13.9', installerArchive: a.tar}}",
        "Secure Boot"
    )]
    [InlineData("talos: {installer: 'r.example/mine:v1.13.9'}", "Secure Boot")]
    [InlineData("talos: {installer: 'r.example/mine:v1.13.9', secureBoot: true}", null)]
    public void Secure_Boot_stays(string node, string? lost) =>
        Assert.Equal(lost, Lost(node, new() { SecureBoot = true, Cmdline = $"{Plain} lockdown=confidentiality" }));

    [Theory]
    [InlineData("BOOT_IMAGE=/A/vmlinuz initrd=initrd", "", "", null)]
    [InlineData("net.ifnames=0 init_on_alloc=0", "", "", "the kernel arguments net.ifnames=0, init_on_alloc=0")]
    [InlineData("net.ifnames=0", "talos: {installerArchive: a.tar}", "", "the kernel argument net.ifnames=0")]
    [InlineData("net.ifnames=0", "talos: {kernelArgs: [net.ifnames=0]}", "", null)]
    [InlineData("iommu=pt", "talos: {kernelArgs: [iommu=off]}", "", null)]
    [InlineData("net.ifnames=0", "", ", dropKernelArgs: [net.ifnames]", null)]
    [InlineData("isolcpus=2-7", "profile: agave", "", "the kernel argument isolcpus=2-7")]
    [InlineData("isolcpus=2-7", "profile: agave, talos: {kernelArgs: [isolcpus=2-7]}", "", null)]
    [InlineData("nohz_full=2-7", "profile: divided", "", null)]
    [InlineData("isolcpus=2-7", "", "", null)]
    [InlineData("vlan=a.1:a vlan=a.2:a", "talos: {kernelArgs: ['vlan=a.2:a']}", "", "the kernel argument vlan=***")]
    [InlineData("vlan=a.1:a vlan=a.2:a", "talos: {kernelArgs: ['vlan=a.2:a']}", ", dropKernelArgs: [vlan]", null)]
    [InlineData("console=ttyS0", "", "", "the kernel argument console=ttyS0")]
    public void A_kernel_argument_goes_only_when_the_spec_says_so(string added, string node, string talos, string? lost) =>
        Assert.Equal(lost, Lost(node, new() { Uki = true, Cmdline = $"{Plain} {added}" }, talos));

    [Theory]
    [InlineData("nocloud-installer", null)]
    [InlineData("metal-installer", "the kernel argument talos.platform=nocloud")]
    public void The_platform_stays(string installer, string? lost) =>
        Assert.Equal(
            lost,
            Lost(
                $"talos: {{installer: 'factory.talos.dev/{installer}/{Id}:v1.13.9'}}",
                new()
                {
                    Uki = true,
                    SchematicId = Id,
                    Cmdline = "talos.platform=nocloud console=tty1 net.ifnames=0",
                }
            )
        );

    [Theory]
    [InlineData("1.11.6", false, null)]
    [InlineData("1.11.6", true, "the kernel arguments net.ifnames=0, iommu=pt")]
    [InlineData("1.13.2", false, "the kernel argument iommu=pt")]
    public void GRUB_keeps_the_arguments_of_the_config_up_to_Talos_1_12(string runs, bool uki, string? lost) =>
        Assert.Equal(
            lost,
            Lost("", new() { Uki = uki, Cmdline = $"{Plain} net.ifnames=0 iommu=pt" }, "", runs, "install: {extraKernelArgs: [iommu=pt]}")
        );

    [Theory]
    [InlineData("", "the kernel argument iommu=pt")]
    [InlineData("install: {grubUseUKICmdline: false}", "the kernel argument iommu=pt")]
    [InlineData("install: {grubUseUKICmdline: true}", "the kernel argument console=ttyS0")]
    [InlineData("install: {\"grubUseUKICmdline\":  True}", "the kernel argument console=ttyS0")]
    public void From_Talos_1_13_on_GRUB_takes_the_arguments_of_the_image_only_if_the_config_says_so(string machine, string lost) =>
        Assert.Equal(
            lost,
            Lost(
                "talos: {kernelArgs: [iommu=pt]}",
                new() { Uki = false, Cmdline = $"{Plain} console=ttyS0 iommu=pt" },
                "",
                "1.13.2",
                machine
            )
        );

    [Fact]
    public void All_losses_are_told_at_once_and_without_secrets()
    {
        var boot = new BootObservation
        {
            Uki = true,
            SecureBoot = true,
            Extensions = [new("nvme-cli", "1")],
            Schematic = new Schematic { KernelArguments = ["siderolink.api=https://omni.example?jointoken=abc"] },
        };

        Assert.Equal($"Secure Boot and the extension nvme-cli and the kernel argument siderolink.api={Sensitive.Mask}", Lost("", boot));
    }

    [Fact]
    public void A_node_does_not_repeat_an_argument_of_its_CPU_layout() =>
        Assert.Contains(Read("profile: divided, talos: {kernelArgs: [isolcpus=1]}", "").Findings, finding =>
            finding.Message == "isolcpus is set by the CPU layout"
        );

    private static string? Lost(string node, BootObservation boot, string talos = "", string runs = "1.13.2", string machine = "")
    {
        var read = Read(node, talos);
        Assert.False(read.HasErrors, string.Join('\n', read.Findings));
        var seen = UpgradePlannerTests.Seen(UpgradePlannerTests.Desired(), boot, runs) with { Config = new($"machine: {{{machine}}}") };
        return UpgradeRefusals.Find(read.Spec!, read.Spec!.Nodes[1], seen)?.Message.Split("would remove ")[1];
    }

    private static SpecResult Read(string node, string talos) =>
        SpecReader.Read(
            "cluster.yaml",
            $$"""
            name: lab
            endpoint: https://10.0.0.10:6443
            talos: {version: v1.13.9{{talos}} }
            kubernetes: {version: v1.33.4}
            network: {operatorCIDRs: [192.0.2.0/24]}
            policies: {gossip: 8000-8030}
            profiles:
              divided: {client: agave, cpus: {housekeeping: 0-1, network: 2-3, workload: 4-31} }
            nodes:
              - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: A} }
              - {name: w1, address: 10.0.0.21, role: worker, install: {serial: B}, {{node}} }
            """
        );
}
