using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;
using Slipway.Kernel.Tests.Machine;
using Slipway.Kernel.Tests.Recorded;
using Slipway.Testing.Kernel;
using Slipway.Testing.Simulation;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Kernel.Tests.Service;

/// <summary>The shipped service, with the unchanged configuration that the README's 'slipway init' gives a worker.</summary>
[Collection(nameof(Shipped))]
public sealed class ReadmeSpecTests(ShippedExtension shipped) : IDisposable
{
    private const int Port = 8001;
    private const int FloodBatch = 10_000;
    private const int HonestBatch = 100;
    private const string VoteAccount = "7Np41oeYqPefeNQEHSv1UDhYrehxin3NStELsSKCT4K2";

    private readonly TalosHost _host = new(shipped);

    private readonly Random _random = new(1);

    public void Dispose() => _host.Dispose();

    [Fact]
    public async Task A_flood_is_dropped_and_an_honest_sender_passes_without_a_validator_or_a_stake_source()
    {
        var (config, link) = await RenderAgentConfigAsync();
        using var honest = new UdpInbox(_host.Wire, Port);
        using var flooder = new FrameSender(_host.Wire);
        RenameLink(link);
        _host.Configure(config);
        using var service = _host.Start();
        var calm = _host.Until(status => status.Interfaces is [{ Attach: "driver-frags" }]);
        honest.Send(HonestBatch);
        Assert.Equal(HonestBatch, honest.Receive(HonestBatch));
        Assert.True(calm is { Mode: FilterMode.Guard, Guard.Armed: false, Stake: null });

        var armed = _host.Until(status =>
        {
            Flood(flooder);
            return status.Guard!.Armed;
        });
        var sent = 0;
        var later = _host.Until(status =>
        {
            Flood(flooder);
            honest.Send(HonestBatch);
            sent += HonestBatch;
            Assert.Equal(HonestBatch, honest.Receive(HonestBatch));
            return status.WrittenAt > armed.WrittenAt.AddSeconds(2);
        });

        var dropped = Count(later, Verdict.Drop) - Count(armed, Verdict.Drop);
        var passed = Count(later, Verdict.Pass) - Count(armed, Verdict.Pass);
        Assert.True(dropped > passed, $"the filter dropped {dropped} packets and passed {passed}, of which up to {sent} were honest");
    }

    [Theory]
    [InlineData("11.0.0.1", 0, 2_048)]
    [InlineData("45.0.0.1", 11, 16_623)]
    public async Task One_address_is_held_to_its_limit_without_kernel_loss_and_gains_nothing_by_a_pause(
        string address,
        int pauseSeconds,
        int limit
    )
    {
        var (config, link) = await RenderAgentConfigAsync();
        using var validator = new SolanaRpc(_host.Wire.Node, "127.0.0.1:8899", new SolanaCluster("45.0.0"));
        using var flooder = new FrameSender(_host.Wire);
        RenameLink(link);
        _host.Configure(config);
        using var service = _host.Start();
        _host.Until(status => status is { Interfaces: [{ Attach: "driver-frags" }], Stake: { HasNode: true, ShredVersion: > 0 } });
        var ping = Frames.Udp(IPAddress.Parse(address), IPAddress.Parse("10.77.0.1"), 5000, Port, Frames.Tagged(4, 132));

        Pulse(seconds: 2);
        await Task.Delay(TimeSpan.FromSeconds(pauseSeconds), TestContext.Current.CancellationToken);
        var before = AwaitStatus();
        var elapsed = Pulse(seconds: 0.3);
        var after = AwaitStatus();

        Assert.True(after.Guard is { Arms: 1, ArmsByLoss: 0 });
        Assert.Equal(0, Count(after, Verdict.WouldDrop) - Count(before, Verdict.WouldDrop));
        Assert.True(Count(after, Verdict.Drop) > Count(before, Verdict.Drop));
        // The burst holds the packets of 1/16 s, and the filter's clock advances in ticks.
        Assert.InRange(Count(after, Verdict.Pass) - Count(before, Verdict.Pass), 1, limit * (elapsed + 0.1));

        double Pulse(double seconds)
        {
            var clock = Stopwatch.StartNew();
            while (clock.Elapsed.TotalSeconds < seconds)
            {
                flooder.Send(ping);
            }

            return clock.Elapsed.TotalSeconds;
        }
    }

    [Theory]
    [InlineData("", 8000)]
    [InlineData("-- --gossip-port=8005", 8005)]
    public async Task The_gossip_port_of_the_spec_has_its_role_before_a_validator_answers(string arguments, int port)
    {
        const string Validator = "--image registry.example/agave:v4.5.0 --cluster testnet --vote-account " + VoteAccount;
        var (config, link) = await InitialAgentConfig.RenderAsync($"{Validator} {arguments}", TestContext.Current.CancellationToken);
        using var sender = new UdpInbox(_host.Wire, port);
        RenameLink(link);
        _host.Configure(config);
        using var service = _host.Start();
        _host.Until(status => status.Interfaces is [{ Attach: "driver-frags" }]);

        sender.Send(HonestBatch);

        var counted = Assert.Single(AwaitStatus().Counters, cell => cell is { Role: not PortRole.None, Packets: > 0 });
        Assert.Equal((PortRole.Gossip, (ulong)HonestBatch), (counted.Role, counted.Packets));
    }

    private static long Count(AgentStatus status, Verdict verdict) =>
        status
            .Counters.Where(cell => cell.Role is PortRole.Guarded or PortRole.Gossip && cell.Verdict == verdict)
            .Sum(cell => (long)cell.Packets);

    /// <summary>Sends from random addresses to all guarded ports. The frames have no valid MAC, so no socket gets them.</summary>
    private void Flood(FrameSender flooder)
    {
        var node = IPAddress.Parse("10.77.0.1");
        for (var number = 0; number < FloodBatch; number++)
        {
            var source = new IPAddress([11, (byte)_random.Next(256), (byte)_random.Next(256), (byte)_random.Next(256)]);
            flooder.Send(Frames.Udp(source, node, 5000, (ushort)(8000 + number % 31), new byte[40]));
        }
    }

    private AgentStatus AwaitStatus()
    {
        var now = DateTimeOffset.UtcNow;
        return _host.Until(status => status.WrittenAt > now);
    }

    private void RenameLink(string name)
    {
        _host.Wire.Node.Ip("link", "set", VethPair.NodeLink, "down");
        _host.Wire.Node.Ip("link", "set", VethPair.NodeLink, "name", name, "up");
    }

    /// <returns>The agent's file from the worker's machine config, and the name of the worker's NIC.</returns>
    private static async Task<InitialAgentConfig> RenderAgentConfigAsync()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var readme = await File.ReadAllTextAsync(Path.Combine(AgentBuild.Root(), "README.md"), cancellationToken);
        var options = Regex.Match(readme, @"\nslipway init --nodes \S+ (.*--mtu 9000.*) > cluster\.yaml\n").Groups[1].Value;
        return await InitialAgentConfig.RenderAsync(options, cancellationToken);
    }
}
