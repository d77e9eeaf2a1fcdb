using System.Text.Json.Nodes;
using Slipway.Cli;
using Slipway.Core.Installers;
using Slipway.Integration.Tests.Extension;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

public sealed class BootScriptTests
{
    private const string Static = "interface: {name: eth0, addresses: [203.0.113.11/31], gateway: 203.0.113.10}";

    [Theory]
    [InlineData("", "console=tty0")]
    [InlineData("interface: {name: eth0}", "console=tty0")]
    [InlineData(Static, "ip=203.0.113.11::203.0.113.10:255.255.255.254::eth0:off")]
    [InlineData(
        Static + ", privateInterface: {name: eth0, vlan: {id: 4000, addresses: [10.0.0.11/24]}}",
        "console=tty0 ip=203.0.113.11::203.0.113.10:255.255.255.254::eth0:off"
    )]
    [InlineData(
        "interface: {name: eth0, vlan: {id: 7, addresses: [203.0.113.11/24], gateway: 203.0.113.1}}",
        "vlan=eth0.7:eth0 ip=203.0.113.11::203.0.113.1:255.255.255.0::eth0.7:off"
    )]
    [InlineData("interface: {name: eth0, vlan: {id: 7}}", "vlan=eth0.7:eth0 ip=eth0.7:dhcp")]
    [InlineData(
        "interface: {name: bond0, addresses: [203.0.113.11/32], gateway: 198.51.100.1, bond: {lacpRate: fast, members: "
            + "[{mac: '0c:42:a1:00:00:01'}, {mac: '0c:42:a1:00:00:02'}]}}",
        "bond=bond0:enx0c42a1000001,enx0c42a1000002:mode=802.3ad,miimon=100,lacp_rate=fast "
            + "ip=203.0.113.11::198.51.100.1:255.255.255.255::bond0:off"
    )]
    // Reached over the private link; the way out is the other.
    [InlineData(
        "interface: {name: eth0, addresses: [198.51.100.5/24], gateway: 198.51.100.1}, "
            + "privateInterface: {name: eth1, addresses: [203.0.113.11/24]}",
        "ip=203.0.113.11:::255.255.255.0::eth1:off ip=198.51.100.5::198.51.100.1:255.255.255.0::eth0:off"
    )]
    public async Task A_node_boots_its_Talos_with_the_network_of_the_spec(string keys, string arguments)
    {
        var run = await RunAsync(keys, "cp1 --only ipxe");

        var files = $"https://pxe.factory.talos.dev/image/{Schematic.Empty.Id}/v1.13.9";
        Assert.True(run.ExitCode == 0, run.Error);
        Assert.StartsWith(
            $"#!ipxe\nimgfree\nkernel {files}/kernel-amd64 initrd=initramfs-amd64.xz talos.platform=metal slab_nomerge pti=on ",
            run.Out
        );
        Assert.EndsWith($" {arguments}\ninitrd {files}/initramfs-amd64.xz\nboot\n", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_address_needs_no_spec_and_goes_to_the_link_that_iPXE_uses()
    {
        using var folder = new CommandFolder();
        File.Delete(folder.At("cluster.yaml"));

        var run = await folder.Run("boot-script", "2001:db8::2/64", "--gateway", "fe80::1");

        Assert.Contains($"/{VersionTable.Known.Talos.Last.Newest}/kernel-amd64 ", run.Out, StringComparison.Ordinal);
        Assert.Contains(" ip=[2001:db8::2]::[fe80::1]:64::enx${netX/mac:hexraw}:off\n", run.Out, StringComparison.Ordinal);
        Assert.Contains("\nkexec -e\n", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_a_version_that_nobody_chose_is_reported()
    {
        using var folder = new CommandFolder();
        File.Delete(folder.At("cluster.yaml"));
        var newest = $"{VersionTable.Known.Talos.Last.Newest}";

        var byDefault = await folder.Run("boot-script");
        var byOption = await folder.Run("boot-script", "--talos-version", newest);
        var bySpec = await RunAsync("", "cp1");

        Assert.Contains(newest, byDefault.Error, StringComparison.Ordinal);
        Assert.Contains("--talos-version", byDefault.Error, StringComparison.Ordinal);
        Assert.Equal(byOption.Out, byDefault.Out);
        Assert.DoesNotContain("--talos-version", byOption.Error + bySpec.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_Secure_Boot_the_address_is_built_into_a_signed_image()
    {
        var result = JsonNode.Parse((await RunAsync(Static, "203.0.113.11 -o json", ", secureBoot: true")).Out)!;

        var schematic = new Schematic { KernelArguments = ["ip=203.0.113.11::203.0.113.10:255.255.255.254::eth0:off"] };
        Assert.EndsWith(
            $"/{schematic.Id}/v1.13.9/metal-amd64-secureboot-uki.efi\nboot\n",
            (string?)result["ipxe"],
            StringComparison.Ordinal
        );
        Assert.Null(result["rescue"]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(22)]
    public async Task A_shell_registers_the_firmware_and_starts_Talos_only_after_both_downloads(int download)
    {
        var run = await RunAsync("", "203.0.113.7/29 --gateway 203.0.113.1 --only rescue", ", extensions: [siderolabs/bnx2-bnx2x]");
        var standIns = $$"""
            mktemp() { echo .; }
            sync() { :; }
            ip() { case "$*" in
                "-4 route"*) echo "default via 203.0.113.1 dev eth3 proto static";;
                *"link show dev eth3") echo "2: eth3: <UP> mtu 1500 link/ether 0c:42:a1:00:00:01 brd ff:ff:ff:ff:ff:ff";;
            esac; }
            curl() { case "$*" in *schematics) cat;; *) echo "get $4"; return {{download}};; esac; }
            kexec() { printf '<%s>' "$@"; }
            """;

        var said = await OtherProgram.RunAsync("sh", "-c", $"{standIns}\n{run.Out}true");

        var schematic = new Schematic { Extensions = ["siderolabs/bnx2-bnx2x"] };
        Assert.Contains($"{schematic.ToYaml()}get https://factory.talos.dev/image/{schematic.Id}/v1.13.9/kernel-amd64", said);
        Assert.Equal(download == 0, said.Contains(" ip=203.0.113.7::203.0.113.1:255.255.255.248::enx0c42a1000001:off><-e>"));
        Assert.Equal(download == 0, said.Contains("<-l>"));
    }

    [Theory]
    [InlineData("", "w9", "the spec has no node 'w9'")]
    [InlineData("", "203.0.113.99", "an address with its prefix length")]
    [InlineData("", "203.0.113.0/24", "is not a machine's address")]
    [InlineData("", "203.0.113.9/24 --gateway fe80::1", "cannot be the gateway")]
    [InlineData("", "cp1 --gateway 203.0.113.1", "need a static address")]
    [InlineData("", "--talos-version v1.9.0", "is not supported")]
    [InlineData("interface: {name: bond0, bond: {members: [{pci: '0000:81:00.0'}, {pci: '0000:81:00.1'}]}}", "cp1", "by its PCI address")]
    public async Task What_cannot_boot_is_not_printed(string keys, string arguments, string expected)
    {
        var run = await RunAsync(keys, arguments);

        Assert.Equal((ExitCodes.BadInput, ""), (run.ExitCode, run.Out));
        Assert.Contains(expected, run.Error, StringComparison.Ordinal);
    }

    private static async Task<CliRun> RunAsync(string keys, string arguments, string talos = "")
    {
        using var folder = new CommandFolder(
            $$"""
            name: lab
            endpoint: https://203.0.113.11:6443
            talos: {version: v1.13.9{{talos}}}
            kubernetes: {version: v1.35.9}
            nodes:
              - {name: cp1, address: 203.0.113.11, role: controlplane, install: {serial: A}, {{keys}}}
            """
        );
        return await folder.Run(["boot-script", .. arguments.Split(' ')]);
    }
}
