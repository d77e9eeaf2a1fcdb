using Slipway.Kernel.Tests.Machine;
using Slipway.Testing.Kernel;
using Slipway.Xdp.Interop;

namespace Slipway.Kernel.Tests.Xdp;

/// <summary>A search for an owner's link passes every link of the machine, also one that the kernel is just making.</summary>
[Collection(nameof(Alone))]
public sealed class LinkSearchTests
{
    private const uint DriverMode = 4; // XDP_FLAGS_DRV_MODE

    [Fact]
    public async Task A_search_bears_links_that_come_and_go()
    {
        using var wire = new VethPair();
        using var owner = new OwnerProgram("cil_xdp_entry", OwnerProgram.Pass);
        var nic = (uint)wire.Nic.Index;
        var attaching = Task.Run(
            () =>
                wire.Node.Inside(() =>
                {
                    for (var made = 0; made < 50; )
                    {
                        // The slot is still taken while the search has the former link open.
                        var errno = Bpf.TryLinkXdp(owner.Handle, nic, DriverMode, out var link);
                        Assert.Contains(errno, (int[])[0, Errno.Busy]);
                        made += link is null ? 0 : 1;
                        link?.Dispose();
                    }
                }),
            TestContext.Current.CancellationToken
        );

        try
        {
            while (!attaching.IsCompleted)
            {
                Assert.Null(Bpf.OpenXdpLink(_ => false));
            }
        }
        finally
        {
            await attaching;
        }
    }
}
