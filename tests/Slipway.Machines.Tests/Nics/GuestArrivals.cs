using Slipway.Machines.Tests.Booting;
using Slipway.Testing.Kernel;
using Slipway.Testing.Packets;
using Slipway.Xdp;
using Slipway.Xdp.Reference;

namespace Slipway.Machines.Tests.Nics;

/// <summary>Frames in layouts that no emulated NIC makes. They are too many for the command port, so the machine boots with them.</summary>
internal sealed record GuestArrivals(string Name, IReadOnlyList<Arrival> Arrivals)
{
    private const ulong Seed = 20261231;

    public static GuestArrivals Mixed { get; } =
        new("mixed", [.. Arrival.RandomlySplit(Seed, shortestLinear: 0).Take(2000), .. Arrival.RandomlyJoined(Seed).Take(500)]);

    /// <summary>A stranger's datagram with ever fewer linear bytes, down to none.</summary>
    public static GuestArrivals Shrinking { get; } =
        new("shrinking", [.. Enumerable.Range(0, 100).Reverse().Select(linear => Arrival.Split(StrangersDatagram(), linear))]);

    /// <summary>Writes the frames, and the program that runs them, into a folder that is laid over the machine's root.</summary>
    public static void WriteFiles(string folder)
    {
        var source = Path.Combine(MachineParts.Root, "tests/Slipway.Machines.Tests/Nics/test-run.c");
        Programs.Run("clang", "-std=gnu23", "-static", "-s", "-Wall", "-Werror", "-o", Path.Combine(folder, "test-run"), source);
        Mixed.Write(folder);
        Shrinking.Write(folder);
    }

    /// <summary>Shows each frame to the running agent's program.</summary>
    public async Task<IReadOnlyList<(Arrival Arrival, Verdict Verdict)>> RunAsync(
        VirtualMachine machine,
        CancellationToken cancellationToken
    )
    {
        var returned = (await machine.RunAsync($"/test-run </{Name}", cancellationToken)).Trim().Split('\n');
        Assert.Equal(Arrivals.Count, returned.Length);
        return [.. Arrivals.Zip(returned, (arrival, code) => (arrival, ToVerdict(arrival.Hook, code)))];
    }

    private static byte[] StrangersDatagram() =>
        Parcel.Udp("", TestNetwork.Quic, new byte[100]).From(TestNetwork.Unknown, Framing.PlainIpv4);

    private static Verdict ToVerdict(Hook hook, string code) =>
        (hook, code) switch
        {
            (Hook.Xdp, "2") or (Hook.Tcx, "-1") => Verdict.Pass,
            (Hook.Xdp, "1") or (Hook.Tcx, "2") => Verdict.Drop,
            (Hook.Xdp, "4") => Verdict.Quarantine,
            _ => throw new InvalidOperationException($"the program at {hook} returned {code}"),
        };

    private void Write(string folder)
    {
        using var file = new BinaryWriter(File.Create(Path.Combine(folder, Name)));
        foreach (var arrival in Arrivals)
        {
            var context = arrival.Layout.ToContext(arrival.Hook);
            file.Write(arrival.Hook == Hook.Tcx ? 1 : 0);
            file.Write(context.Length);
            file.Write(arrival.Frame.Length);
            file.Write(context);
            file.Write(arrival.Frame);
        }
    }
}
