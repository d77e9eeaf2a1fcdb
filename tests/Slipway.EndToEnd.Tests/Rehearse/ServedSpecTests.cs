using System.Diagnostics;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

/// <summary>The watching daemon beside a cluster that runs, while only its spec changes.</summary>
[Collection(nameof(StandingCluster))]
public sealed class ServedSpecTests(StandingCluster cluster)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "procps")]
    public async Task It_tells_drift_while_there_is_some_and_is_not_ready_while_the_spec_cannot_be_read()
    {
        var spec = Path.Combine(cluster.Folder, "watched.yaml");
        var good = await File.ReadAllTextAsync(Path.Combine(cluster.Folder, "cluster.yaml"), Cancel);
        await File.WriteAllTextAsync(spec, good, Cancel);
        var (listen, password) = (DaemonAddress.Next(), $"Z{Guid.NewGuid():N}");
        using var http = new HttpClient { BaseAddress = new Uri($"http://{listen}") };
        // As a service of systemd, in a folder where somebody else left settings that never end.
        using var folder = new TemporaryFolder();
        File.CreateSymbolicLink(folder.At("systemd"), "/bin/sh");
        using (var pipe = Process.Start("mkfifo", folder.At("appsettings.json")))
        {
            await pipe.WaitForExitAsync(Cancel);
        }

        using var daemon = SlipwayProcess.Launch(
            new() { Program = folder.At("systemd"), Folder = folder.Path },
            "-c",
            "\"$0\" \"$@\"; exit $?",
            SlipwayProcess.Program,
            "serve",
            "-f",
            spec,
            "--interval",
            "1s",
            "--listen",
            listen
        );
        var log = daemon.StandardOutput.ReadToEndAsync(Cancel);
        _ = daemon.StandardError.ReadToEndAsync(Cancel);

        await http.UntilAsync("metrics", text => text.Contains("slipway_drift{kind=\"pending\"} 0", StringComparison.Ordinal));
        await File.WriteAllTextAsync(spec, good.Replace("mtu: 9000", "mtu: 8000", StringComparison.Ordinal), Cancel);
        await http.UntilAsync("metrics", text => text.Contains("slipway_drift{kind=\"pending\"} 6", StringComparison.Ordinal));
        await File.WriteAllTextAsync(spec, $"{good}patches: {{all: [{{machine: {{mistyped:{password}}}}}]}}\n", Cancel);
        await http.UntilAsync("readyz", text => text.Contains("'slipway validate' shows the details", StringComparison.Ordinal));
        using (var refused = await http.GetAsync("readyz", Cancel))
        {
            var shown = await refused.Content.ReadAsStringAsync(Cancel) + await http.GetStringAsync("", Cancel);
            Assert.DoesNotContain(password, shown, StringComparison.Ordinal);
        }

        await File.WriteAllTextAsync(spec, good, Cancel);
        await http.UntilAsync("readyz", text => text == "ok");
        await http.UntilAsync("metrics", text => text.Contains("slipway_node_ready{node=\"w1\"} 1", StringComparison.Ordinal));
        Assert.Contains("\nslipway_simulated 1\n", await http.GetStringAsync("metrics", Cancel), StringComparison.Ordinal);
        await File.WriteAllTextAsync(spec, good.Replace("secrets.yaml", "lost.yaml", StringComparison.Ordinal), Cancel);
        await http.UntilAsync("readyz", text => text.Contains("lost.yaml does not exist", StringComparison.Ordinal));
        Assert.DoesNotContain("slipway_node_ready{", await http.GetStringAsync("metrics", Cancel), StringComparison.Ordinal);
        using var stop = Process.Start("pkill", ["-P", $"{daemon.Id}"]);
        await daemon.WaitForExitAsync(Cancel);

        Assert.Equal(0, daemon.ExitCode);
        Assert.DoesNotContain(password, await log, StringComparison.Ordinal);
        Assert.Contains("differs from the spec: w1: change 1 setting of the machine config", await log, StringComparison.Ordinal);
        Assert.All((await log).Split('\n', StringSplitOptions.RemoveEmptyEntries), line =>
            Assert.StartsWith("{\"Timestamp\":", line, StringComparison.Ordinal)
        );
    }
}
