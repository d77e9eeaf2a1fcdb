using Slipway.Agent.Guarding;
using Slipway.Xdp;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Running;

/// <summary>
/// Monitors the node's packet loss, turns on rate limiting during floods in guard mode, and collects the data for 'slipway xdp report' in
/// every mode.
/// </summary>
internal sealed partial class AgentLoop
{
    private readonly FloodGuard _guard = new(log, time);
    private readonly LossMeter _losses = new(folders.Proc, dataplane.MissedPackets);
    private readonly ValidatorSockets _sockets = new(time);
    private TrafficObservation? _observation;

    private bool IsGuarding => _plan?.Mode == FilterMode.Guard;

    /// <summary>Why staked senders are not guaranteed priority, or null if they are.</summary>
    private string? StakeGap => _stake?.Stale ?? (_plan is { IsInStakeTable: true } ? null : "this node is not in the stake table");

    /// <summary>
    /// Reads packet loss and updates flood detection. Runs in each round of the main loop, and also between rounds unless the filter is
    /// off.
    /// </summary>
    public void WatchLosses()
    {
        if (_plan is not null)
        {
            _sockets.Follow(_plan);
        }

        var (lost, socketDrops) = _losses.Read(_interfaces, _sockets, problem =>
        {
            if (IsGuarding)
            {
                _problems.Add(problem);
            }
        });
        if (lost is not null)
        {
            _observation?.Add(lost);
        }

        UpdateGuard(lost ?? new LossStatus(), socketDrops);
        dataplane.SetFloods(_guard.Limits);
    }

    private void UpdateGuard(LossStatus lost, IReadOnlyDictionary<PortRole, ulong> socketDrops)
    {
        if (!_isPlanInKernel)
        {
            _guard.Reset("the filter's tables could not be written");
            return;
        }

        if (Safely(dataplane.Counters) is not { } counters)
        {
            _guard.Reset("the filter's counters could not be read");
            return;
        }

        var drops = _guard.Update(_plan!.Mode, lost, socketDrops, counters, _plan.Limits);
        _observation?.AddFloodDrops(drops);

        // A restarted client may use other ports. Their old roles would drop the gossip that it needs before it opens its RPC.
        if (drops.Any(MayShowWrongRole))
        {
            _contact?.ForgetUnconfirmed();
        }
    }

    /// <summary>Invalid packets of unknown senders show nothing about a port, unless validators count as unknown senders too.</summary>
    private bool MayShowWrongRole(CounterStatus dropped) =>
        dropped is { Packets: > 0, Reason: not Reason.Banned }
        && TrafficMeter.IsInvalid(dropped)
        && (new PoolId(dropped.Role, dropped.Group).IsOfPeers || !_plan!.IsInStakeTable);

    private List<FloodStatus> ListFloods() =>
        [
            .. _guard.Shares.Select(flood => new FloodStatus
            {
                Role = flood.Key.Role,
                Group = flood.Key.Group,
                PoolPercent = ToPercent(flood.Value),
            }),
        ];

    private int? FindPeerPoolPercent() =>
        _guard.Shares.Where(flood => flood.Key.IsOfPeers && flood.Value != 1).Min(flood => (int?)ToPercent(flood.Value));

    private static int ToPercent(double share) => (int)Math.Round(100 * share);

    /// <exception cref="OperationCanceledException">The agent is stopping.</exception>
    private async Task AwaitNextRoundAsync(CancellationToken cancellationToken)
    {
        var waited = TimeSpan.Zero;
        while (true)
        {
            var step = _plan?.Mode is null or FilterMode.Off ? s_round : _guard.NextInterval;
            await Task.Delay(step, time, cancellationToken);
            waited += step;
            if (waited >= s_round)
            {
                return;
            }

            WatchLosses();
        }
    }

    /// <summary>
    /// Clears all floods on exit. The XDP program outlives the agent, and must not keep enforcing the rate limits of a flood.
    /// </summary>
    private void Disarm()
    {
        _guard.Reset("the agent ends");
        dataplane.SetFloods(_guard.Limits);
    }

    /// <param name="counters">Null when they could not be read.</param>
    private ObservationStatus? Observe(IReadOnlyList<CounterStatus>? counters)
    {
        if (counters is null || !_isPlanInKernel)
        {
            return null;
        }

        _observation ??= new TrafficObservation(counters, time);
        return _observation.Advance(counters, hasStake: StakeGap is null && _interfaces.Any(nic => nic.Attach != "none"));
    }
}
