using System.Buffers.Binary;
using Slipway.Machines.Tests.Booting;
using Slipway.Testing.Packets;

namespace Slipway.Machines.Tests.Nics;

/// <summary>
/// Two steady streams into each NIC: an operator's, of which every frame has to come out of the machine, and a banned source's, of which
/// none may. What comes in by virtio leaves by igb, all else by virtio.
/// </summary>
internal sealed class GuardedStreams : IAsyncDisposable
{
    private const int Payload = 14 + 20 + 8;
    private const byte Good = 0x60,
        Bad = 0x61;
    private static readonly TimeSpan s_pace = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(5);

    private readonly VirtualMachine _machine;
    private readonly IReadOnlyDictionary<string, TapSocket> _taps;
    private readonly CancellationTokenSource _end = new();
    private readonly Task<int> _sending;

    private GuardedStreams(VirtualMachine machine)
    {
        _machine = machine;
        _taps = GuardedMachine.Nics.ToDictionary(nic => nic.Driver, nic => new TapSocket(machine.Network, nic.Driver));
        _sending = Task.Run(SendAsync);
    }

    public static async Task<GuardedStreams> StartAsync(VirtualMachine machine, CancellationToken cancellationToken)
    {
        // Isolated ports of a bridge send to the one that is not.
        await machine.RunAsync(
            """
            ip link add streams type bridge
            echo 0 >/sys/class/net/streams/bridge/multicast_snooping
            for nic in virtio_net igb vmxnet3 e1000e; do ip link set $nic master streams; done
            for nic in igb vmxnet3 e1000e; do echo 1 >/sys/class/net/$nic/brport/isolated; done
            ip link set streams up
            for nic in virtio_net igb vmxnet3 e1000e; do
              until [ "$(cat /sys/class/net/$nic/brport/state)" = 3 ]; do usleep 50000; done
            done
            """,
            cancellationToken
        );
        return new GuardedStreams(machine);
    }

    /// <summary>
    /// Ends the streams, and says for each NIC how many frames of the operator's did not come out, and how many of the banned source's did.
    /// </summary>
    public async Task<IReadOnlyDictionary<string, (int Lost, int Leaked)>> EndAsync()
    {
        await _end.CancelAsync();
        var sent = await _sending;
        var came = _taps.Keys.ToDictionary(nic => nic, _ => (Good: new HashSet<int>(), Leaked: 0));
        foreach (var tap in new[] { VirtualNic.Virtio.Driver, VirtualNic.Igb.Driver })
        {
            // All of the operator's frames are the last to wait for: a banned one that leaked is among them.
            var awaited = _taps.Keys.Where(nic => (nic == VirtualNic.Virtio.Driver) != (tap == VirtualNic.Virtio.Driver)).ToList();
            while (awaited.Any(nic => came[nic].Good.Count < sent) && _taps[tap].Receive(s_silence) is { } frame)
            {
                // The machine has things to say of its own.
                if (
                    frame.Length < Payload + 6
                    || frame[Payload] is not (Good or Bad)
                    || _taps.Keys.ElementAtOrDefault(frame[Payload + 1]) is not { } nic
                )
                {
                    continue;
                }

                if (frame[Payload] == Bad)
                {
                    came[nic] = (came[nic].Good, came[nic].Leaked + 1);
                }
                else
                {
                    came[nic].Good.Add(BinaryPrimitives.ReadInt32LittleEndian(frame.AsSpan(Payload + 2)));
                }
            }
        }

        return came.ToDictionary(nic => nic.Key, nic => (sent - nic.Value.Good.Count, nic.Value.Leaked));
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _sending;
        foreach (var tap in _taps.Values)
        {
            tap.Dispose();
        }

        _end.Dispose();
        await _machine.RunAsync("ip link del streams", CancellationToken.None);
    }

    /// <summary>How many it were to each NIC.</summary>
    private async Task<int> SendAsync()
    {
        var number = 0;
        for (; !_end.IsCancellationRequested; number++)
        {
            foreach (var (index, tap) in _taps.Values.Index())
            {
                tap.Send(Frame(TestNetwork.Banned, [Bad, (byte)index, .. BitConverter.GetBytes(number)]));
                tap.Send(Frame(TestNetwork.Operator, [Good, (byte)index, .. BitConverter.GetBytes(number)]));
            }

            await Task.Delay(s_pace);
        }

        return number;
    }

    private static byte[] Frame(Sender sender, byte[] payload) =>
        Parcel.Udp("", TestNetwork.Guarded, [.. payload, .. new byte[20]]).From(sender, Framing.PlainIpv4);
}
