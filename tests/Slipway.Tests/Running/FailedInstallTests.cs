using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;

namespace Slipway.Tests.Running;

public sealed class FailedInstallTests : RunTests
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
        Assert.True(Fake.Time.GetUtcNow() - started < TimeSpan.FromMinutes(3), "the silent worker was waited for");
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
    }

    private IEnumerable<string> Progress() => Fake.Reporter.Events.OfType<NodeProgress>().Select(progress => progress.State);
}
