using Slipway.Cli.Composition;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Integration.Tests.Cli.Commands;

/// <summary>The checks that commands make before they start a destructive operation or replace a file.</summary>
public sealed class CommandGuardTests
{
    private const string Validator =
        "validators: [{name: main, image: 'registry.example/agave:v4.5.0', cluster: testnet, nodes: [w1], "
        + "voteAccount: 9QU2QSxhb24FUX3Tu2FpczXjpK3VYrvRudywSZaM29mF}]";

    private const string Fingerprint = "8Hwfuh3T0qSr5kWBEcjzEYDsvrRoFSQTSCjSCoJgw2A=";

    [Theory]
    [InlineData("reboot", "no node is named")]
    [InlineData("reboot w1 --all", "not both")]
    [InlineData("reboot w1 w9", "the spec has no node 'w9'")]
    [InlineData("service --stop kubelet", "no node is named")]
    [InlineData("service w1 --stop kubelet --restart etcd", "more than one action")]
    [InlineData("service etcd -n cp1 --stop kubelet", "both etcd and kubelet are named")]
    [InlineData("node remove", "no node is named")]
    [InlineData("node reset cp1,w1", "exactly one node")]
    [InlineData("node replace w1 --with 127.0.0.22-23", "more than one machine")]
    [InlineData("reprovision w1 --trust-fingerprint w1=YWJj", "is not a fingerprint")]
    [InlineData($"reprovision w1 --trust-fingerprint w9={Fingerprint}", "the spec has no node 'w9'")]
    [InlineData("etcd restore etcd.db --resume", "continues with its own snapshot")]
    [InlineData("validator stop", "no node is named")]
    [InlineData("validator empty", "no node is named")]
    [InlineData("validator run w1 ls", "one node must come before '--'")]
    [InlineData("validator switch --to cp1", "'cp1' is not a node of main")]
    [InlineData("validator switch other", "other")]
    [InlineData("validator remove main", "main is still in the spec")]
    public async Task An_unclear_target_is_refused_before_a_run_starts(string line, string refusal)
    {
        using var bench = new CommandBench(Validator);

        var error = await Assert.ThrowsAsync<BadInputException>(() => bench.RunAsync(line));

        Assert.Contains(refusal, Assert.Single(error.Diagnostics).Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(bench.Folder.At(".slipway")));
    }

    [Theory]
    [InlineData("reprovision w1")]
    [InlineData("node reset w1")]
    [InlineData("reboot w1")]
    [InlineData("etcd restore")]
    [InlineData("validator stop w1")]
    [InlineData("validator start w1")]
    [InlineData("validator switch")]
    public async Task No_safeguard_is_off_without_its_flag_and_a_dry_run_starts_no_run(string line)
    {
        using var bench = new CommandBench(Validator);

        // Most of these plans are refused, because the fake nodes are blank.
        await Record.ExceptionAsync(() => bench.RunAsync($"{line} --dry-run"));

        var options = bench.Session!.Options;
        Assert.False(options.MayLoseNodes);
        Assert.False(options.Drain.Skip);
        Assert.False(options.Drain.Force);
        Assert.Equal(new RestartWindowOptions(), options.Drain.RestartWindow);
        Assert.False(Directory.Exists(bench.Folder.At(".slipway")));
    }

    [Theory]
    [InlineData("reprovision w1")]
    [InlineData("reboot w1")]
    [InlineData("etcd restore")]
    [InlineData("validator stop w1")]
    public async Task Maintenance_windows_apply_by_default(string line)
    {
        using var bench = new CommandBench(Validator);

        await Record.ExceptionAsync(() => bench.RunAsync($"{line} --dry-run"));

        Assert.True(bench.Session!.Options.KeepsWindows);
    }

    [Fact]
    public async Task A_fingerprint_confirms_only_the_node_that_it_names()
    {
        using var bench = new CommandBench();

        await Record.ExceptionAsync(() => bench.RunAsync($"reprovision w1 --dry-run --trust-fingerprint w1={Fingerprint}"));

        Assert.Equal([null, Fingerprint], bench.Session!.Spec.Nodes.Select(node => node.MaintenanceFingerprint));
    }

    [Theory]
    [InlineData("secrets generate --output-file taken")]
    [InlineData("talosconfig taken")]
    [InlineData("kubeconfig taken")]
    [InlineData("etcd snapshot taken")]
    [InlineData("support --to taken")]
    public async Task An_existing_file_is_not_replaced(string line)
    {
        using var bench = new CommandBench();
        bench.Fake.Nodes["cp1"].EtcdMember = true;
        PrivateFiles.Write(bench.Folder.At("taken"), "the only copy");

        var error = await Assert.ThrowsAsync<SlipwayException>(() => bench.RunAsync(line));

        Assert.Contains("exists", error.Message, StringComparison.Ordinal);
        Assert.Equal("the only copy", bench.Folder.Read("taken"));
    }

    [Theory]
    [InlineData("talosconfig out", "out")]
    [InlineData("kubeconfig out --force", "out")]
    [InlineData("etcd snapshot out", "out")]
    [InlineData("config render -n cp1 --show-secrets --output-dir .", "cp1.yaml")]
    public async Task A_file_with_keys_is_private_and_ignored_by_git(string line, string file)
    {
        using var bench = new CommandBench();
        bench.Fake.Nodes["cp1"].EtcdMember = true;

        await bench.RunAsync(line);

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(bench.Folder.At(file)));
        Assert.Contains(file, bench.Folder.Read(".gitignore"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("talosconfig out")]
    [InlineData("kubeconfig out")]
    public async Task No_credentials_are_issued_without_the_secrets_file(string line)
    {
        using var bench = new CommandBench();
        File.Delete(bench.Folder.At("secrets.yaml"));

        var error = await Assert.ThrowsAsync<SlipwayException>(() => bench.RunAsync(line));

        Assert.Equal("the cluster's secrets file", error.Expected);
        Assert.False(File.Exists(bench.Folder.At("out")));
    }

    [Theory]
    [InlineData(true, "no snapshot was saved")]
    [InlineData(false, "cp1 has the data from before the last restore")]
    public async Task No_snapshot_is_taken_of_the_etcd_that_a_restore_replaced(bool hasLeader, string cause)
    {
        using var bench = new CommandBench();
        bench.Fake.Nodes["cp1"].EtcdMember = true;
        bench.Fake.Nodes["cp1"].HasOldEtcd = !hasLeader;
        var restore = new RestoreRecord(RestoreStage.Finished, bench.Fake.Time.GetUtcNow(), "cp1", "etcd.db", "");
        new RestoreFile(new StateFolder(bench.Folder.At(".slipway/lab"))).Write(restore with { PreviousMembers = ["1", "old"] });

        var error = await Assert.ThrowsAsync<SlipwayException>(() => bench.RunAsync("etcd snapshot out"));

        Assert.Equal(FailureReason.Unsafe, error.Reason);
        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
        Assert.Equal(!hasLeader, error.Hint!.StartsWith("to save it anyway", StringComparison.Ordinal));
        Assert.False(File.Exists(bench.Folder.At("out")));
    }

    [Fact]
    public async Task No_session_uses_a_state_folder_that_others_can_change()
    {
        using var bench = new CommandBench();
        var state = Directory.CreateDirectory(bench.Folder.At(".slipway/lab"));
        state.UnixFileMode |= UnixFileMode.GroupWrite;
        var context = bench.CreateContext("status");
        var cancel = TestContext.Current.CancellationToken;
        var input = await SpecInput.ReadAsync(context, cancel);

        SlipwayException[] errors =
        [
            Assert.Throws<SlipwayException>(() => ClusterSession.Load(input)),
            Assert.Throws<SlipwayException>(() => ClusterSession.OpenFleet(context, input)),
            await Assert.ThrowsAsync<SlipwayException>(() => ClusterSession.OpenForRescueAsync(context, [], cancel)),
        ];

        Assert.All(errors, error => Assert.Equal("a state directory that only you can write to", error.Expected));
    }
}
