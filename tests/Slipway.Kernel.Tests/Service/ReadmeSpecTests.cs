using System.Net;
using System.Text.RegularExpressions;
using Slipway.Kernel.Tests.Machine;
using Slipway.Kernel.Tests.Recorded;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Testing.Kernel;
using Slipway.Xdp;
using Slipway.Xdp.Status;
using YamlDotNet.RepresentationModel;

namespace Slipway.Kernel.Tests.Service;

/// <summary>The shipped service, with the unchanged configuration that the README's 'slipway init' gives a worker.</summary>
[Collection(nameof(Shipped))]
public sealed class ReadmeSpecTests(ShippedExtension shipped) : IDisposable
{
    private const int Port = 8001;
    private const int FloodBatch = 10_000;
    private const int HonestBatch = 100;

    private readonly TalosHost _host = new(shipped);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-readme-");
    private readonly Random _random = new(1);

    public void Dispose()
    {
        _host.Dispose();
        _folder.Delete(recursive: true);
    }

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

    private static long Count(AgentStatus status, Verdict verdict) =>
        status.Counters.Where(cell => cell.Role == PortRole.Guarded && cell.Verdict == verdict).Sum(cell => (long)cell.Packets);

    private static string FindAgentConfig(string machineConfig)
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(machineConfig));
        var service = yaml
            .Documents.Select(document => (YamlMappingNode)document.RootNode)
            .Single(root => root.Children.ContainsKey("configFiles"));
        return service["configFiles"][0]["content"].ToString();
    }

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

    private void RenameLink(string name)
    {
        _host.Wire.Node.Ip("link", "set", VethPair.NodeLink, "down");
        _host.Wire.Node.Ip("link", "set", VethPair.NodeLink, "name", name, "up");
    }

    /// <returns>The agent's file from the worker's machine config, and the name of the worker's NIC.</returns>
    private async Task<(string Config, string Link)> RenderAgentConfigAsync()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var readme = await File.ReadAllTextAsync(Path.Combine(AgentBuild.Root(), "README.md"), cancellationToken);
        var options = Regex.Match(readme, @"\nslipway init --nodes \S+ (.*--mtu 9000.*) > cluster\.yaml\n").Groups[1].Value;
        using var clock = VirtualClock.Leaping();
        await using var machines = await RehearsalHost.StartAsync(
            new RehearsalOptions
            {
                ControlPlanes = 1,
                Workers = 1,
                Talos = new ReleaseVersion(1, 13, 9),
                Kubernetes = new ReleaseVersion(1, 33, 5),
                Time = clock,
            },
            cancellationToken
        );
        var nodes = string.Join(',', machines.Nodes.Select(node => node.Address));
        var rendered = Programs.Run(
            "bash",
            "-ec",
            $"""
            cd '{_folder.FullName}'
            PATH='{AppContext.BaseDirectory}':$PATH
            slipway init --nodes {nodes} --offline {options} > cluster.yaml
            slipway secrets generate >&2
            slipway config render --node worker1 --show-secrets
            """
        );
        return (FindAgentConfig(rendered), machines.Nodes[1].LinkName);
    }
}
