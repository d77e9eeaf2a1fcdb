using Slipway.Agent.Filtering;
using Slipway.Agent.Stake;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Running;

/// <summary>Writes the status file after changes and every few seconds, and logs each new problem once.</summary>
internal sealed partial class AgentLoop
{
    private readonly DateTimeOffset _startedAt = time.GetUtcNow();
    private HashSet<string> _loggedProblems = [];
    private AgentStatus? _status;

    public AgentStatus? Status => _status;

    private void ReportStatus(bool changed)
    {
        var now = time.GetUtcNow();
        var unsupported = dataplane.Unsupported;
        _problems.AddRange(UnsupportedFeatures.Problems(unsupported, _watch.Config));
        _problems.AddRange(new[] { _watch.KeepProblem, _metricsProblem, _audit?.Status.LastError }.OfType<string>());
        foreach (var problem in _problems.Except(_loggedProblems))
        {
            log(problem);
        }

        changed |= !_loggedProblems.SetEquals(_problems);
        _loggedProblems = [.. _problems];
        var guard = _isPlanInKernel && IsGuarding ? _guard.Status : null;
        changed |= guard != _status?.Guard;

        // Read the counters again instead of reusing the flood guard's reading: clients compute rates from the counters and WrittenAt, so
        // both must be from the same moment.
        var counters = Safely(dataplane.Counters);
        _status = new AgentStatus
        {
            Version = AgentPaths.Version,
            WrittenAt = now,
            StartedAt = _startedAt,
            EverySeconds = (int)_watch.Config.Status.Every.TotalSeconds,
            Mode = _isPlanInKernel ? _plan!.Mode : Slipway.Xdp.FilterMode.Off,
            Guard = guard,
            Floods = ListFloods(),
            PoolPercent = _plan?.Mode == Slipway.Xdp.FilterMode.Observe ? null : FindPeerPoolPercent(),
            Observation = Observe(counters),
            HeartbeatAgeSeconds = _beatAt is { } beat ? (now - beat).TotalSeconds : null,
            HeartbeatStale = _beatAt is { } last && now - last > _watch.Config.HeartbeatLimit,
            Config = _watch.Status,
            Interfaces = _interfaces,
            Counters = counters ?? [],
            Stake = HasStakeSource ? StakeOf(_stake!, _plan) : null,
            LimitsWithoutStake = true,
            Tables = Safely(() => dataplane.Tables),
            Audit = _audit?.Status,
            Unsupported = unsupported,
            Problems = [.. _problems.Distinct()],
        };
        if (_files.WriteStatus(_status, _watch.Config.Status, changed) is { } unwritten && _loggedProblems.Add(unwritten))
        {
            log(unwritten);
        }
    }

    private StakeStatus StakeOf(StakeKeeper keeper, FilterPlan? plan) =>
        new()
        {
            Source = keeper.Table.Source,
            AgeSeconds = keeper.Age?.TotalSeconds,
            Staked = keeper.Table.Staked,
            Known = keeper.Table.Stakes.Count - keeper.Table.Staked,
            HasNode = plan?.IsInStakeTable == true,
            Stale = StakeGap,
            ShredVersion = plan?.ShredVersion ?? 0,
            Refreshes = keeper.Refreshes,
            Failures = keeper.Failures,
            LastError = keeper.LastError,
        };

    private T? Safely<T>(Func<T?> act)
        where T : class
    {
        T? result = null;
        Try(() => result = act());
        return result;
    }
}
