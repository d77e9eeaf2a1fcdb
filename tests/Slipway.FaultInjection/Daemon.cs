using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>'slipway serve' with a spec and a state folder of its own. It runs whenever time passes, also during a command.</summary>
internal sealed class Daemon(Workstation workstation, Site site, InvariantChecker checker, ScenarioLog story)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMinutes(3);

    private CancellationTokenSource? _killed;

    private Task _process = Task.CompletedTask;

    private Repairer _repairer = new(site.Clock);

    private TaskCompletionSource _saved = new();

    public EditableSpec Spec { get; private set; } = new([]);

    public RepairState State => _repairer.State;

    /// <summary>As 'serve' watches its files, a check follows at once.</summary>
    public void Save(EditableSpec spec)
    {
        checker.Specs.Save(Spec = spec);
        _saved.TrySetResult();
    }

    public void Start()
    {
        (_repairer, _killed) = (new Repairer(site.Clock), new CancellationTokenSource());
        _process = ServeAsync(_killed.Token);
    }

    /// <summary>As kill -9: it sends nothing more, and does not give its lease back.</summary>
    public async Task KillAsync()
    {
        using var killed = _killed!;
        await killed.CancelAsync();
        if (!await site.Clock.TryFinishAsync(_process))
        {
            story.Fault("the daemon never ends");
        }
        else if (_process.Exception?.InnerException is { } error)
        {
            story.Fault($"the daemon crashed: {error}");
        }
    }

    private async Task ServeAsync(CancellationToken killed)
    {
        while (true)
        {
            _saved = new(TaskCreationOptions.RunContinuationsAsynchronously);
            var spec = Spec;
            var runner = workstation.OpenDaemon(spec, site, checker, killed);
            if (await ReviewAsync(runner.ReadOnlyContext(), killed))
            {
                var before = State.LastRuns;
                checker.Begin(spec.Nodes);
                checker.Specs.Begin(checker.Spec = spec);
                await _repairer.RepairAsync(runner, killed);
                Record(State.LastRuns.Except(before).SingleOrDefault());
            }

            var untilNext = State.NextTry - site.Clock.GetUtcNow();
            var wait = untilNext > TimeSpan.Zero && untilNext < s_interval ? untilNext.Value : s_interval;
            await await Task.WhenAny(Task.Delay(wait, site.Clock, killed), _saved.Task);
        }
    }

    private async Task<bool> ReviewAsync(Core.Running.RunContext check, CancellationToken killed)
    {
        try
        {
            return await _repairer.ReviewAsync(check, await ClusterStatus.GatherAsync(check, killed), leads: true, killed);
        }
        catch (SlipwayException error)
        {
            story.Step($"daemon: no check: {error.Message}");
            return false;
        }
    }

    private void Record(RepairRun? run)
    {
        if (run is null)
        {
            return;
        }

        story.Step(
            $"daemon: {run.Result}: {string.Join("; ", run.Actions)}{(run.Message is null ? "" : $" ({run.Message.Split(':')[0]})")}"
        );
        if (run.Result == RepairResult.Interrupted)
        {
            story.Successes.Add("daemon: gave way");
        }
        else if (run.Result == RepairResult.Succeeded)
        {
            checker.Specs.JudgeEnd(checker.Spec!);
            var upgrades = run.Actions.Any(action => action.Contains("upgrade", StringComparison.Ordinal));
            story.Successes.Add(upgrades ? "daemon: upgrade" : "daemon: repair");
        }
    }
}
