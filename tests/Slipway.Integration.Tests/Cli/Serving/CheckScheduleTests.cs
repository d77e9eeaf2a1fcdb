using Microsoft.Extensions.Time.Testing;
using Slipway.Cli.Serving;

namespace Slipway.Integration.Tests.Cli.Serving;

public sealed class CheckScheduleTests
{
    private static readonly TimeSpan s_step = TimeSpan.FromMilliseconds(250);

    private readonly FakeTimeProvider _time = new();
    private readonly CheckSchedule _schedule;

    public CheckScheduleTests()
    {
        _schedule = new(TimeSpan.FromMinutes(5), _time);
        Assert.Equal([0], Run(10));
    }

    [Fact]
    public void Without_changes_checks_follow_the_interval() => Assert.Equal([290, 590], Run(600));

    [Fact]
    public void A_burst_of_changes_causes_one_check()
    {
        Enumerable.Range(0, 100).ToList().ForEach(node => _schedule.ReportChange($"node {node}"));

        Assert.Equal([0.25], Run(60));
    }

    [Fact]
    public void A_source_that_flaps_is_slowed_down_and_delays_no_other()
    {
        Run(60, () => _schedule.ReportChange("flapping"));

        Assert.Equal(20, Run(300, () => _schedule.ReportChange("flapping")).Count);
        for (var edit = 0; edit < 5; edit++)
        {
            _schedule.ReportChange("another");
            Assert.InRange(Run(3, () => _schedule.ReportChange("flapping"))[0], 0, 0.5);
        }

        // Its last change is not lost, and it is quick again after a rest.
        Assert.Single(Run(200));
        _schedule.ReportChange("flapping");
        Assert.Equal([0.25], Run(1));
    }

    [Fact]
    public void A_problem_is_checked_again_with_backoff()
    {
        _schedule.Request();

        Assert.Equal([0, 5, 15, 35, 75, 125, 175], Run(200, isHealthy: false));
        Assert.Equal([25], Run(300));
    }

    [Fact]
    public async Task A_change_wakes_the_waiting_daemon()
    {
        var waiting = _schedule.WaitAsync(TestContext.Current.CancellationToken);
        Assert.False(waiting.IsCompleted);

        _schedule.Request();

        await waiting.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
    }

    /// <returns>The seconds at which checks started.</returns>
    private List<double> Run(int seconds, Action? eachStep = null, bool isHealthy = true)
    {
        var starts = new List<double>();
        for (var passed = TimeSpan.Zero; passed.TotalSeconds < seconds; passed += s_step, _time.Advance(s_step))
        {
            if (_schedule.TryStart(out _, out _))
            {
                starts.Add(passed.TotalSeconds);
                _schedule.Finish(isHealthy);
            }

            eachStep?.Invoke();
        }

        return starts;
    }
}
