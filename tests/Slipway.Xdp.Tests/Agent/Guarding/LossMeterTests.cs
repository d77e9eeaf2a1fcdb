using System.Net;
using Microsoft.Extensions.Time.Testing;
using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Agent.Guarding;
using Slipway.Agent.Stake;
using Slipway.Testing.Clusters;
using Slipway.Xdp.Status;

namespace Slipway.Xdp.Tests.Agent.Guarding;

public sealed class LossMeterTests : IDisposable
{
    private readonly string _proc = Directory.CreateTempSubdirectory("slipway-proc").FullName;
    private readonly List<string> _problems = [];
    private readonly FakeTimeProvider _time = new();
    private readonly ValidatorSockets _sockets;
    private readonly LossMeter _meter;
    private ulong _missed = 1000;

    public LossMeterTests()
    {
        _meter = new LossMeter(_proc, _ => _missed);
        _sockets = new ValidatorSockets(_time);
        var config = AgentConfig.Default with
        {
            Ports =
            [
                new() { Ports = new PortRange(TransportProtocol.Udp, 8000, 8000), Role = PortRole.Gossip },
                new() { Ports = new PortRange(TransportProtocol.Udp, 8000, 8030), Role = PortRole.Guarded },
            ],
        };
        _sockets.Follow(FilterPlan.Create(config, StakeTable.Empty, [IPAddress.Parse("192.0.2.9"), IPAddress.Parse("2001:db8::9")]));
    }

    [Theory]
    [InlineData("00000000", 8011, true)]
    [InlineData("090200C0", 8011, true)]
    [InlineData("00000000000000000000000000000000", 8011, true)]
    [InlineData("B80D0120000000000000000009000000", 8011, true)]
    [InlineData("0000000000000000FFFF0000090200C0", 8011, true)]
    [InlineData("0100007F", 8011, false)]
    [InlineData("00000000", 53, false)]
    public void Only_a_socket_behind_the_filter_counts(string address, int port, bool counts)
    {
        Write(_proc, sockets: []);
        Read();
        Write(_proc, full: 500, sockets: [Socket(port, drops: 300, address: address)]);

        Assert.Equal(counts ? 300 : 0, (int)(Read()?.UdpReceiveErrors ?? 0));
    }

    [Fact]
    public void A_socket_that_is_never_read_stops_counting_until_it_is_read()
    {
        Look(0, Socket(8000, queued: 900), Socket(8006, queued: 900), Socket(8007, queued: 900), Socket(8011));
        Look(0, Socket(8000, queued: 900), Socket(8006, queued: 900), Socket(8007, queued: 100), Socket(8011));

        _time.Advance(ValidatorSockets.UnreadAfter);
        Assert.Equal(
            21UL,
            Look(321, Socket(8000, 900, drops: 1), Socket(8006, 900, drops: 300), Socket(8007, 900, drops: 20), Socket(8011))
        );

        Assert.Equal(5UL, Look(326, Socket(8006, queued: 100, drops: 305)));

        ulong Look(int full, params string[] sockets)
        {
            Write(_proc, full, sockets: sockets);
            return Read()?.UdpReceiveErrors ?? 0;
        }
    }

    [Fact]
    public void Only_growth_counts_and_bad_checksums_do_not()
    {
        Write(_proc, full: 7, backlog: 9, full6: 11);
        Assert.Null(Read());
        Write(_proc, full: 7, backlog: 9, full6: 11, checksums: 50);
        Assert.Null(Read());

        Write(_proc, full: 8, backlog: 0x1a, full6: 13, checksums: 50);
        _missed += 4;
        Assert.Equal(
            new LossStatus
            {
                UdpReceiveErrors = 3,
                SoftnetDrops = 17,
                NicMissed = 4,
            },
            Read()
        );

        // The driver was reset.
        _missed = 0;
        Assert.Null(Read());
        Assert.Empty(_problems);
    }

    [Fact]
    public void A_counter_that_cannot_be_read_is_reported_and_hides_no_other()
    {
        Write(_proc);
        Read();
        Write(_proc, full: 1);
        File.Delete(Path.Combine(_proc, "net", "softnet_stat"));
        File.Delete(Path.Combine(_proc, "net", "snmp6"));

        Assert.Equal(new LossStatus { UdpReceiveErrors = 1 }, Read());
        Assert.Contains("softnet_stat", Assert.Single(_problems), StringComparison.Ordinal);
    }

    [Fact]
    public void The_files_of_this_kernel_can_be_read()
    {
        new LossMeter("/proc", _ => null).Read([], _sockets, _problems.Add);

        Assert.Empty(_problems);
    }

    public void Dispose() => Directory.Delete(_proc, recursive: true);

    /// <summary>The files of a machine with 256 CPUs, of which the last one drops.</summary>
    internal static void Write(string proc, int full = 0, int backlog = 0, int full6 = 0, int checksums = 0, string[]? sockets = null)
    {
        var net = Directory.CreateDirectory(Path.Combine(proc, "net")).FullName;
        File.WriteAllText(
            Path.Combine(net, "snmp"),
            $"""
            Tcp: InErrs
            Tcp: {checksums}
            Udp: InDatagrams NoPorts InErrors OutDatagrams RcvbufErrors SndbufErrors InCsumErrors IgnoredMulti MemErrors
            Udp: 145 0 {full + checksums} 146 {full} 0 {checksums} 0 0
            UdpLite: RcvbufErrors
            UdpLite: {checksums}

            """
        );
        File.WriteAllText(Path.Combine(net, "snmp6"), $"Udp6InErrors      \t{checksums}\nUdp6RcvbufErrors  \t{full6}\n");
        sockets ??= [Socket(8011, drops: full + full6 + checksums)];
        File.WriteAllLines(Path.Combine(net, "udp"), ["   sl  local_address rem_address", .. sockets.Where(line => line[15] == ':')]);
        File.WriteAllLines(Path.Combine(net, "udp6"), ["  sl  local_address", .. sockets.Where(line => line[15] != ':')]);
        File.WriteAllLines(
            Path.Combine(net, "softnet_stat"),
            Enumerable.Range(0, 256).Select(cpu => $"0000ab12 {(cpu == 255 ? backlog : 0):x8} {checksums:x8} 00000000 00000000")
        );
    }

    private static string Socket(int port, int queued = 0, int drops = 0, string address = "00000000") =>
        $"  417: {address}:{port:X4} 00000000:0000 07 00000000:{queued:X8} 00:00000000 00000000 "
        + $"    0        0 9{port} 2 00000000a1b2c3d4 {drops}  ";

    private LossStatus? Read() => _meter.Read(Samples.Full.Interfaces, _sockets, _problems.Add).Total;
}
