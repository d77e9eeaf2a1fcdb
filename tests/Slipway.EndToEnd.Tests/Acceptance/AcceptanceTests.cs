using System.Text.RegularExpressions;
using Slipway.Cli.Installers;
using Slipway.Testing.Images;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Acceptance;

/// <summary>Runs tests/acceptance.sh on rehearsed machines of talosctl's kind. A script stands in for Talos' imager.</summary>
public sealed class AcceptanceTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Every_step_passes()
    {
        var run = await AcceptAsync("yes\n", ["--workers", "2", "--machine", "w2=eth0"]);

        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        Assert.Equal(["init", "installer", "up", "verify", "policies", "drift", "wipe", "plan"], ListSteps(run, "ok"));
        Assert.Matches(@"\nworker1 +guard +enp0s2 +driver", Read("up.log"));
    }

    [Fact]
    public async Task A_fault_ends_the_run_at_its_step_with_a_support_bundle()
    {
        var run = await AcceptAsync("", ["--workers", "1", "--fault", "misconfig:kube-proxy-rules@w1"], ["--yes", "--cilium", "1.16"]);

        Assert.True(run.ExitCode == 1 && ListSteps(run, "FAILED") is ["verify"], run.Out + run.Error);
        Assert.Equal(["init", "installer", "up"], ListSteps(run, "ok"));
        Assert.Matches("FAIL .*iptables", Read("verify.log"));
        Assert.Matches(@"(?s)version: v1\.31\.14.*version: v1\.16\.19", Read("cluster.yaml"));
        Assert.True(File.Exists(_folder.At("support.tar.gz")), Read("support.log"));
    }

    [Fact]
    public async Task The_disks_are_shown_and_nothing_is_installed_without_a_yes()
    {
        var run = await AcceptAsync("y\n", ["--workers", "1"]);

        Assert.Equal(1, run.ExitCode);
        Assert.Matches("(?s)/dev/vda.*Overwrite these disks.*no machine was changed", run.Error);
        Assert.Equal(["init", "installer"], ListSteps(run, "(ok|FAILED)"));
    }

    [Fact]
    public async Task The_rehearsals_own_spec_fits_such_machines_too()
    {
        var run = await RehearsedRun.SmallAsync("--machine", "w1=qemu", "--machine", "cp1=cpus192");

        Assert.True(run.Process.ExitCode == 0, run.Process.Error);
    }

    private static string[] ListSteps(SlipwayProcess run, string outcome) =>
        [.. Regex.Matches(run.Out, $@"(?m)^(\w+) .* {outcome}\b").Select(match => match.Groups[1].Value)];

    private string Read(string name) => File.ReadAllText(_folder.At(name));

    private async Task<SlipwayProcess> AcceptAsync(string answer, string[] machines, params string[] flags)
    {
        // The simulator learns the installers' contents from the spec in its working folder.
        using var rehearsal = SlipwayProcess.Launch(
            new() { Folder = _folder.Path },
            ["rehearse", "--blank", "--dir", _folder.At("lab"), "--machine", "qemu", "--control-planes", "1", .. machines]
        );
        try
        {
            var first = await rehearsal.StandardError.ReadLineAsync(Cancel).AsTask().WaitAsync(SlipwayProcess.Patience, Cancel);
            var nodes = Regex.Match($"{first}", @"(?<=slipway init --nodes )\S+");
            Assert.True(nodes.Success, first);
            await ProvideExtensionAsync();
            var start = new SlipwayProcess.Start
            {
                Program = Path.Combine(AppContext.BaseDirectory, "checkout", "tests", "acceptance.sh"),
                Input = answer,
                Timeout = 2 * SlipwayProcess.Patience,
                Variables = new Dictionary<string, string>
                {
                    ["SLIPWAY"] = SlipwayProcess.Program,
                    [Imager.Variable] = StandInImager.Write(_folder.Path),
                },
            };
            return await SlipwayProcess.RunAsync(start, ["--dir", _folder.Path, nodes.Value, .. flags]);
        }
        finally
        {
            rehearsal.Kill(entireProcessTree: true);
            await rehearsal.WaitForExitAsync(CancellationToken.None);
        }
    }

    /// <summary>A release has the extension beside the program; a plain build has none.</summary>
    private async Task ProvideExtensionAsync()
    {
        if (Environment.GetEnvironmentVariable("SLIPWAY_PUBLISHED") is null)
        {
            await File.WriteAllBytesAsync(_folder.At("agent"), SampleParts.Content().Agent.ToArray(), Cancel);
            await File.WriteAllBytesAsync(_folder.At("filter.o"), SampleParts.Content().XdpObject.ToArray(), Cancel);
            await SlipwayProcess.InMemoryAsync(_folder.Path, "extension", "build", "--agent", "agent", "--object", "filter.o");
        }
    }
}
