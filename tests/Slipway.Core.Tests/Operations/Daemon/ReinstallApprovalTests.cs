using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Daemon;

/// <summary>The daemon and an operator's approval, in a running cluster whose worker w1 was wiped.</summary>
public sealed class ReinstallApprovalTests : DaemonTestBase
{
    private FakeNode Wiped => Fake.Nodes["w1"];

    private ReinstallApprovals Approvals => new(Records, Fake, Spec.Spec.Daemon, Fake.Time);

    [Fact]
    public async Task An_approval_needs_the_fingerprint_of_the_machine_and_the_policy_manage()
    {
        var request = await WipeAsync();
        var observer = new ReinstallApprovals(Records, Fake, new DaemonSpec { Policy = DaemonPolicy.Observe }, Fake.Time);

        var wrongKey = await Assert.ThrowsAsync<SlipwayException>(() => Approvals.GiveAsync(request, "another key", Cancel));
        var wrongPolicy = await Assert.ThrowsAsync<SlipwayException>(() => observer.FindAsync(Wiped.Spec, Cancel));

        Assert.EndsWith("has another fingerprint", wrongKey.Message, StringComparison.Ordinal);
        Assert.EndsWith("lacks daemon.policy: manage", wrongPolicy.Message, StringComparison.Ordinal);
        Assert.False(await RoundAsync());
    }

    [Theory]
    [InlineData("pause", "paused")]
    [InlineData("policy repair", "daemon.policy: manage")]
    [InlineData("new spec", "the spec is new")]
    [InlineData("no secrets", "the secrets file does not exist")]
    public async Task An_approved_install_waits_like_any_repair(string change, string reason)
    {
        var request = await WipeAsync();
        await Approvals.GiveAsync(request, Wiped.Fingerprint!, Cancel);
        Assert.True(await ReviewAsync());
        switch (change)
        {
            case "pause":
                await PauseAsync();
                break;
            case "policy repair":
                Spec = Spec with { Spec = Spec.Spec with { Daemon = new() { Policy = DaemonPolicy.Repair } } };
                break;
            case "new spec":
                Want(Sysctl, "w2");
                break;
            case "no secrets":
                File.Delete(Spec.SecretsPath);
                break;
        }

        Assert.False(await ReviewAsync());
        Assert.Contains(reason, Daemon.State.Held[0].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_install_uses_up_its_approval()
    {
        var request = await WipeAsync();
        await Approvals.GiveAsync(request, Wiped.Fingerprint!, Cancel);
        Wiped.ConfigProblem = "refused";

        Assert.True(await RoundAsync());
        Assert.True(Assert.Single((await Records.FindAsync(Cancel))!.Approvals).IsUsed);

        await Approvals.GiveAsync(request, Wiped.Fingerprint!, Cancel);
        Assert.False(await ReviewAsync());
        Assert.True(await SettleAsync());
    }

    [Fact]
    public async Task An_approval_that_is_used_elsewhere_after_the_plan_installs_nothing()
    {
        var request = await WipeAsync();
        var approval = await Approvals.GiveAsync(request, Wiped.Fingerprint!, Cancel);
        Task? use = null;
        Daemon.Changed += (_, _) =>
        {
            if (Daemon.State.Running is not null)
            {
                use ??= Records.UpdateAsync(record => record.With(approval with { IsUsed = true }), Cancel);
            }
        };

        await RoundAsync();
        await use!;

        Assert.Null(Wiped.Config);
        Assert.Equal("the approval for w1 was used, or has expired", Daemon.State.LastRuns[0].Message);
    }

    [Fact]
    public async Task A_standby_publishes_no_request()
    {
        await WipeAsync();
        await Records.UpdateAsync(record => record with { Reinstalls = [] }, Cancel);

        await ReviewAsync(leads: false);

        Assert.Empty(await Approvals.ListAsync(Cancel));
    }

    private async Task<ReinstallRequest> WipeAsync()
    {
        await StartAsync(DaemonPolicy.Manage);
        Wiped.Config = null;
        Fake.RegisteredAs["w1"] = null;
        Assert.False(await ReviewAsync());
        return await Approvals.FindAsync(Wiped.Spec, Cancel);
    }
}
