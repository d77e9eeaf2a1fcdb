using Slipway.Xdp;
using Slipway.Xdp.Reference;

namespace Slipway.Machines.Tests.Nics;

public abstract partial class NicTests
{
    [Fact]
    public async Task A_packet_gets_the_same_verdict_however_it_is_laid_out()
    {
        await machine.GuardAsync(1500, Cancellation);
        var before = await machine.Agent.IdleStatusAsync(Cancellation);
        var reference = new ReferenceFilter(await machine.Agent.TablesAsync(Cancellation));

        var runs = await GuestArrivals.Mixed.RunAsync(machine.Machine, Cancellation);

        Assert.Empty(runs.Where(run => run.Verdict != run.Arrival.Expect(reference).Verdict).Take(3));
        var packets = runs.SelectMany(run => Enumerable.Repeat(run.Arrival.Expect(reference), run.Arrival.OnTheWire.Count)).ToList();
        Assert.Equal(
            Lines(packets.CountBy(judgement => (judgement.Verdict, judgement.Role, judgement.Reason!.Value, judgement.Group))),
            Lines(await machine.Agent.CountedSinceAsync(before, packets.Count, Cancellation))
        );
    }

    /// <summary>A test run only names the redirect. A real one would make the kernel panic.</summary>
    [Fact]
    public async Task A_frame_without_a_linear_Ethernet_header_is_never_redirected()
    {
        await machine.GuardAsync(1500, Cancellation);
        await ConfigureAsync(
            more: """, "quarantine": {"cpus": "0"}""",
            limits: """{"roles": {"quic": {"unknown": {"source": {"packetsPerSecond": 1, "burst": 1}}}}}"""
        );
        try
        {
            var runs = await GuestArrivals.Shrinking.RunAsync(machine.Machine, Cancellation);

            var excess = runs.Where(run => run.Verdict != Verdict.Pass).Select(run => (run.Arrival.Layout.Linear >= 14, run.Verdict));
            Assert.Equal([(true, Verdict.Quarantine), (false, Verdict.Drop)], excess.Distinct());
        }
        finally
        {
            await ConfigureAsync();
        }
    }
}
