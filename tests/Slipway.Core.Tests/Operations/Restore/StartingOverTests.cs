using Slipway.Core.Etcd;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Operating;
using Slipway.Core.Verdicts;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Restore;

public sealed class StartingOverTests : RunTestBase
{
    [Fact]
    public async Task After_a_reset_of_all_machines_up_installs_nothing_until_it_may_bootstrap_etcd()
    {
        await BuildAndResetAsync(Fake.Nodes.Keys);
        var oldRun = Assert.Single(JournalReader.Runs(Fake.Folder));

        var refusal = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(allowBootstrap: false));
        Assert.All(Fake.Nodes.Values, node => Assert.Null(node.Config));
        Assert.Contains(refusal.Step!.Options, option => option.Manual == new ManualStep.Retry("--bootstrap-etcd"));

        await RunAsync(allowBootstrap: true);
        await RunAsync(allowBootstrap: true);

        Assert.Equal(2, Fake.Nodes.Values.Sum(node => node.Bootstraps));
        Assert.DoesNotContain(oldRun, JournalReader.Runs(Fake.Folder));
        Assert.Single(Directory.GetDirectories(Fake.Folder.Path, Path.GetFileName(oldRun), SearchOption.AllDirectories));
    }

    [Fact]
    public async Task No_new_cluster_starts_while_a_worker_of_the_old_one_runs()
    {
        await BuildAndResetAsync(["cp1", "cp2", "cp3", "w1"]);

        var refusal = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(allowBootstrap: true));

        Assert.Null(Fake.Nodes["cp1"].Config);
        Assert.StartsWith("etcd restore", Assert.Single(refusal.Step!.Options).Command!.Arguments, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "up --bootstrap-etcd --trust-fingerprint cp1=FINGERPRINT --trust-fingerprint cp2=")]
    [InlineData(false, "up --trust-fingerprint cp1=FINGERPRINT --trust-fingerprint cp2=")]
    public async Task Status_offers_a_restore_and_a_new_cluster(bool hasState, string up)
    {
        await BuildAndResetAsync(Fake.Nodes.Keys);
        Fake.Nodes["cp1"].Fingerprint = "new1";
        Fake.Nodes["cp2"].Fingerprint = "new2";
        if (!hasState)
        {
            File.Delete(Fake.Folder.BootstrapRecord);
        }

        var commands = (await JudgeAsync()).Findings[0].Step!.Options.Select(option => option.Command!.Arguments).ToList();

        Assert.Contains("etcd restore SNAPSHOT --trust-fingerprint cp1=FINGERPRINT", commands);
        Assert.Contains(commands, command => command.StartsWith(up, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_restore_without_the_secrets_file_asks_for_that_file()
    {
        await BuildAndResetAsync(Fake.Nodes.Keys);
        File.Delete(Fake.Desired.SecretsPath);
        var restore = RestoreOperation.Create(new RestoreRequest(null, []));

        var error = await Assert.ThrowsAsync<SlipwayException>(() => Fake.Operations().PlanAsync(restore, Cancel));

        Assert.IsType<ManualStep.RestoreSecrets>(error.Step?.Options[0].Manual);
        Assert.IsType<ManualStep.RestoreSecrets>((await JudgeAsync()).Findings[0].Step!.Options[0].Manual);
    }

    [Fact]
    public async Task Status_lists_no_pending_changes_while_it_asks_for_the_secrets_file()
    {
        await BuildAndResetAsync(Fake.Nodes.Keys);
        File.Delete(Fake.Desired.SecretsPath);

        var findings = (await JudgeAsync()).Findings;

        Assert.IsType<ManualStep.RestoreSecrets>(findings[0].Step!.Options[0].Manual);
        Assert.DoesNotContain(findings, finding => finding.Kind == FindingKind.Pending);
    }

    private async Task RunAsync(bool allowBootstrap) => await Fake.Operations().RunAsync(UpOperation.Create(allowBootstrap), Cancel);

    private async Task BuildAndResetAsync(IEnumerable<string> names)
    {
        await UpAsync();
        foreach (var name in names)
        {
            await Fake.Nodes[name].ResetAsync(Cancel);
        }

        await Task.Delay(TimeSpan.FromMinutes(10), Fake.Time, Cancel);
    }
}
