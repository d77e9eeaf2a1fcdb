using System.Net;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Versions;
using Slipway.Machines.Tests.Booting;
using Slipway.Testing.Kernel;

namespace Slipway.Machines.Tests;

public sealed class IpxeTests
{
    [Fact]
    public void Real_iPXE_starts_the_kernel_with_the_address_for_its_NIC_and_without_the_hosters_images()
    {
        var address = BootNetwork.ForAddress(
            new Cidr(IPAddress.Parse("203.0.113.11"), 31),
            IPAddress.Parse("203.0.113.10"),
            BootNetwork.BootLink
        );
        var scripts = new BootScripts("127.0.2.100", new ReleaseVersion(1, 13, 9), "amd64")
        {
            KernelArguments = ["console=ttyS0", "panic=-1", "quiet", address],
        };

        var console = Programs.Run(
            "bash",
            Path.Combine(MachineParts.Root, "tests/netboot.sh"),
            scripts.Ipxe,
            $"image/{Schematic.Empty.Id}/v1.13.9"
        );

        const string Expected =
            "command line: initrd=initramfs-amd64.xz talos.platform=metal slab_nomerge pti=on init_on_alloc=1 consoleblank=0 "
            + "printk.devkmsg=on console=tty0 console=ttyS0 panic=-1 quiet "
            + "ip=203.0.113.11::203.0.113.10:255.255.255.254::enx525400abcdef:off\r\n"
            + "files: /busybox /dev /init /proc /root\r\n";
        Assert.True(console.Contains(Expected, StringComparison.Ordinal), console);
    }
}
