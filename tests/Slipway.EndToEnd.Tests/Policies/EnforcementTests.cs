using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Policies;

/// <summary>The end of the audit: each node tries it for a minute before it is meant.</summary>
public sealed class EnforcementTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Policies_that_cut_a_node_off_only_count_again_and_the_run_names_the_node()
    {
        await using var lab = await Lab.StartAsync(1, 2, [FaultText.Parse("policies-cut-off:w2")], Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        await lab.ChangeSpecAsync(spec => spec + "\npolicies: {audit: false, gossip: 8000-8030}\n", Cancel);

        var up = await lab.UpAsync();

        Assert.True(up.ExitCode == 7, up.Error);
        Assert.Contains("w2", up.Error, StringComparison.Ordinal);
        Assert.Contains("policies were not enforced", up.Error, StringComparison.Ordinal);
        var drops = lab.Host.Ledger.Where(entry => entry.Kind == LedgerKind.Fault).Select(entry => (entry.Node, entry.Detail));
        Assert.Equal([("w2", "policies drop packets to the Talos API"), ("w2", "policies are in audit mode again")], drops);
        Assert.Contains("could not be reached with them", up.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("has not enforced", up.Error, StringComparison.Ordinal);
        // The way back: w1, which was tried before, is not left enforced.
        await lab.ChangeSpecAsync(spec => spec.Replace("audit: false", "audit: true", StringComparison.Ordinal), Cancel);
        Assert.Equal("not-applicable", await JudgeNamesAsync(lab));
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);

        // 'policy enforce' runs the trial before any other change, so there is nothing to undo.
        Assert.Contains("could not be reached with them", await EnforceAsync(lab, 7, "--yes"), StringComparison.Ordinal);
        Assert.Contains("audit: true", await ReadSpecAsync(lab), StringComparison.Ordinal);
        Assert.Contains("No changes", (await lab.PlanAsync()).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Policies_that_let_the_nodes_answer_stay_enforced()
    {
        await using var lab = await Lab.StartAsync(1, 1, Cancel);
        await lab.ChangeSpecAsync(spec => spec + "\npolicies: {gossip: 8000-8030} # mine\n", Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        var original = await ReadSpecAsync(lab);
        await lab.ChangeSpecAsync(spec => spec + "\npatches: {all: [{machine: {nodeLabels: {pending: change}}}]}\n", Cancel);
        Assert.Contains("other changes are pending", await EnforceAsync(lab, 7, "--yes"), StringComparison.Ordinal);
        await lab.ChangeSpecAsync(_ => original, Cancel);
        Assert.Contains("needs approval", await EnforceAsync(lab, 7), StringComparison.Ordinal);
        Assert.Equal(original, await ReadSpecAsync(lab));

        var enforced = await EnforceAsync(lab, 0, "--yes");

        Assert.Contains("w1: reachable with enforced policies", enforced, StringComparison.Ordinal);
        Assert.Contains("The network policies are enforced.", enforced, StringComparison.Ordinal);
        Assert.Equal(original.Replace("{gossip", "{audit: false, gossip", StringComparison.Ordinal), await ReadSpecAsync(lab));
        Assert.Equal("proven", await JudgeNamesAsync(lab));

        // A mistake in the spec does not stop the switch.
        await lab.ChangeSpecAsync(spec => spec.Replace("audit: false", "audti: false", StringComparison.Ordinal), Cancel);
        var audit = await lab.SlipwayAsync("policy", "audit", "-f", "cluster.yaml", "--yes");
        Assert.True(audit.ExitCode == 0, audit.Error);
        Assert.Matches("warning: .*audti", audit.Error);
        await lab.ChangeSpecAsync(spec => spec.Replace("audit: true, audti: false", "audit: false", StringComparison.Ordinal), Cancel);

        // A run for one node leaves the switch alone, and 'up' follows the spec.
        var one = await lab.SlipwayAsync("up", "-f", "cluster.yaml", "--yes", "--node", "w1");
        Assert.True(one.ExitCode == 0, one.Error);
        var open = (await lab.PlanAsync()).Out;
        Assert.Contains("restart the agents that are in audit mode", open, StringComparison.Ordinal);
        Assert.Contains("blocks Jupiter API pods from reaching", open, StringComparison.Ordinal);
        var again = await lab.SlipwayAsync("up", "--yes", "--progress", "plain");
        Assert.True(again.ExitCode == 0, again.Error);
        Assert.Contains("w1: reachable with enforced policies", again.Error + again.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("was interrupted", again.Error, StringComparison.Ordinal);

        await lab.ChangeSpecAsync(spec => spec.Replace("audit: false", "audit: true", StringComparison.Ordinal), Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);

        // Back to enforced policies: a rollback tries them on each node, too.
        var back = await lab.SlipwayAsync("rollback", "-f", "cluster.yaml", "--yes", "--progress", "plain");
        Assert.True(back.ExitCode == 0, back.Error);
        Assert.Contains("w1: reachable with enforced policies", back.Error + back.Out, StringComparison.Ordinal);

        // A switch that reaches only the agents is also undone on cp1, which no host policy selects.
        const string Anchored = "\n  audit: &mode false\n  gossip: 8000-8030";
        await lab.ChangeSpecAsync(_ => original.Replace(" {gossip: 8000-8030}", Anchored, StringComparison.Ordinal), Cancel);
        Assert.Equal(0, (await lab.SlipwayAsync("policy", "audit", "--yes")).ExitCode);
        var dryRun = await EnforceAsync(lab, 0, "--dry-run");
        Assert.Contains("test enforced policies on w1", dryRun, StringComparison.Ordinal);
        Assert.DoesNotContain("The network policies are enforced.", dryRun, StringComparison.Ordinal);
        await LeaveTrialRunningAsync(lab, "w1");
        Assert.Contains("cp1: restarting its Cilium agent", await EnforceAsync(lab, 0, "--yes"), StringComparison.Ordinal);
        Assert.Contains("No changes", await EnforceAsync(lab, 0, "--dry-run"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_policy_enforce_undoes_the_switch_and_it_applies_edits_that_reach_the_filter_too()
    {
        await using var lab = await Lab.StartAsync(options => options with { ControlPlanes = 1, Workers = 1, Filter = true }, Cancel);
        await lab.ChangeSpecAsync(spec => spec + "\npolicies: {audit: false, gossip: 8000-8030}\n", Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);

        Assert.Equal(0, (await lab.SlipwayAsync("policy", "audit", "--yes")).ExitCode);

        Assert.Contains("No changes", (await lab.PlanAsync()).Out, StringComparison.Ordinal);
        Assert.Contains("audit: true", await ReadSpecAsync(lab), StringComparison.Ordinal);
        Assert.Equal("not-applicable", await JudgeNamesAsync(lab));
        Assert.NotEqual(0, (await lab.SlipwayAsync("rollback", "--dry-run")).ExitCode);

        await lab.ChangeSpecAsync(spec => spec.Replace("gossip:", "denyCIDRs: [203.0.113.66], gossip:", StringComparison.Ordinal), Cancel);
        Assert.Contains("ExtensionServiceConfig", await EnforceAsync(lab, 0, "--yes"), StringComparison.Ordinal);
        Assert.Contains("No changes", (await lab.PlanAsync()).Out, StringComparison.Ordinal);

        // The switch applies no pending edit.
        await lab.ChangeSpecAsync(spec => spec.Replace("denyCIDRs: [203.0.113.66], ", "", StringComparison.Ordinal), Cancel);
        var audit = await lab.SlipwayAsync("policy", "audit", "--yes");
        Assert.Equal(1, audit.ExitCode);
        Assert.Contains("would no longer block 203.0.113.66", audit.Out, StringComparison.Ordinal);
        Assert.Contains("slipway-deny-nodes", (await lab.PlanAsync()).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_host_policy_of_a_running_cluster_is_tested_without_suspending_other_policies()
    {
        await using var lab = await Lab.StartAsync(1, 1, Cancel);
        await lab.ChangeSpecAsync(spec => spec + "\npolicies: {enabled: false, audit: false, gossip: 8000-8030}\n", Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);

        var enforced = await EnforceAsync(lab, 0, "--yes");

        Assert.Contains("w1: reachable with enforced policies", enforced, StringComparison.Ordinal);
        Assert.DoesNotContain("policyAuditMode", enforced, StringComparison.Ordinal);
        Assert.Contains("No changes", (await lab.PlanAsync()).Out, StringComparison.Ordinal);
    }

    /// <summary>As a killed run does: the node enforces its policies until the trial's timer expires.</summary>
    private static async Task LeaveTrialRunningAsync(Lab lab, string node)
    {
        var pod = await KubectlAsync(["get", "pods", "-l", "k8s-app=cilium", $"--field-selector=spec.nodeName={node}", "-o", "name"]);
        await KubectlAsync(["exec", pod, "-c", "cilium-agent", "--", .. EnforcementSwitch.Begin(1000, TimeSpan.FromHours(1), "1")]);

        async Task<string> KubectlAsync(string[] arguments)
        {
            var start = new SlipwayProcess.Start { Program = Tools.Kubectl, Folder = lab.Folder };
            var run = await SlipwayProcess.RunAsync(start, ["--kubeconfig=.slipway/rehearsal/kubeconfig", "-n=kube-system", .. arguments]);
            Assert.True(run.ExitCode == 0, run.Error);
            return run.Out.Trim();
        }
    }

    private static Task<string> ReadSpecAsync(Lab lab) => File.ReadAllTextAsync(Path.Combine(lab.Folder, "cluster.yaml"), Cancel);

    private static async Task<string> EnforceAsync(Lab lab, int exitCode, params string[] flags)
    {
        var run = await lab.SlipwayAsync(["policy", "enforce", "--progress", "plain", .. flags]);
        Assert.True(run.ExitCode == exitCode, run.Out + run.Error);
        return run.Out + run.Error;
    }

    /// <summary>Lets a pod of Jupiter look up a name that no enforced policy allows.</summary>
    private static async Task<string> JudgeNamesAsync(Lab lab)
    {
        var verify = await SlipwayProcess.RunAsync(
            new SlipwayProcess.Start
            {
                Folder = lab.Folder,
                // Simulated containers take any program.
                Variables = new Dictionary<string, string> { ["SLIPWAY_PROBE"] = Path.Combine(lab.Folder, "cluster.yaml") },
            },
            "verify",
            "-f",
            "cluster.yaml",
            "-o",
            "json"
        );
        return JsonNode.Parse(verify.Out)!["lines"]!.AsArray().Single(line => $"{line!["id"]}" == "policies.dns")!["outcome"]!.ToString();
    }
}
