using Slipway.Cli;
using Slipway.Cli.Composition;
using Slipway.Core.Spec;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Talosctl;

/// <summary>A kept rehearsal as a place to practise.</summary>
public sealed class PracticeTests : IDisposable
{
    private readonly CommandFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("datacenter.yaml")]
    [InlineData("hosted.yaml")]
    [InlineData("jupiter.yaml")]
    [InlineData("lab.yaml")]
    public async Task The_spec_in_the_folder_gives_the_configs_that_were_rehearsed(string example)
    {
        var own = Read(Path.Combine(SourceTree.Root, "docs", "examples", example));
        var spec = SpecReader.Read(own.File, own.Text).Spec!;
        var options = CreateOptions(VirtualClock.Leaping()) with
        {
            ControlPlanes = spec.ControlPlanes.Count(),
            Workers = spec.Workers.Count(),
            Names = SpecPlacement.Names(spec),
        };
        await using var session = await RehearsalSession.StartAsync(options, _folder.Path, own, null, Cancel);

        await using var kept = ClusterSession.Load(Read(_folder.At("cluster.yaml")));

        Assert.Equal(Describe(session.Cluster), Describe(kept));
        Assert.True(File.Exists(_folder.At(StateFolders.PracticeMark)));
        Assert.DoesNotContain("../", _folder.Read("cluster.yaml"), StringComparison.Ordinal);

        static string Describe(ClusterSession cluster) =>
            string.Concat(
                cluster.Spec.Nodes.Select(node => $"{node.Address} {node.Identity}\n{cluster.Desired.Configs[node.Name].Reveal()}")
            );
    }

    [Fact]
    [Trait("Needs", "helm")]
    public async Task Machines_whose_clock_is_weeks_ahead_can_be_used_and_leave_the_real_state_alone()
    {
        File.Delete(_folder.At("secrets.yaml"));
        var options = CreateOptions(VirtualClock.Leaping());
        await using var session = await RehearsalSession.StartAsync(options, _folder.Path, null, null, Cancel);
        session.Host.ServeClientsOn(TimeProvider.System);
        await Task.Delay(TimeSpan.FromDays(40), options.Time, Cancel);

        await File.WriteAllTextAsync(_folder.At(StateFolders.PracticeMark), "", Cancel);

        var up = await RunAsync("up --yes --state-dir real");

        Assert.True(up.ExitCode == ExitCodes.Ok, up.Out + up.Error);
        Assert.False(Directory.Exists(_folder.At("real")));
    }

    [Fact]
    public async Task A_machine_that_was_shut_down_is_switched_on()
    {
        using var clock = VirtualClock.Leaping();
        await using var host = await RehearsalHost.StartAsync(CreateOptions(clock), Cancel);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var serving = PowerSwitch.ServeAsync(host, _folder.Path, stop.Token);
        host.Machines[0].Shutdown();
        await Task.Delay(TimeSpan.FromMinutes(1), clock, Cancel);

        Assert.Contains("name one of cp1", (await RunAsync("rehearse --power-on w9")).Error, StringComparison.Ordinal);
        Assert.True(host.Machines[0].IsOff);
        Assert.Equal(ExitCodes.Ok, (await RunAsync("rehearse --power-on cp1")).ExitCode);
        Assert.False(host.Machines[0].IsOff);

        await stop.CancelAsync();
        await serving;
        Assert.Contains("no rehearsal responds", (await RunAsync("rehearse --power-on cp1")).Error, StringComparison.Ordinal);
    }

    private static RehearsalOptions CreateOptions(VirtualClock clock) =>
        new()
        {
            Time = clock,
            ControlPlanes = 1,
            Workers = 1,
            Talos = new(1, 13, 9),
            Kubernetes = new(1, 34, 1),
        };

    private Task<CliRun> RunAsync(string line) => CliRun.At(TimeProvider.System, _folder.Path, line.Split(' '));

    private SpecInput Read(string path) =>
        new()
        {
            File = path,
            Text = File.ReadAllText(path),
            Folder = Path.GetDirectoryName(path)!,
            StateFolder = _folder.At(".slipway"),
        };
}
