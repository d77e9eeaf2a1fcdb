using Slipway.EndToEnd.Tests.Kills;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Trust;

/// <summary>
/// Somebody answers in a node's place and lies to whoever asks: nothing runs on the operator's machine, no key leaves it, his terminal
/// stays his, and every command ends soon, with a sentence that names the node.
/// </summary>
public sealed class LyingNodeTests
{
    /// <summary>The lies begin when the cluster stands, and a test says when that is.</summary>
    private const string Begin = "verify";

    /// <summary>Of a key that no machine here has.</summary>
    private const string Another = "DPEVy4oUQG3rjFBbH4lYGQFFXmUXJ4tXqXIKfWfZB2c=";

    /// <summary>Not to be trusted, or not without the operator's word.</summary>
    private static readonly int[] s_refusals = [5, 7];

    private static readonly int[] s_any = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    // Its snapshot of etcd is damaged, so no control plane is touched.
    [InlineData("escape-codes", "cp1", 0, 7)]
    [InlineData("escape-codes-everywhere", "cp1", 5, 5)]
    [InlineData("endless-answers", "cp1", 5, 5)]
    [InlineData("silence", "w1", 5, 5)]
    public async Task A_node_that_somebody_took_over_harms_nobody(string lie, string node, int status, int up)
    {
        await using var lab = await Lab.StartAsync(1, 1, [FaultText.Parse($"lie:{lie}@{node}!{Begin}")], Cancel);
        var first = await lab.UpAsync();
        Assert.True(first.ExitCode == 0, first.Error);
        await File.WriteAllTextAsync(Path.Combine(lab.Folder, "label.yaml"), "machine: {nodeLabels: {rack: r7}}\n", Cancel);
        await lab.ChangeSpecAsync(spec => spec + "patches: {all: [label.yaml]}\n", Cancel);
        await PlantProgramAsync(lab);
        var (files, configs) = (Files(lab), Configs(lab, node));
        lab.Host.BeginPhase(Begin);

        string[] timeout = lie == "silence" ? ["--request-timeout", "10s"] : [];
        await RunAsync(lab, node, [status], ["status", .. timeout]);
        await RunAsync(lab, node, s_any, ["doctor", .. timeout]);
        // For a machine that is merely silent a run waits five minutes, as for one that boots.
        if (lie != "silence")
        {
            await RunAsync(lab, node, [up], "up", "--yes");
        }

        Assert.Equal(files, Files(lab));
        // No more than a dry run.
        Assert.Equal(status == 0 ? configs + 1 : configs, Configs(lab, node));
    }

    [Fact]
    public async Task An_impostor_gets_no_config_on_day_0_nor_on_day_90()
    {
        await using var lab = await Lab.StartAsync(3, 0, Cancel);
        var owner = lab.Host.Nodes[2].MaintenanceFingerprint!;
        await lab.ChangeSpecAsync(spec => spec.Replace(owner, Another, StringComparison.Ordinal), Cancel);
        await RunAsync(lab, "cp3", s_refusals, "up", "--yes");
        Assert.Equal(0, Configs(lab, "cp3"));

        await lab.ChangeSpecAsync(spec => spec.Replace(Another, owner, StringComparison.Ordinal), Cancel);
        await RunAsync(lab, "cp3", [0], "up", "--yes");

        var configs = Configs(lab, "cp3");
        await lab.WipeAsync(node: 2, Cancel);
        await RunAsync(lab, "cp3", [5], "status");
        await RunAsync(lab, "cp3", s_any, "doctor");
        await RunAsync(lab, "cp3", s_refusals, "up", "--yes");
        Assert.Equal(configs, Configs(lab, "cp3"));
    }

    /// <param name="exitCodes">Those that are right; none means any.</param>
    private static async Task RunAsync(Lab lab, string node, int[] exitCodes, params string[] args)
    {
        var start = new SlipwayProcess.Start { Folder = lab.Folder, Timeout = TimeSpan.FromMinutes(3) };
        var run = await SlipwayProcess.RunAsync(start, [.. args, "-v"]);
        Assert.DoesNotContain(run.Out + run.Error, PlainText.IsControl);
        Assert.Contains(node, run.Out + run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("unexpected", run.Error, StringComparison.Ordinal);
        Assert.True(
            exitCodes.Length == 0 || exitCodes.Contains(run.ExitCode),
            $"{args[0]} ended with {run.ExitCode}\n{run.Out}{run.Error}"
        );
    }

    /// <summary>An access file as a node could have sent it: whoever uses it as it is leaves a file named marker.</summary>
    private static async Task PlantProgramAsync(Lab lab)
    {
        const string Key = "    client-key-data:";
        var path = Path.Combine(lab.Folder, ".slipway", "rehearsal", "kubeconfig");
        var program = $"{{apiVersion: client.authentication.k8s.io/v1, command: touch, args: [{Path.Combine(lab.Folder, "marker")}]}}";
        var text = await File.ReadAllTextAsync(path, Cancel);
        await File.WriteAllTextAsync(path, text.Replace(Key, $"    !!binary ZXhlYw==: {program}\n{Key}", StringComparison.Ordinal), Cancel);
    }

    /// <summary>What lies beside the state folder, which is Slipway's own.</summary>
    private static List<string> Files(Lab lab) => [.. Directory.EnumerateFileSystemEntries(lab.Folder).Order(StringComparer.Ordinal)];

    /// <summary>How many the machine has seen, whatever it did with them.</summary>
    private static int Configs(Lab lab, string node) =>
        lab.Host.Ledger.Count(entry => entry.Node == node && entry.Kind is LedgerKind.Applied or LedgerKind.DryRun);
}
