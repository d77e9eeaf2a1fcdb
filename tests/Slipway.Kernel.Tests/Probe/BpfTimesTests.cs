using Slipway.Kernel.Tests.Machine;
using Slipway.Kernel.Tests.Xdp;
using Slipway.Testing.Kernel;
using Slipway.Xdp.Attaching;

namespace Slipway.Kernel.Tests.Probe;

public sealed class BpfTimesTests : NodeFilters
{
    [Fact]
    public async Task The_run_time_of_a_busy_filter_is_seen_and_measuring_it_leaves_no_setting_behind()
    {
        const string setting = "/proc/sys/kernel/bpf_stats_enabled";
        using var wire = new VethPair();
        wire.Node.Inside(() =>
        {
            using var node = Open();
            Guard(node).Attach(SlotPolicy.Own);
        });
        using var inbox = new UdpInbox(wire, 8001);
        var before = await File.ReadAllTextAsync(setting, TestContext.Current.CancellationToken);
        var measuring = Task.Run(() => Probes.Run(wire.Node, "bpf", "--seconds", "1").Bpf!);
        var sent = 0;
        while (!measuring.IsCompleted)
        {
            inbox.Send(100);
            sent += inbox.Waiting;
        }

        var xdp = Assert.Single((await measuring).Times, time => time.Hook == "xdp");
        Assert.True(sent > 0 && xdp.Runs > 0 && xdp.Nanoseconds > xdp.Runs, $"{xdp.Runs} runs in {xdp.Nanoseconds} ns, {sent} sent");
        Assert.Equal(before, await File.ReadAllTextAsync(setting, TestContext.Current.CancellationToken));
    }
}
