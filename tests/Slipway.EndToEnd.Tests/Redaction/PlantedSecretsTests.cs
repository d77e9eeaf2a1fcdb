using System.Diagnostics;
using System.Text.RegularExpressions;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Kubernetes.Helm;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Redaction;

/// <summary>
/// An operator's own secrets, wherever his files can hold them: no command prints one, and only files that are made for secrets keep them.
/// </summary>
public sealed partial class PlantedSecretsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task No_secret_of_the_operators_files_is_printed_or_kept_by_a_whole_run()
    {
        // The first run fails as the worker's line breaks, the last one as the control plane refuses its config and quotes it.
        Fault[] faults = [FaultText.Parse("cut-before:ApplyConfiguration@w1x3"), FaultText.Parse("lie:quoted-configs@cp1!verify")];
        await using var lab = await Lab.StartAsync(1, 1, faults, Cancel);
        var places = await PlantedFiles.PlantAsync(lab, Cancel);
        Assert.True(places > 80, $"only {places} secrets were planted");

        await RunAsync(0, "plan");
        await RunAsync(0, "plan", "-o", "json");
        await RunAsync(5, "up", "--yes", "-v", "--progress", "plain");
        await RunAsync(0, "up", "--yes", "-v", "--progress", "json", "-o", "json");
        await RunAsync(0, "status", "-v");
        await RunAsync(0, "status", "-v", "-o", "json");
        await RunAsync(0, "doctor", "-v");
        await RunAsync(0, "doctor", "-v", "-o", "json");
        await RotateAsync(lab, "cluster.yaml");
        await RunAsync(1, "up", "--yes", "-v", "--progress", "plain");
        await RotateAsync(lab, "*.yaml");
        await RunAsync(0, "plan", "-v");
        lab.Host.BeginPhase("verify");
        await RunAsync(4, "up", "--yes", "-v", "--progress", "plain", "-o", "yaml");
        await FillOutputAsync(lab);
        AssertKeptNowhereElse(lab);

        async Task RunAsync(int exitCode, params string[] args)
        {
            var variables = new Dictionary<string, string> { [HelmLocator.Variable] = exitCode == 1 ? QuotingHelm(lab) : Tools.Helm };
            var start = new SlipwayProcess.Start { Folder = lab.Folder, Variables = variables };
            var run = await SlipwayProcess.RunAsync(start, args);
            Assert.DoesNotMatch(Secret(), run.Out + run.Error);
            // Whoever refuses quotes what he was sent.
            Assert.True(exitCode is not (1 or 4) || run.Error.Contains("***", StringComparison.Ordinal), run.Error);
            Assert.True(run.ExitCode == exitCode, $"{string.Join(' ', args)} ended with {run.ExitCode}\n{run.Error}");
        }
    }

    /// <summary>An output that is full ends a command at a place that nobody chose.</summary>
    private static async Task FillOutputAsync(Lab lab)
    {
        string[] command = ["-c", $"exec '{SlipwayProcess.Program}' plan -v >/dev/full"];
        var info = new ProcessStartInfo("/bin/sh", command) { WorkingDirectory = lab.Folder, RedirectStandardError = true };
        using var shell = Process.Start(info)!;
        Assert.DoesNotMatch(Secret(), await shell.StandardError.ReadToEndAsync(Cancel));
        await shell.WaitForExitAsync(Cancel);
        Assert.Equal(1, shell.ExitCode);
    }

    private static void AssertKeptNowhereElse(Lab lab)
    {
        var files = Directory.GetFiles(Path.Combine(lab.Folder, ".slipway"), "*", SearchOption.AllDirectories);
        var holders = files.Where(path => HoldsSecrets().IsMatch(path) || IsFormer(path)).ToList();
        Assert.NotEmpty(holders);
        Assert.All(holders, path => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path)));
        Assert.All(files.Where(path => !IsFormer(path)), path => Assert.DoesNotMatch(Secret(), File.ReadAllText(path)));
    }

    /// <summary>What 'slipway rollback' goes back to, which is whole.</summary>
    private static bool IsFormer(string path) => path.Contains("/former/", StringComparison.Ordinal);

    /// <summary>The real helm, but it upgrades nothing, and says why with all that it was given.</summary>
    private static string QuotingHelm(Lab lab) =>
        Executables.Write(
            Path.Combine(lab.Folder, "helm"),
            $"""
            #!/bin/sh
            [ "$1" = upgrade ] || exec '{Tools.Helm}' "$@"
            for file; do [ -f "$file" ] && cat "$file" >&2; done
            exit 1
            """
        );

    /// <summary>Every secret gets another value, so that the next plan is full of them.</summary>
    private static async Task RotateAsync(Lab lab, string files)
    {
        foreach (var path in Directory.EnumerateFiles(lab.Folder, files))
        {
            // What data at rest is encrypted with cannot be exchanged, and a run refuses to.
            var lines = (await File.ReadAllLinesAsync(path, Cancel)).Select(line =>
                line.Contains("ncryption", StringComparison.Ordinal)
                    ? line
                    : line.Replace("Wq7hunter", "Zt8hunter", StringComparison.Ordinal)
            );
            await File.WriteAllLinesAsync(path, lines, Cancel);
        }
    }

    /// <summary>A run's machine configs and chart values, and the operator's access files.</summary>
    [GeneratedRegex(@"/\.slipway/rehearsal/(runs/[^/]+/configs/[^/]+\.yaml|(helm/)?kubeconfig|talosconfig)$")]
    private static partial Regex HoldsSecrets();

    [GeneratedRegex("LEAK[^ \"]*|(Wq7|Zt8)hunter")]
    private static partial Regex Secret();
}
