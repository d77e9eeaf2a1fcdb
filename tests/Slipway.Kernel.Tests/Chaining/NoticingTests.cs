using Slipway.Agent.Filtering;
using Slipway.Testing.Kernel;
using Slipway.Xdp.Chaining;

namespace Slipway.Kernel.Tests.Chaining;

/// <summary>How a follower learns that it has to look: the kernel tells of programs that are loaded.</summary>
public sealed class NoticingTests : ChainedSlot
{
    private static readonly TimeSpan s_never = TimeSpan.FromDays(20);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_oneTry = TimeSpan.FromSeconds(5);

    [Fact]
    public void An_update_is_followed_without_the_periodic_look_since_its_program_was_heard_to_be_loaded()
    {
        using var first = new OwnerProgram("cil_xdp_entry", OwnerProgram.Transmit);
        using var link = Attach(first);
        using var filter = Load();
        using var follower = new LinkChainer(filter, Pins);
        follower.Check(Veth.Nic);
        var index = Veth.Nic.Index;
        using var pacer = Veth.Node.Inside(() => new XdpSlotPoller(nics => follower.Check(nics.Find(index)!), interval: s_never));

        AssertInSomeTry("nobody looked after the update", () =>
        {
            using var second = new OwnerProgram("cil_xdp_entry", OwnerProgram.Drop);
            OwnerReplaces(link, second);
            return SpinWait.SpinUntil(() => NameOfProgramInSlot() == "slw_xdp_frags", s_oneTry);
        });

        Assert.Equal(OwnerProgram.Drop, VerdictOfSlot());
    }

    [Fact]
    public void After_a_load_it_is_looked_again_and_again_since_the_update_comes_later()
    {
        var looks = 0;
        using var pacer = new XdpSlotPoller(_ => Interlocked.Increment(ref looks), interval: s_never);

        AssertInSomeTry("one load did not bring ten looks", () =>
        {
            Volatile.Write(ref looks, 0);
            using var loaded = new OwnerProgram("cil_xdp_entry", OwnerProgram.Pass);
            return SpinWait.SpinUntil(() => Volatile.Read(ref looks) >= 10, s_oneTry);
        });
    }

    [Fact]
    public void A_load_on_any_CPU_is_heard()
    {
        for (var cpu = 0; cpu < Environment.ProcessorCount; cpu++)
        {
            using var loads = new ProgramLoads();
            Assert.True(loads.Hears);
            var there = cpu;
            var loading = new Thread(() =>
            {
                Libc.StayOn(there);
                using var loaded = new OwnerProgram("cil_xdp_entry", OwnerProgram.Pass);
            });
            loading.Start();

            Assert.True(loads.Wait(s_patience), $"a program loaded on CPU {cpu} was not heard");
            loading.Join();
        }
    }

    [Fact]
    public void Who_waits_is_woken_to_end()
    {
        using var loads = new ProgramLoads();

        // Other tests load programs too, which also ends a wait. So this thread waits many times.
        var waiting = new Thread(() => Enumerable.Range(0, 1000).ToList().ForEach(_ => loads.Wait(s_never))) { IsBackground = true };
        waiting.Start();

        loads.Wake();

        Assert.True(waiting.Join(s_patience), "a wait has not ended after the wake-up");
    }

    /// <summary>The pacer looks for one second after a load. A busy machine can stall that long, and then no wait would help.</summary>
    private static void AssertInSomeTry(string failure, Func<bool> attempt) =>
        Assert.True(Enumerable.Range(0, 6).Any(_ => attempt()), failure);
}
