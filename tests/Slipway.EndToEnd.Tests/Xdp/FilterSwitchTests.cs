using Slipway.EndToEnd.Tests.Kills;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Xdp;

/// <summary>The filter's emergency switch in the hands of several operators.</summary>
public sealed class FilterSwitchTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_older_checkout_is_warned_of_the_switch_and_a_talosconfig_is_enough_for_it()
    {
        await using var lab = await Lab.StartAsync(options => options with { ControlPlanes = 1, Workers = 1, Filter = true }, Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        Assert.Equal(0, (await lab.SlipwayAsync("xdp", "mode", "guard", "--yes")).ExitCode);
        var guarding = await File.ReadAllTextAsync(Path.Combine(lab.Folder, "cluster.yaml"), Cancel);

        Assert.Equal(0, (await lab.SlipwayAsync("xdp", "mode", "observe", "--yes")).ExitCode);

        await lab.ChangeSpecAsync(_ => guarding, Cancel);
        var plan = await lab.SlipwayAsync("plan", "--state-dir", "colleague");
        Assert.Contains("out of date", plan.Out + plan.Error, StringComparison.Ordinal);

        using var empty = new TemporaryFolder();
        var talosconfig = Path.Combine(lab.Folder, ".slipway/rehearsal/talosconfig");
        var off = await SlipwayProcess.RunAsync(
            new SlipwayProcess.Start { Folder = empty.Path },
            ["xdp", "mode", "off", "--yes", "--talosconfig", talosconfig]
        );

        Assert.True(off.ExitCode == 0, off.Out + off.Error);
        Assert.Equal("Off", lab.Host.Machines[1].FilterAgent?.Mode);
    }
}
