using System.Text.RegularExpressions;
using Slipway.Xdp;
using Slipway.Xdp.Reference;
using Slipway.Xdp.Status;

namespace Slipway.Machines.Tests.Nics;

/// <summary>The filter and its agent on one kernel, before NICs whose drivers differ in what they can do.</summary>
[TestCaseOrderer(typeof(ByMtu))]
public abstract partial class NicTests(GuardedMachine machine)
{
    /// <summary>
    /// Frames at a time: an emulated NIC drops what its ring has no room for, as a real one does, and the smallest has 256 places.
    /// </summary>
    private protected const int Window = 100;

    private protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_kernel_verifies_every_program_with_the_hardening_of_Talos()
    {
        await machine.Machine.RunAsync("echo 2 > /proc/sys/net/core/bpf_jit_harden", Cancellation);
        var (code, output) = await machine.Machine.TryAsync("xdp-agent test", Cancellation);
        await machine.Machine.RunAsync("echo 0 > /proc/sys/net/core/bpf_jit_harden", Cancellation);

        machine.Report(output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => ProgramLine().IsMatch(line)));
        Assert.True(code == 0, output);
        Assert.Equal(5, ProgramLine().Count(output));
        // These kernels have every helper: what is left out was refused for a mistake of ours.
        Assert.DoesNotContain(", without ", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1500, "virtio_net", "driver-frags", "")]
    [InlineData(1500, "igb", "driver-frags", "")]
    [InlineData(1500, "vmxnet3", "driver-frags", "")]
    [InlineData(1500, "e1000e", "tcx", "the driver e1000e runs no XDP program at MTU 1500")]
    [InlineData(9000, "virtio_net", "driver-frags", "")]
    [InlineData(9000, "igb", "tcx", "the driver igb runs no XDP program at MTU 9000")]
    [InlineData(9000, "vmxnet3", "tcx", "the driver vmxnet3 runs no XDP program at MTU 9000")]
    [InlineData(9000, "e1000e", "tcx", "the driver e1000e runs no XDP program at MTU 9000")]
    public async Task The_filter_attaches_where_the_driver_allows_and_agrees_with_the_reference(
        int mtu,
        string nic,
        string attach,
        string why
    )
    {
        await machine.GuardAsync(mtu, Cancellation);
        var status = await machine.Agent.IdleStatusAsync(Cancellation);

        var found = status.Interfaces.Single(entry => entry.Name == nic);
        Assert.Equal((attach, mtu), (found.Attach, found.Mtu));
        Assert.StartsWith(why, found.Why, StringComparison.Ordinal);
        await AssertVerdictsAsync(status, mtu, nic, attach == "tcx" ? Hook.Tcx : Hook.Xdp);
    }

    /// <summary>Compares counters. The restart test shows that passed packets arrive and dropped ones do not.</summary>
    private async Task AssertVerdictsAsync(AgentStatus status, int mtu, string nic, Hook hook)
    {
        var reference = new ReferenceFilter(await machine.Agent.TablesAsync(Cancellation), hook);
        var frames = CableFrames.For(mtu);
        using var cable = new TapSocket(machine.Machine.Network, nic);
        await machine.Machine.RunAsync($"ip link set {nic} promisc on", Cancellation);
        IReadOnlyDictionary<(Verdict, PortRole, Reason, PeerGroup), int> counted =
            new Dictionary<(Verdict, PortRole, Reason, PeerGroup), int>();
        var windows = frames.Count / Window;
        for (int window = 0, sent = 0; window < windows; window++)
        {
            // Large frames take several places in a ring, so they are spread over all windows.
            var next = frames.Where((_, index) => index % windows == window).ToList();
            next.ForEach(frame => cable.Send(frame));
            sent += next.Count;
            counted = await machine.Agent.CountedSinceAsync(status, sent, Cancellation);
        }

        var judged = frames
            .Select(frame => reference.Evaluate(frame))
            .CountBy(judgement => (judgement.Verdict, judgement.Role, judgement.Reason!.Value, judgement.Group));
        Assert.Equal(Lines(judged), Lines(counted));
    }

    private static IEnumerable<string> Lines<TKey>(IEnumerable<KeyValuePair<TKey, int>> cells) =>
        cells.Select(cell => $"{cell.Key}: {cell.Value}").Order(StringComparer.Ordinal);

    [GeneratedRegex(@"^[a-z-]+: (verified|refused), .*$", RegexOptions.Multiline)]
    private static partial Regex ProgramLine();
}
