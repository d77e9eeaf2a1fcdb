using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;
using Slipway.Testing.Images;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Xdp;

/// <summary>Nodes with an installer that Slipway builds, and machines that change their role.</summary>
public sealed class BuiltInstallerTests
{
    private const string Filter = "profiles: {agave: {installer: registry.example/installer-xdp:v1.13.9}}\nxdp: {mode: observe}\n";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Up_builds_an_installer_only_when_a_node_needs_it_and_before_any_change()
    {
        await using var lab = await Lab.StartAsync(1, 1, Cancel);
        await lab.ChangeSpecAsync(spec => spec + "xdp: {mode: observe}\nprofiles: {agave: {kernelArgs: [nowatchdog]}}\n", Cancel);
        await File.WriteAllBytesAsync(Path.Combine(lab.Folder, "agent"), SampleParts.Content().Agent.ToArray(), Cancel);
        await File.WriteAllBytesAsync(Path.Combine(lab.Folder, "filter.o"), SampleParts.Content().XdpObject.ToArray(), Cancel);
        await SucceedAsync(lab.SlipwayAsync("extension", "build", "--agent", "agent", "--object", "filter.o"));
        var imager = StandInImager.Write(lab.Folder);
        var installers = Path.Combine(lab.Folder, "installers");

        var refused = await RunWithImagerAsync(lab, "missing-imager", "up", "--yes");
        Assert.Contains("cannot build the installer", refused.Error, StringComparison.Ordinal);
        Assert.Equal(0, lab.Count(LedgerKind.InstallStarted));
        await SucceedAsync(RunWithImagerAsync(lab, imager, "up", "--yes"));
        Assert.Equal(1, lab.Count(LedgerKind.Upgraded));

        // A fresh clone has neither directory.
        Directory.Delete(installers, recursive: true);
        Directory.Delete(Path.Combine(lab.Folder, ".slipway"), recursive: true);
        await SucceedAsync(lab.UpAsync());
        await SucceedAsync(lab.SlipwayAsync("xdp", "mode", "off", "--yes"));
        await SucceedAsync(lab.PlanAsync());
        await SucceedAsync(lab.SlipwayAsync("xdp", "mode", "observe", "--yes"));
        Assert.False(Directory.Exists(installers));
        Assert.Equal(1, lab.Count(LedgerKind.Upgraded));

        await lab.ChangeSpecAsync(spec => spec.Replace("[nowatchdog]", "[nowatchdog, nosmt]", StringComparison.Ordinal), Cancel);
        var failed = await RunWithImagerAsync(lab, "/bin/false", "reprovision", "w1", "--yes");
        Assert.Contains("phase installers", failed.Error, StringComparison.Ordinal);
        Assert.Equal(0, lab.Count(LedgerKind.Reset));
        await SucceedAsync(RunWithImagerAsync(lab, imager, "reprovision", "w1", "--yes"));
        Assert.Equal(2, lab.Count(LedgerKind.Upgraded));
        await SucceedAsync(lab.PlanAsync());
    }

    [Fact]
    public async Task A_named_installer_brings_the_filter_and_is_refused_once_it_is_outdated()
    {
        await using var lab = await Lab.StartAsync(1, 1, Cancel);
        await lab.ChangeSpecAsync(spec => spec + "profiles: {agave: {kernelArgs: [nowatchdog]}}\n", Cancel);
        await SucceedAsync(lab.UpAsync());
        Assert.Contains(
            "'slipway up' applies them",
            (await lab.SlipwayAsync("xdp", "mode", "observe", "--yes")).Error,
            StringComparison.Ordinal
        );

        string[] build = ["extension", "installer", "--imager", StandInImager.Write(lab.Folder), "--extension", "r.example/slipway-xdp:1"];
        await SucceedAsync(lab.SlipwayAsync(build));
        await SucceedAsync(lab.UpAsync());
        await SucceedAsync(lab.SlipwayAsync("xdp", "mode", "observe", "--yes"));
        await SucceedAsync(lab.PlanAsync());

        await lab.ChangeSpecAsync(spec => spec.Replace("[nowatchdog]", "[nowatchdog, nosmt]", StringComparison.Ordinal), Cancel);
        var refused = await lab.UpAsync();
        Assert.Contains("was built for other extensions, kernel arguments", refused.Error, StringComparison.Ordinal);
        Assert.Equal(1, lab.Count(LedgerKind.Upgraded));
        await SucceedAsync(lab.SlipwayAsync(build));
        await SucceedAsync(lab.UpAsync());
        Assert.Equal(2, lab.Count(LedgerKind.Upgraded));
    }

    [Fact]
    public async Task A_wiped_validator_becomes_a_plain_worker_and_a_validator_again_each_in_one_run()
    {
        await using var lab = await StartWithFilterAsync(1);
        foreach (
            var profile in (string[][])
                [
                    ["--profile", "none"],
                    ["--profile", "agave"],
                ]
        )
        {
            await SucceedAsync(lab.SlipwayAsync("node", "remove", "w2", "--reboot", "--yes"));
            await AwaitMaintenanceAsync(lab);
            await SucceedAsync(lab.SlipwayAsync(["node", "add", $"{lab.Host.Nodes[^1].Address}", "--name", "w2", .. profile]));
            var upgrades = lab.Count(LedgerKind.Upgraded);
            await SucceedAsync(lab.UpAsync());

            Assert.Equal(upgrades + 1, lab.Count(LedgerKind.Upgraded));
            await SucceedAsync(lab.PlanAsync());
        }
    }

    [Fact]
    public async Task A_wiped_validator_replaces_a_control_plane()
    {
        await using var lab = await StartWithFilterAsync(3);
        await SucceedAsync(lab.SlipwayAsync("node", "remove", "w2", "--reboot", "--yes"));
        lab.Host.Machines[1].Shutdown();
        await lab.PassAsync(TimeSpan.FromMinutes(2), Cancel);
        await AwaitMaintenanceAsync(lab);
        var (address, fingerprint) = ($"{lab.Host.Nodes[^1].Address}", $"cp2={lab.Host.Nodes[^1].MaintenanceFingerprint}");

        await SucceedAsync(lab.SlipwayAsync("node", "replace", "cp2", "--with", address, "--trust-fingerprint", fingerprint, "--yes"));

        Assert.Equal(1, lab.Count(LedgerKind.Upgraded));
        await SucceedAsync(lab.PlanAsync());
    }

    private static Task<SlipwayProcess> RunWithImagerAsync(Lab lab, string imager, params string[] args) =>
        SlipwayProcess.RunAsync(
            new SlipwayProcess.Start
            {
                Folder = lab.Folder,
                Variables = new Dictionary<string, string> { ["SLIPWAY_IMAGER"] = imager },
            },
            args
        );

    private static async Task<Lab> StartWithFilterAsync(int controlPlanes)
    {
        var lab = await Lab.StartAsync(controlPlanes, 2, Cancel);
        await lab.ChangeSpecAsync(spec => spec.Replace("nodes:\n", Filter + "nodes:\n", StringComparison.Ordinal), Cancel);
        await SucceedAsync(lab.UpAsync());
        return lab;
    }

    private static async Task AwaitMaintenanceAsync(Lab lab)
    {
        while (lab.Host.Nodes[^1].MaintenanceFingerprint is null)
        {
            await lab.PassAsync(TimeSpan.FromSeconds(10), Cancel);
        }
    }

    private static async Task SucceedAsync(Task<SlipwayProcess> command)
    {
        var run = await command;
        Assert.True(run.ExitCode == 0, run.Out + run.Error);
    }
}
