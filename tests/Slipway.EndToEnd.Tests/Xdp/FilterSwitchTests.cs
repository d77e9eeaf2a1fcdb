using Slipway.EndToEnd.Tests.Kills;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Xdp;

/// <summary>The filter's emergency switch in the hands of several operators.</summary>
public sealed class FilterSwitchTests
{
    private const string PatchWithModeGuard = """
        apiVersion: v1alpha1
        kind: ExtensionServiceConfig
        name: slipway-xdp
        configFiles:
          - mountPath: /usr/local/etc/slipway/xdp.json
            content: '{"mode": "guard"}'
        """;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Other_checkouts_are_warned_of_the_switch_and_a_talosconfig_is_enough_for_it()
    {
        await using var lab = await Lab.StartAsync(options => options with { ControlPlanes = 1, Workers = 1, Filter = true }, Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        Assert.Equal(0, (await lab.SlipwayAsync("xdp", "mode", "guard", "--yes")).ExitCode);
        var guarding = await File.ReadAllTextAsync(Path.Combine(lab.Folder, "cluster.yaml"), Cancel);

        Assert.Equal(0, (await lab.SlipwayAsync("xdp", "mode", "observe", "--yes")).ExitCode);

        Assert.Equal(0, (await lab.UpAsync()).ExitCode);

        await lab.ChangeSpecAsync(_ => guarding, Cancel);
        Assert.Contains("was switched to mode observe by ", await PlanAsync(), StringComparison.Ordinal);

        using var empty = new TemporaryFolder();
        var talosconfig = Path.Combine(lab.Folder, ".slipway/rehearsal/talosconfig");
        var off = await SlipwayProcess.RunAsync(
            new SlipwayProcess.Start { Folder = empty.Path },
            ["xdp", "mode", "off", "--yes", "--talosconfig", talosconfig]
        );

        Assert.True(off.ExitCode == 0, off.Out + off.Error);
        Assert.Equal("Off", lab.Host.Machines[1].FilterAgent?.Mode);
        Assert.Contains("was switched to mode off by ", await PlanAsync(), StringComparison.Ordinal);
        // The journal holds the nodes' previous configs.
        Assert.Equal("*\n", await File.ReadAllTextAsync(Path.Combine(empty.Path, ".slipway/rehearsal/.gitignore"), Cancel));

        Assert.Equal(0, (await lab.SlipwayAsync("xdp", "mode", "guard", "--yes")).ExitCode);
        Assert.DoesNotMatch("was switched|was applied", await PlanAsync());

        await File.WriteAllTextAsync(Path.Combine(lab.Folder, "filter.yaml"), PatchWithModeGuard, Cancel);
        await lab.ChangeSpecAsync(spec => $"{spec}patches: {{worker: [filter.yaml]}}\n", Cancel);
        var patched = await lab.SlipwayAsync("xdp", "mode", "enforce", "--yes");
        Assert.True(patched.ExitCode == 3, patched.Out + patched.Error);
        Assert.Contains("a config patch sets another mode", patched.Error, StringComparison.Ordinal);

        async Task<string> PlanAsync()
        {
            var plan = await lab.SlipwayAsync("plan");
            return plan.Out + plan.Error;
        }
    }
}
