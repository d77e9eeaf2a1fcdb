using Slipway.Agent.Guarding;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Running;

/// <summary>Watches the node's losses, arms the program in mode guard, and collects the observation in every mode.</summary>
internal sealed partial class AgentLoop
{
    private readonly FloodGuard _guard = new(log, time);
    private readonly LossMeter _losses = new(folders.Proc, dataplane.MissedPackets);
    private readonly ValidatorSockets _sockets = new(time);
    private Observation? _observation;

    private bool IsGuarding => _plan?.Mode == FilterMode.Guard;

    /// <summary>Why the stake table cannot tell today's stakeholders from strangers; null when it can.</summary>
    private string? StakeGap => _stake?.Stale ?? (_plan is { IsInStakeTable: true } ? null : "this node is not in the stake table");

    /// <summary>Runs in each round, and in the modes that drop also between the rounds.</summary>
    public void WatchLosses()
    {
        if (_plan is not null)
        {
            _sockets.Follow(_plan);
        }

        var lost = _losses.Read(_interfaces, _sockets, problem =>
        {
            if (IsGuarding)
            {
                _problems.Add(problem);
            }
        });
        dataplane.SetPortsApart(_sockets.PortsApart);
        if (lost is not null)
        {
            _observation?.Add(lost);
        }

        _guard.Update(_plan?.Mode ?? FilterMode.Off, lost, _planned ? StakeGap : "the filter's tables could not be written");
        dataplane.Arm(_guard.Arming);
    }

    /// <exception cref="OperationCanceledException">The agent ends.</exception>
    private async Task AwaitNextRoundAsync(CancellationToken cancellationToken)
    {
        var step = _plan?.Mode is FilterMode.Guard or FilterMode.Enforce ? FloodGuard.Interval : s_round;
        await Task.Delay(step, time, cancellationToken);
        for (var waited = step; waited < s_round; waited += step)
        {
            WatchLosses();
            await Task.Delay(step, time, cancellationToken);
        }
    }

    /// <summary>A filter that outlives its agent must not stay armed.</summary>
    private void Disarm()
    {
        _guard.StandDown("the agent ends");
        dataplane.Arm(_guard.Arming);
    }

    /// <param name="counters">Null when they could not be read.</param>
    private ObservationStatus? Observe(IReadOnlyList<CounterStatus>? counters)
    {
        if (counters is null || !_planned)
        {
            return null;
        }

        _guard.Count(counters, _plan!.Limits);
        _observation ??= new Observation(counters, time);
        return _observation.Advance(counters, hasStake: StakeGap is null && _interfaces.Any(nic => nic.Attach != "none"));
    }
}
