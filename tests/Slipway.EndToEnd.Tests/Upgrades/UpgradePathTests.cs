using Slipway.EndToEnd.Tests.Kills;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Upgrades;

/// <summary>A cluster that serves goes up two lines of Talos and two of Kubernetes, one at a time, and its users do not notice.</summary>
public sealed class UpgradePathTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Talos_and_Kubernetes_go_up_two_minors_with_faults_and_no_disruption_budget_ever_breaks()
    {
        await using var lab = await StartAsync(
            workers: 3,
            "v1.12.11",
            "cut-before:ImagePull@w1",
            "cut-after:ApplyConfiguration@cp2+1",
            "cut-after:Reboot@cp3",
            "slow:w2:3",
            "api-away:60s!kubernetes"
        );
        await lab.KubectlAsync(
            "apply",
            "-f",
            lab.Manifest((UpgradeLab.Web + UpgradeLab.Budget).Replace("replicas: 2", "replicas: 3", StringComparison.Ordinal))
        );
        await lab.KubectlAsync("rollout", "status", "deployment/web", "--timeout=5m");
        var before = lab.Lab.Host.Ledger.Count;

        foreach (var step in (string[])["v1.12.11 v1.13.9 v1.33.5 v1.34.1", "v1.13.9 v1.14.0 v1.34.1 v1.35.0"])
        {
            await ReplaceAsync(lab, step.Split(' '));
            lab.Lab.Host.BeginPhase("kubernetes");
            var up = await lab.Lab.UpAsync();
            Assert.True(up.ExitCode == 0, up.Error);
        }

        var ledger = lab.Lab.Host.Ledger.Skip(before).ToList();
        Assert.DoesNotContain(ledger, entry => entry.Kind == LedgerKind.BudgetBroken);
        Assert.Equal(12, ledger.Count(entry => entry.Kind == LedgerKind.Upgraded));
        AssertNoKubeletIsNewer(lab.Lab.Host.Ledger);
        Assert.Contains("v1.35.0", await lab.KubectlAsync("version"), StringComparison.Ordinal);
        Assert.Equal(0, (await lab.Lab.PlanAsync()).ExitCode);
    }

    [Fact]
    public async Task An_image_that_does_not_boot_is_reported_and_no_other_node_is_upgraded()
    {
        await using var lab = await StartAsync(workers: 1, "v1.13.9", "misconfig:new-image-does-not-boot@cp1");
        await ReplaceAsync(lab, "v1.13.9", "v1.14.0");

        var up = await lab.Lab.UpAsync();

        Assert.Equal(1, up.ExitCode);
        Assert.Contains("rebooted, but still runs the old image", up.Error, StringComparison.Ordinal);
        Assert.Contains("boot entry Talos-v1.13.9.efi, as before the upgrade", up.Error, StringComparison.Ordinal);
        Assert.Equal(1, lab.Lab.Count(LedgerKind.Upgraded));
    }

    [Fact]
    public async Task An_extension_that_the_new_image_lacks_is_reported_and_no_other_node_is_upgraded()
    {
        await using var lab = await StartAsync(
            workers: 1,
            "v1.13.9",
            "misconfig:extensions-dropped@cp1!planted",
            "misconfig:stale-boot-entry@*"
        );
        await ReplaceAsync(lab, "talos:\n", "talos:\n  extensions: [siderolabs/nvme-cli]\n");
        var with = await lab.Lab.UpAsync();
        Assert.True(with.ExitCode == 0, with.Error);
        var upgraded = lab.Lab.Count(LedgerKind.Upgraded);
        await ReplaceAsync(lab, "v1.13.9", "v1.14.0");
        lab.Lab.Host.BeginPhase("planted");

        var up = await lab.Lab.UpAsync();

        Assert.Equal(1, up.ExitCode);
        Assert.Contains("the new image lacks the extension nvme-cli", up.Error, StringComparison.Ordinal);
        Assert.Equal(upgraded + 1, lab.Lab.Count(LedgerKind.Upgraded));
    }

    [Fact]
    public async Task A_service_gets_its_document_before_its_image_and_a_power_cut_is_called_a_restart()
    {
        await using var lab = await Lab.StartAsync(1, 0, [FaultText.Parse("misconfig:power-cut-in-upgrade@cp1")], Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        await lab.ChangeSpecAsync(
            spec => spec.Replace("talos:\n", "talos:\n  extensions: [siderolabs/lldpd]\n", StringComparison.Ordinal),
            Cancel
        );
        var without = await lab.PlanAsync();
        const string Document = "{apiVersion: v1alpha1, kind: ExtensionServiceConfig, name: lldpd, environment: [A=b]}";
        await lab.ChangeSpecAsync(spec => $"{spec}\npatches: {{all: [{Document}]}}\n", Cancel);

        var cut = await lab.UpAsync();
        var again = await lab.UpAsync();

        Assert.Matches("restarted before .* was written", cut.Error);
        Assert.DoesNotContain("someone else", cut.Out + cut.Error, StringComparison.Ordinal);
        Assert.True(again.ExitCode == 0, again.Error);
        Assert.Equal((7, 1), (without.ExitCode, lab.Count(LedgerKind.Upgraded)));
    }

    private static async Task<UpgradeLab> StartAsync(int workers, string talos, params string[] faults)
    {
        var names = (string[])["cp1", "cp2", "cp3", "w1", "w2", "w3"];
        var lab = new UpgradeLab(
            await Lab.StartAsync(
                3,
                workers,
                names.Take(3 + workers).ToDictionary(name => name, _ => ReleaseVersion.Parse(talos)),
                [.. faults.Select(FaultText.Parse)],
                Cancel
            )
        );
        await lab.Lab.ChangeSpecAsync(spec => spec.Replace("v1.13.9", talos, StringComparison.Ordinal), Cancel);
        var first = await lab.Lab.UpAsync();
        Assert.True(first.ExitCode == 0, first.Error);
        return lab;
    }

    /// <param name="texts">What the spec says, each followed by what it is to say.</param>
    private static Task ReplaceAsync(UpgradeLab lab, params string[] texts) =>
        lab.Lab.ChangeSpecAsync(
            spec => texts.Chunk(2).Aggregate(spec, (text, pair) => text.Replace(pair[0], pair[1], StringComparison.Ordinal)),
            Cancel
        );

    /// <summary>Kubernetes' version skew policy: no kubelet may be newer than an API server.</summary>
    private static void AssertNoKubeletIsNewer(IReadOnlyList<LedgerEntry> ledger)
    {
        var running = new Dictionary<(string Node, string Part), ReleaseVersion>();
        foreach (var entry in ledger.Where(entry => entry.Kind == LedgerKind.KubernetesPartStarted))
        {
            var (part, version) = (entry.Detail.Split(' ')[0], ReleaseVersion.Parse(entry.Detail.Split(' ')[1]));
            running[(entry.Node, part)] = version;
            var servers = running.Where(pair => pair.Key.Part == "kube-apiserver").Select(pair => pair.Value).ToList();
            if (part != "kube-apiserver" && servers.Count > 0 && version > servers.Min()!)
            {
                Assert.Fail($"{entry} after:\n{string.Join('\n', ledger.TakeWhile(other => other != entry).TakeLast(60))}");
            }
        }
    }
}
