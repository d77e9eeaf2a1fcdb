using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Up;

public sealed class FailedInstallTests : RunTestBase
{
    [Fact]
    public async Task A_machine_that_comes_back_with_a_new_key_has_failed_to_install_and_is_no_stranger()
    {
        Fake.Nodes["cp1"].StaysBlank = true;
        Fake.OnApply = node => node.Fingerprint = "new-key";
        Fake.OnApply += node => node.IsDead = node.Spec.Name == "w1";
        var started = Fake.Time.GetUtcNow();

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(("cp1", PhaseIds.Install), (error.Node, error.Phase));
        Assert.Contains("the installation failed: the machine is blank again", error.Message, StringComparison.Ordinal);
        Assert.Contains("--trust-fingerprint cp1=new-key", error.Hint, StringComparison.Ordinal);
        Assert.Equal(90, (int)(Fake.Time.GetUtcNow() - started).TotalSeconds);
        Assert.DoesNotContain(Progress(), state => state.StartsWith("unreachable", StringComparison.Ordinal) || state == "not answering");
    }

    /// <summary>A worker's API is gone with maintenance mode, so the stream must be open before the config is sent.</summary>
    [Fact]
    public async Task The_reason_is_heard_on_the_API_of_maintenance_mode_with_the_installers_last_line()
    {
        var node = Fake.Nodes["w1"];
        node.Talos = new(1, 13, 9);
        var happened = new NodeEvent(null, "", "sequence", "");
        node.Events = [happened, happened with { InstallFailure = "task \"upgrade\" failed: exit code 1" }];
        node.KernelLog =
        [
            "user: warning: [2026-12-26T10:00:00Z]: failed to probe /dev/sda: device is busy",
            "kern:    info: [2026-12-26T10:00:01Z]: sda: sda1",
            "user: warning: [2026-12-26T10:00:01Z]: [talos] phase install (2/8): failed",
        ];
        Fake.OnApply = applied => applied.Events = [];

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal("task \"upgrade\" failed: exit code 1 (last log: failed to probe /dev/sda: device is busy)", error.Found);
        Assert.Contains("If the machine comes back in maintenance mode", error.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pull_that_Talos_repeats_is_one_warning_and_its_last_error_is_what_the_timeout_found()
    {
        const string Retry = "user: warning: [2026-12-26T10:00:00Z]: [talos] retrying error: failed to pull image \"r/installer:v1\": ";
        var node = Fake.Nodes["cp1"];
        (node.Talos, node.InstallsUntil) = (new(1, 13, 9), DateTimeOffset.MaxValue);
        Fake.OnApply = _ => (node.Events, node.KernelLog) = ([new(null, "", "sequence", "")], [Retry + "no such host", Retry + "refused"]);

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(FailureReason.TimedOut, error.Reason);
        Assert.EndsWith("failed to pull image \"r/installer:v1\": refused", error.Found, StringComparison.Ordinal);
        Assert.Single(Notices(), notice => notice.Contains("failed to pull", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_worker_that_stays_unreachable_does_not_block_the_bootstrap_and_the_hint_explains_its_certificate()
    {
        Fake.OnApply = node => node.IsDead = node.Spec.Name == "w1";
        Fake.RegisteredAs["w1"] = null;
        Fake.Nodes["cp1"].Services = [new("etcd", "Preparing", null, ""), new("cri", "Failed", null, "") { Failure = "no space" }];

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal("not answering; cp1: service cri: Failed, failed: no space", error.Found);
        Assert.Matches("port 50001.*discovery service", error.Hint);
        Assert.Equal(1, Fake.Nodes.Values.Sum(node => node.Bootstraps));
        Assert.Single(Notices(), notice => notice.Contains("port 50001", StringComparison.Ordinal));
        Assert.Matches("w1: unreachable.*an ISO halts", string.Concat((await JudgeAsync()).Pending.Warnings));
    }

    [Theory]
    [InlineData("EFI, META, STATE", false, "pti=on", true)]
    [InlineData("EFI, META, STATE", true, "initrd=initramfs-amd64.xz pti=on", true)]
    [InlineData("EFI, BIOS, BOOT, META", false, "pti=on talos.halt_if_installed=1", true)]
    [InlineData("EFI, BIOS, BOOT, META", false, "BOOT_IMAGE=/A/vmlinuz pti=on", false)]
    [InlineData("EFI, BIOS, BOOT, META", false, "pti=on", false)]
    [InlineData("EFI, META, STATE", true, "pti=on talos.halt_if_installed=0", false)]
    [InlineData("EFI, META, STATE", null, null, false)]
    [InlineData(null, false, "initrd=of-a-containers-host", false)]
    public async Task A_machine_that_runs_from_memory_gets_no_etcd_and_a_missing_boot_entry_alone_proves_nothing(
        string? partitions,
        bool? uki,
        string? cmdline,
        bool isFromMemory
    )
    {
        Fake.OnApply = node =>
        {
            node.Boot = new() { Uki = uki, Cmdline = cmdline };
            node.Disks = partitions is null
                ? []
                : [new("/dev/sda", node.Spec.Install.Serial, null, null, 1UL << 40, true, false) { Content = partitions }];
        };

        var error = await Record.ExceptionAsync(UpAsync) as SlipwayException;

        Assert.Equal((isFromMemory, isFromMemory), (error?.Phase == PhaseIds.Install, Fake.Nodes.Values.All(node => node.Bootstraps == 0)));
    }

    [Fact]
    public async Task A_member_that_runs_from_memory_holds_up_no_change_and_fails_the_last_check()
    {
        await UpAsync();
        var node = Fake.Nodes["cp2"];
        node.Boot = new() { Cmdline = "initrd=initramfs-amd64.xz" };
        node.Disks = [new("/dev/sda", node.Spec.Install.Serial, null, null, 1UL << 40, IsSystemDisk: true, ReadOnly: false)];

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(PhaseIds.Verify, error.Phase);
        Assert.Matches("runs from memory.*'slipway node reset cp2'", string.Concat((await JudgeAsync()).Pending.Warnings));
    }

    private IEnumerable<string> Notices() => Fake.Reporter.Events.OfType<Notice>().Select(notice => notice.Message);

    private IEnumerable<string> Progress() => Fake.Reporter.Events.OfType<NodeProgress>().Select(progress => progress.State);
}
