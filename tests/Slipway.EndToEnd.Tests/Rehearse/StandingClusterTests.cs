using System.Diagnostics;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

/// <summary>What stays standing after <c>rehearse --keep</c> is a cluster to kubectl, helm and Slipway itself.</summary>
[Collection(nameof(StandingCluster))]
public sealed class StandingClusterTests(StandingCluster cluster)
{
    [Fact]
    public async Task Real_kubectl_and_helm_answer_and_a_second_up_changes_nothing()
    {
        var start = new SlipwayProcess.Start { Folder = cluster.Folder };

        var nodes = await RunAsync(Tools.Kubectl, "--kubeconfig", cluster.Kubeconfig, "get", "nodes", "--no-headers");
        var pods = await RunAsync(Tools.Kubectl, "--kubeconfig", cluster.Kubeconfig, "get", "pods", "-A", "--no-headers");
        var releases = await RunAsync(Tools.Helm, "--kubeconfig", cluster.Kubeconfig, "list", "-A");
        var up = await SlipwayProcess.RunAsync(start, "up", "-f", "cluster.yaml", "--yes", "-o", "json", "--progress", "none");
        var plan = await SlipwayProcess.RunAsync(start, "plan", "-f", "cluster.yaml", "--detailed-exitcode");

        Assert.Equal(5, Lines(nodes).Count(line => line.Contains(" Ready ", StringComparison.Ordinal)));
        Assert.Equal(
            5,
            Lines(pods)
                .Count(line =>
                    line.Contains(" cilium-", StringComparison.Ordinal)
                    && line.Contains("Running", StringComparison.Ordinal)
                    && !line.Contains("operator", StringComparison.Ordinal)
                )
        );
        Assert.Contains(
            "deployed",
            Lines(releases).Single(line => line.StartsWith("cilium", StringComparison.Ordinal)),
            StringComparison.Ordinal
        );
        Assert.True(up.ExitCode == 0, up.Error);
        Assert.Contains("\"done\": []", up.Out, StringComparison.Ordinal);
        Assert.True(plan.ExitCode == 0, plan.Out);
    }

    private static async Task<string> RunAsync(string program, params string[] args)
    {
        var info = new ProcessStartInfo(program, args) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(info)!;
        var error = process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        var output = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(process.ExitCode == 0, await error);
        return output;
    }

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
