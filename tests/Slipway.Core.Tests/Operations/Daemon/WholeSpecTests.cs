using System.Globalization;
using Slipway.Core.Daemon;
using Slipway.Core.Operating;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Daemon;

/// <summary>The daemon restores freely, and changes only whole.</summary>
public sealed class WholeSpecTests : DaemonTestBase
{
    private const string Limit = "sysctls: {vm.max_map_count: \"1000000\"}";

    [Theory]
    [InlineData("sysctls: {vm.nr_hugepages: \"9\"}")]
    [InlineData("sysfs: {devices.system.cpu.cpu3.online: \"0\"}")]
    [InlineData("sysctls: {net.ipv4.conf.all.rp_filter: \"1\"}")]
    public async Task An_edit_by_hand_is_undone_although_no_new_spec_could_change_that_setting(string setting)
    {
        await StartAsync(DaemonPolicy.Repair);
        MarkAsValidator("w1");
        Restart();
        Edit("w1", setting);

        Assert.True(await SettleAsync());
        Assert.Empty(ConfigDiff.Between(Fake.Nodes["w1"].Config!.Reveal(), Spec.Configs["w1"].Reveal()));
    }

    [Fact]
    public async Task An_edit_of_keys_is_never_undone()
    {
        await StartAsync(DaemonPolicy.Manage);
        Fake.Nodes["w1"].Config = new(Spec.Configs["w1"].Reveal().Replace("token: secret", "token: rotated", StringComparison.Ordinal));

        Assert.False(await SettleAsync());
        Assert.True(Has("w1", "rotated"));
    }

    [Fact]
    public async Task What_a_daemon_saw_in_force_before_it_led_is_restored()
    {
        await StartAsync(DaemonPolicy.Repair);
        await Fake.DeleteAsync(DaemonRecords.Id, Cancel);
        Restart();
        await ReviewAsync(leads: false);
        Edit("w1", "sysctls: {vm.nr_hugepages: \"9\"}");

        Assert.True(await SettleAsync());
    }

    [Fact]
    public async Task No_part_of_a_new_spec_is_applied_while_another_waits()
    {
        await StartAsync(DaemonPolicy.Repair);
        Want(Variable, "w1");
        Want(Sysctl, "w1", "w2");

        Assert.False(await SettleAsync());
        Assert.Equal([("w1", HeldKind.Policy), ("w2", HeldKind.Policy)], Daemon.State.Held.Select(held => (held.Target, held.Kind)));

        Spec = Spec with { Spec = Spec.Spec with { Daemon = new() { Policy = DaemonPolicy.Manage } } };

        Assert.True(await SettleAsync());
        Assert.Equal((true, true, true), (Has("w1", "swappiness"), Has("w2", "swappiness"), Has("w1", "SETTING")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task While_a_new_spec_waits_the_last_applied_one_is_restored_as_far_as_it_is_known(bool restarts)
    {
        await StartAsync(DaemonPolicy.Repair);
        Want(Variable, "w1");
        Want("nodeLabels: {rack: one}", "w1");
        if (restarts)
        {
            Restart();
        }

        Edit("w1");
        Edit("w2");
        await Fake.DeleteAsync(Spec.Policies[0].Id, Cancel);

        Assert.True(await SettleAsync());

        Assert.Equal((restarts, false, false), (Has("w1", "swappiness"), Has("w2", "swappiness"), Has("w1", "rack")));
        Assert.NotNull(await Fake.GetAsync(Spec.Policies[0].Id, Cancel));
        Assert.False(await SettleAsync());
    }

    [Theory]
    [InlineData("", true, false)]
    [InlineData("sysctls: {vm.max_map_count: \"65530\"}", true, false)]
    [InlineData("sysctls: {vm.max_map_count: \"2000000\"}", true, true)]
    [InlineData("", false, true)]
    public async Task A_spec_that_takes_from_a_validators_node_waits_for_an_operator(string setting, bool isValidator, bool isApplied)
    {
        await StartAsync(DaemonPolicy.Manage);
        var older = Spec;
        // Only the node knows of its validator: an older spec does not.
        Want(isValidator ? $"{Limit}\n    nodeLabels: {{slipway/role: validator}}" : Limit, "w1");
        await Colleague(Spec).RunAsync(UpOperation.Create(), Cancel);
        await SettleAsync();

        Spec = With(With(older, isValidator ? $"{setting}\n    nodeLabels: {{slipway/role: validator}}" : setting, "w1"), Sysctl, "w2");

        Assert.Equal(isApplied, await SettleAsync());
        Assert.Equal((!isApplied, isApplied), (Has("w1", "1000000"), Has("w2", "swappiness")));
        Assert.Equal(!isApplied, Daemon.State.Held.Any(held => held.Reason.Contains("takes from a validator", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task What_an_operator_gave_one_validator_is_not_taken_away_as_a_repair()
    {
        await StartAsync(DaemonPolicy.Repair);
        MarkAsValidator("w1");
        Restart();
        await SettleAsync();
        await Colleague(With(Spec, Limit, "w1") with { Scope = new HashSet<string> { "w1" } }).RunAsync(UpOperation.Create(), Cancel);
        await ResumeAsync(all: true);

        Assert.False(await SettleAsync());
        Assert.Contains(Daemon.State.Held, held => held.Reason.Contains("takes from a validator", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("windows")]
    [InlineData("policy")]
    [InlineData("restart")]
    public async Task The_lines_that_say_what_the_daemon_may_do_have_to_rest_too(string change)
    {
        await StartAsync(change == "policy" ? DaemonPolicy.Repair : DaemonPolicy.Manage);
        var day = Fake.Time.GetUtcNow().AddDays(3).ToString("ddd", CultureInfo.InvariantCulture);
        MaintenanceWindow[] windows = change == "policy" ? [] : [MaintenanceWindow.Read($"{day} 01:00-23:00 UTC")!];
        Spec = Spec with { Spec = Spec.Spec with { MaintenanceWindows = windows } };
        Want(Variable, "w1");
        Assert.False(await SettleAsync());

        Spec = Spec with
        {
            Spec = Spec.Spec with
            {
                MaintenanceWindows = [],
                Daemon = new() { Policy = DaemonPolicy.Manage },
            },
        };
        if (change == "restart")
        {
            Restart();
        }

        Assert.False(await RoundAsync());
        Assert.True(await SettleAsync());
    }

    [Fact]
    public async Task A_daemon_that_starts_with_the_spec_that_has_rested_repairs_at_once()
    {
        await StartAsync(DaemonPolicy.Repair);
        Restart();
        Edit("w1");

        Assert.True(await RoundAsync());
    }

    [Fact]
    public async Task Going_back_from_a_spec_that_was_begun_is_a_change()
    {
        await StartAsync(DaemonPolicy.Manage);
        MarkAsValidator("w1");
        var older = Spec;
        Want(Limit, "w1");
        await ReviewAsync();
        await Task.Delay(TimeSpan.FromMinutes(1), Fake.Time, Cancel);
        // No check sees the new spec in force.
        Fake.OnApply = _ => Spec = older;
        await RoundAsync();

        Assert.False(await SettleAsync());
        Assert.True(Has("w1", "1000000"));
    }

    [Theory]
    [InlineData(false, "the pause,the stop")]
    [InlineData(true, "the pause,the hold,the stop,the list of replaced specs")]
    public void Resume_names_what_it_clears(bool all, string cleared)
    {
        var hold = new DaemonHold("a test", "somebody", Fake.Time.GetUtcNow());
        var stop = new RepairFailure
        {
            Phase = "workers",
            Target = "w1",
            Summary = "change",
            Message = "refused",
        };
        var record = new DaemonRecord
        {
            Pause = hold,
            Holds = [hold],
            Failures = [stop],
            FormerSpecs = ["older"],
        };

        Assert.Equal(cleared.Split(','), DaemonStatus.AfterResume(record, record.Resume(all)).Cleared!.Select(line => line.Split(':')[0]));
    }
}
