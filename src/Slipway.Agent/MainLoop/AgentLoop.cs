using System.Net;
using System.Net.Sockets;
using Slipway.Agent.Affinity;
using Slipway.Agent.Audit;
using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Agent.Metrics;
using Slipway.Agent.Stake;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Running;

/// <summary>
/// The agent's main loop. Once a second it reconciles the kernel with the configuration, stake and interfaces. A failure never stops the
/// loop: the status reports the problem, and the next round retries.
/// </summary>
internal sealed partial class AgentLoop(
    AgentPaths paths,
    IDataplane dataplane,
    Func<IReadOnlyList<IPAddress>> ownAddresses,
    SystemFolders folders,
    Action<string> log,
    TimeProvider time
) : IAsyncDisposable
{
    private static readonly TimeSpan s_round = TimeSpan.FromSeconds(1);

    private const int SamplesARound = 256;

    private readonly ConfigWatch _watch = new(paths.Config, new FallbackConfig(paths.KeptConfig), time);
    private readonly AffinityKeeper _affinity = new(paths.AffinityMemory);
    private readonly StatusFiles _files = new(time);
    private readonly List<string> _problems = [];
    private string? _metricsProblem;
    private MetricsServer? _server;
    private AuditLog? _audit;
    private StakeKeeper? _stake;
    private Task<bool>? _refreshing;
    private StakeConfig? _source;
    private StakeConfig? _validator;
    private ContactKeeper? _contact;
    private long? _refreshedAt;
    private IReadOnlyList<InterfaceStatus> _interfaces = [];
    private string? _loggedStakeError;

    /// <summary>
    /// False for a node that has neither a configured stake source nor a validator whose RPC has answered lately. That is no problem to
    /// report.
    /// </summary>
    private bool HasStakeSource => _watch.Config.Stake is not null || _contact?.Remembered is not null;

    /// <summary>Runs until the token is cancelled, and then leaves or detaches the filter as configured.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            await RoundAsync(cancellationToken);
            try
            {
                await AwaitNextRoundAsync(cancellationToken);
            }
            catch (OperationCanceledException)
            {
                // The loop condition handles the cancellation.
            }
        }

        Disarm();
        if (_watch.Config.OnExit == ExitBehaviour.Detach)
        {
            Try(dataplane.Detach);
            log("detached from every interface");
        }
    }

    /// <summary>Runs one reconciliation round.</summary>
    public async Task RoundAsync(CancellationToken cancellationToken)
    {
        _problems.Clear();
        var reconfigured = _watch.HasChanged();
        if (reconfigured)
        {
            Reconfigure();
        }

        _problems.AddRange(_watch.Status.Findings);
        var changed = RefreshStake(cancellationToken) || reconfigured;
        changed |= _contact?.Poll(cancellationToken) == true || _hasForgottenRoles;
        _hasForgottenRoles = false;
        var updated = Plan(changed);
        // Attach before the remaining steps, because the node is unprotected from boot until this point.
        Try(() => _interfaces = _files.WithBandwidth(dataplane.Attach(_watch.Config.Interfaces, _problems.Add)));
        Try(Beat);
        WatchLosses();
        _watch.Keep();
        if (reconfigured)
        {
            await ListenAsync(_watch.Config.Metrics);
        }

        if (updated)
        {
            Settle();
        }

        Try(KeepAffinity);
        Try(TakeSamples);
        ReportStatus(changed);
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _audit?.Dispose();
        dataplane.Dispose();
    }

    private void Reconfigure()
    {
        var config = _watch.Config;
        log(
            _watch.Status.Missing
                ? $"{paths.Config} is missing or empty: the filter is off"
                : $"configuration {_watch.Status.Generation} is in force: mode {config.Mode.ToString().ToLowerInvariant()}"
        );
        _audit?.Dispose();
        _audit = config.Audit is { } audit ? new AuditLog(audit, time) : null;
        _observation = null;
        if (config.Mode != _plan?.Mode)
        {
            _guard.Reset("the mode has changed");
        }

        if (config.Validator != _validator)
        {
            _validator = config.Validator;
            _contact = _validator is null ? null : new(new RpcStakeSource(_validator, time).ReadContactAsync, _validator.Refresh, time);
        }

        if ((config.Stake ?? _validator) != _source)
        {
            // Abandon any refresh from the old source. It ends at its own deadline, and its result is ignored.
            _refreshing = null;
            _refreshedAt = null;
            _source = config.Stake ?? _validator;
            IStakeSource? reader =
                _source is null ? null
                : _source.File is null ? new RpcStakeSource(_source, time)
                : new FileStakeSource(_source);
            _stake = reader is null ? null : new StakeKeeper(_source!, reader, paths.KeptStake, time);
        }
    }

    private async Task ListenAsync(MetricsConfig metrics)
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
            _server = null;
        }

        _metricsProblem = null;
        if (metrics.Listen is null && metrics.Socket is null)
        {
            return;
        }

        try
        {
            _server = new MetricsServer(metrics, () => _status is { } now ? AgentMetrics.Render(now) : "", time);
        }
        catch (Exception failure) when (failure is SocketException or IOException or UnauthorizedAccessException)
        {
            _metricsProblem = $"metrics: {metrics.Socket ?? metrics.Listen!.ToString()}: {failure.Message}";
        }
    }

    /// <summary>
    /// Starts or collects a stake refresh without blocking, so a slow RPC delays nothing else. Returns true if the table changed.
    /// </summary>
    private bool RefreshStake(CancellationToken cancellationToken)
    {
        if (_stake is null)
        {
            return false;
        }

        var changed = _stake.Expire();
        if (_refreshing is null && (_refreshedAt is not { } last || time.GetElapsedTime(last) >= RefreshAfter(_stake)))
        {
            _refreshing = _stake.RefreshAsync(cancellationToken);
        }

        // A file source completes synchronously, so its stake table is available in the first round.
        if (_refreshing is { IsCompleted: true })
        {
            changed |= _refreshing is { IsCompletedSuccessfully: true, Result: true };
            _refreshing = null;
            _refreshedAt = time.GetTimestamp();
        }

        // An unreachable RPC causes no packet loss, so its error appears in the status but does not count as a problem.
        if (_source!.File is null && HasStakeSource && _stake.LastError != _loggedStakeError)
        {
            _loggedStakeError = _stake.LastError;
            log($"stake: {_loggedStakeError ?? "the source answers again"}");
        }

        _problems.AddRange(
            new[] { _source.File is null ? null : _stake.LastError, _stake.CacheError }
                .OfType<string>()
                .Select(problem => $"stake: {problem}")
        );
        return changed;
    }

    /// <summary>
    /// Returns the refresh interval, which is shorter while there is no stake table, or the node's validator has not confirmed it. At boot
    /// or after a restart of the client, a full interval is too long to wait.
    /// </summary>
    private TimeSpan RefreshAfter(StakeKeeper stake)
    {
        var isWaiting = stake.Table.Staked == 0 || (_source!.IsOwnValidator && !stake.Table.IsCurrent);
        return isWaiting && _source!.Refresh > ContactKeeper.Retry ? ContactKeeper.Retry : _source!.Refresh;
    }

    /// <summary>
    /// Reapplies the affinity settings. Runs in every round, because drivers move or replace their interrupts when a link comes up or its
    /// queues change.
    /// </summary>
    private void KeepAffinity()
    {
        if (_watch.Config.Affinity is not { } affinity)
        {
            return;
        }

        var outcomes = _affinity.Keep(AffinityPlan.Create(affinity, _interfaces.Select(nic => nic.Name), folders));
        foreach (var outcome in outcomes.Where(outcome => !outcome.IsFault))
        {
            log($"affinity: {outcome.Text}");
        }

        if (outcomes.FirstOrDefault(outcome => outcome.IsFault) is { } refused)
        {
            // The hint suggests more CPUs because each CPU has only about 200 interrupt vectors.
            _problems.Add($"affinity: {refused.Text}; give the profile's cpus.network more CPUs, and only CPUs that are online");
        }
    }

    private void TakeSamples()
    {
        foreach (var (nic, sample) in dataplane.Samples(SamplesARound))
        {
            _audit?.Write(nic, sample);
            _observation?.Add(sample);
        }
    }

    private void Try(Action act)
    {
        try
        {
            act();
        }
        catch (Exception problem)
            when (problem is XdpException or IOException or UnauthorizedAccessException or SocketException or DllNotFoundException)
        {
            _problems.Add(problem.Message);
        }
    }
}
