using System.Text.RegularExpressions;
using Slipway.Cli.Output;
using Slipway.Cli.Reporting;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Spectre.Console;

namespace Slipway.Integration.Tests.Cli.Reporting;

/// <summary>What the three views of a run show of phases, waits and notices.</summary>
public sealed class IdlePhasesTests
{
    private static readonly DateTimeOffset s_now = Recorded.Start;

    private static readonly PlannedAction s_sysctl = PlannedAction.Update("w1", "change 1 setting");

    private static readonly NodeProgress s_installing = new("w1", "installing")
    {
        Time = s_now,
        Awaited = "booted from its disk",
        Timeout = TimeSpan.FromMinutes(20),
    };

    private static readonly ConditionChanged s_agents = new(PhaseIds.Cilium, "the agents are ready", ConditionState.Waiting, "1 of 2")
    {
        Time = s_now,
        Timeout = TimeSpan.FromMinutes(10),
    };

    private static readonly RunEvent[] s_changedSysctl =
    [
        .. Phase(PhaseIds.Kubernetes, "Upgrade Kubernetes"),
        .. Phase(PhaseIds.Workers, "Configure workers", new ActionStarted(s_sysctl) { Time = s_now }),
        .. Phase(PhaseIds.Install, "Install and reboot", new NodeProgress("w1", "running") { Time = s_now, HasArrived = true }),
        .. Phase(PhaseIds.Bootstrap, "Bootstrap etcd"),
        .. Phase(PhaseIds.Cilium, "Install Cilium", s_agents with { State = ConditionState.Met }),
        .. Phase(PhaseIds.Verify, "Verify"),
    ];

    [Theory]
    [InlineData(ProgressMode.Auto)]
    [InlineData(ProgressMode.Plain)]
    [InlineData(ProgressMode.Brief)]
    public void A_changed_sysctl_shows_its_phase_and_the_last_check(ProgressMode mode)
    {
        var shown = Show(mode, s_changedSysctl);

        Assert.Equal(
            ["Configure workers", "Verify"],
            s_changedSysctl
                .OfType<PhaseStarted>()
                .Select(phase => phase.Title)
                .Where(title => shown.Contains(title, StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData(ProgressMode.Auto)]
    [InlineData(ProgressMode.Brief)]
    public void A_phase_that_only_had_to_wait_claims_no_change(ProgressMode mode)
    {
        var shown = Show(
            mode,
            [.. Phase(PhaseIds.Install, "Install and reboot", s_installing), .. Phase(PhaseIds.Cilium, "Install Cilium", s_agents)]
        );

        Assert.Matches("✓  Install and reboot +3 min", shown);
        Assert.Matches("✓  Install Cilium: no change +3 min", shown);
    }

    [Theory]
    [InlineData(ProgressMode.Auto)]
    [InlineData(ProgressMode.Plain)]
    public void A_wait_says_once_for_what_and_how_long_it_may_take(ProgressMode mode)
    {
        var gate = new NodeProgress("w2", "waiting for its agent", "starting") { Time = s_now, Timeout = TimeSpan.FromHours(2) };

        var shown = Show(
            mode,
            [Phase(PhaseIds.Cilium, "Install Cilium")[0], s_installing, s_installing with { State = "booting" }, s_agents, gate]
        );

        Assert.Equal(1, Regex.Count(shown, "waiting for: booted from its disk[;( ]+timeout 20 min"));
        Assert.Contains("waiting until the agents are ready (1 of 2; timeout 10 min)", shown, StringComparison.Ordinal);
        Assert.Contains("starting; timeout 2 h", shown, StringComparison.Ordinal);
    }

    [Fact]
    public void The_lines_of_helm_neither_stay_nor_push_a_warning_out()
    {
        var helm = Enumerable.Repeat(new Notice(false, "helm: NOTES") { Time = s_now, IsRemark = true }, 9);

        var shown = Show(
            ProgressMode.Auto,
            Phase(PhaseIds.Cilium, "Install Cilium", [new Notice(true, "a slow disk") { Time = s_now }, .. helm])
        );

        Assert.Contains("warning: a slow disk", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("helm", shown, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-1, "0 s")]
    [InlineData(0.45, "0.4 s")]
    [InlineData(59.9, "59 s")]
    [InlineData(60, "1 min")]
    [InlineData(90, "90 s")]
    [InlineData(181, "3 min")]
    [InlineData(7500, "2 h 5 min")]
    [InlineData(86_400, "24 h")]
    [InlineData(864_001, "10 days")]
    public void Durations_have_units_and_round_down(double seconds, string text) =>
        Assert.Equal(text, Durations.Format(TimeSpan.FromSeconds(seconds)));

    private static RunEvent[] Phase(string id, string title, params RunEvent[] events) =>
        [
            new PhaseStarted(id, title, 1, 21) { Time = s_now, OnlyWaits = id is PhaseIds.Install or PhaseIds.Verify },
            .. events,
            new PhaseFinished(id, events is [ActionStarted] ? PhaseOutcome.Changed : PhaseOutcome.Unchanged, TimeSpan.FromSeconds(181))
            {
                Time = s_now,
            },
        ];

    private static string Show(ProgressMode mode, RunEvent[] events)
    {
        using var text = new StringWriter();
        var console = AnsiConsole.Create(new() { Ansi = AnsiSupport.No, Out = new ConsoleSink(text, isTerminal: false, 200, 50) });
        if (mode == ProgressMode.Auto)
        {
            var state = new RunProgress();
            Array.ForEach(events, state.Apply);
            console.Write(RunView.Draw(state, s_now, 50));
        }
        else
        {
            IReporter reporter = mode == ProgressMode.Plain ? new PlainReporter(console) : new BriefReporter(console);
            Array.ForEach(events, reporter.Report);
        }

        return text.ToString();
    }
}
