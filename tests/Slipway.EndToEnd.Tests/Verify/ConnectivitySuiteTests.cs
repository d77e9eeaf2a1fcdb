using System.Text.Json.Nodes;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.EndToEnd.Tests.Rehearse;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Kernel;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Verify;

/// <summary>A script plays Cilium's CLI for 'verify --connectivity-test', and prints lines in the form of the real one.</summary>
[Collection(nameof(StandingCluster))]
public sealed class ConnectivitySuiteTests(StandingCluster cluster)
{
    private const string Failing = """
        echo '❌ 1/7 tests failed (2/30 actions), 4 tests skipped, 0 scenarios skipped:'
        echo 'Test [no-policies]:'
        echo '[cilium-test-1] 1 tests failed' >&2
        exit 1
        """;

    /// <summary>An agent has restarted once, and has dropped a packet. Filters match TEST/SCENARIO.</summary>
    private const string History = """
        for name in check-log-errors/no-errors-in-logs no-unexpected-packet-drops/no-unexpected-packet-drops; do
          for word; do [[ $word == '!'* && $name =~ ${word:1} ]] && continue 2; done
          echo '❌ 1/9 tests failed (1/32 actions), 2 tests skipped, 0 scenarios skipped:'
          exit 1
        done
        """;

    [Theory]
    [InlineData("echo '✅ [cilium-test-1] All 7 tests (30 actions) successful, 4 tests skipped.'", 0, "All 7 tests (30 actions)")]
    [InlineData(Failing, 4, "1/7 tests failed (2/30 actions)")]
    [InlineData("echo 'timeout reached waiting for DNS' >&2; echo waiting; exit 1", 4, "timeout reached waiting for DNS")]
    [InlineData("echo '✅ [cilium-test-1] All 0 tests (0 actions) successful, 11 tests skipped.'", 5, "it exited without reporting")]
    [InlineData("echo 'unknown flag: --namespace-labels' >&2; exit 1", 5, "unknown flag: --namespace-labels: install the newest")]
    [InlineData(null, 5, "the program cilium is not on the PATH: install")]
    public async Task The_report_of_the_suite_decides_the_exit_code(string? script, int exitCode, string value)
    {
        using var folder = new TemporaryFolder();
        var program = folder.At("cilium");
        if (script is not null)
        {
            var check = $"echo \"$*\" >'{folder.At("asked")}'\n{History}";
            await File.WriteAllTextAsync(program, $"#!/bin/bash\n{check}\n{script}\n", TestContext.Current.CancellationToken);
            File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        var variables = new Dictionary<string, string> { ["PATH"] = Path.GetDirectoryName(program)!, ["SLIPWAY_CILIUM"] = "" };
        var run = await SlipwayProcess.RunAsync(
            new SlipwayProcess.Start { Folder = cluster.Folder, Variables = variables },
            ["verify", "--connectivity-test", "--passive", "-o", "json"]
        );

        Assert.True(run.ExitCode == exitCode, run.Error + run.Out);
        var line = JsonNode.Parse(run.Out)!["lines"]!.AsArray().Single(line => $"{line!["id"]}" == "connectivity.suite")!;
        Assert.StartsWith(value, $"{line["proofs"]![0]!["value"]}", StringComparison.Ordinal);
        if (script is not null)
        {
            var asked = await File.ReadAllTextAsync(folder.At("asked"), TestContext.Current.CancellationToken);
            Assert.Null(CheckedCommands.FindRefusal(["cilium", asked.TrimEnd()]));
            // The cluster is in audit mode.
            Assert.EndsWith("--test no-policies\n", asked, StringComparison.Ordinal);
            var labels = "pod-security.kubernetes.io/enforce=privileged";
            Assert.Contains($"--kubeconfig {cluster.Kubeconfig} --namespace-labels {labels}", asked, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_report_is_printed_while_the_Kubernetes_API_is_down()
    {
        await using var lab = await Lab.StartAsync(1, 1, TestContext.Current.CancellationToken);

        var run = await lab.SlipwayAsync("verify", "--connectivity-test", "--passive", "-o", "json");

        Assert.Contains("connectivity.suite", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Needs", "kubectl")]
    public async Task Only_the_namespaces_that_the_suite_has_created_are_deleted()
    {
        using var folder = new TemporaryFolder();
        var kubectl = $"'{Tools.Kubectl}' --kubeconfig '{cluster.Kubeconfig}'";
        var script = $"#!/bin/bash\n{kubectl} create namespace cilium-test-1\n{kubectl} create namespace of-a-colleague\n{Failing}\n";
        await File.WriteAllTextAsync(folder.At("cilium"), script, TestContext.Current.CancellationToken);
        File.SetUnixFileMode(folder.At("cilium"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Programs.Run("bash", "-ec", $"{kubectl} create namespace cilium-test-earlier");

        var variables = new Dictionary<string, string> { ["SLIPWAY_CILIUM"] = folder.At("cilium") };
        await SlipwayProcess.RunAsync(
            new SlipwayProcess.Start { Folder = cluster.Folder, Variables = variables },
            ["verify", "--connectivity-test", "--passive"]
        );

        var left = Programs.Run(
            "bash",
            "-ec",
            $"{kubectl} get namespaces -o name; {kubectl} delete namespace cilium-test-earlier of-a-colleague"
        );
        Assert.DoesNotContain("cilium-test-1", left, StringComparison.Ordinal);
    }
}
