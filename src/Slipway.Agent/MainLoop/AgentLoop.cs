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
    private PeriodicRefresh? _stakeRefresh;
    private StakeConfig? _source;
    private StakeConfig? _validator;
    private ContactKeeper? _contact;
    private PeriodicRefresh? _contactRefresh;
    private IReadOnlyList<InterfaceStatus> _interfaces = [];
    private string? _loggedStakeError;

    /// <summary>
    /// False if no stake source is configured, and the node has no validator that offers stakes. That is no problem to report.
    /// </summary>
    private bool HasStakeSource =>
        _watch.Config.Stake is not null || _stake is { IsFaulty: true } || (_contact?.Remembered is not null && _stake!.Table.Staked > 0);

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
        _contactRefresh?.Poll(isWaiting: _contact!.Current is null, cancellationToken);
        changed |= SelectContact() != _plannedContact;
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

        if (config.Validator != _validator || (config.Stake ?? config.Validator) != _source)
        {
            ChooseSources(config);
        }
    }

    /// <summary>Abandons any refresh from the old sources. It ends at its own deadline, and its result is ignored.</summary>
    private void ChooseSources(AgentConfig config)
    {
        if (config.Validator != _validator)
        {
            _validator = config.Validator;
            _contact = _validator is null ? null : new(time);
        }

        var source = config.Stake ?? _validator;
        var ownRpc = _validator is null ? null : new RpcStakeSource(_validator, time, _contact);

        // If the validator is the stake source, each refresh of the stakes also reads its contact info.
        _contactRefresh = ownRpc is null || source == _validator ? null : new(ownRpc.RefreshContactAsync, _validator!.Refresh, time);
        if (source != _source)
        {
            _source = source;
            IStakeSource? reader =
                source is null || source == _validator ? ownRpc
                : source.File is null ? new RpcStakeSource(source, time)
                : new FileStakeSource(source);
            _stake = reader is null ? null : new StakeKeeper(source!, reader, paths.KeptStake, time);
            _stakeRefresh = _stake is null ? null : new(_stake.RefreshAsync, source!.Refresh, time);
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

    /// <summary>Starts or collects a stake refresh. Returns true if the table changed.</summary>
    private bool RefreshStake(CancellationToken cancellationToken)
    {
        if (_stake is null)
        {
            return false;
        }

        var changed = _stake.Expire();
        var isUnconfirmed = _source!.IsOwnValidator && (!_stake.Table.IsCurrent || _contact!.Current is null);
        changed |= _stakeRefresh!.Poll(isWaiting: _stake.Table.Staked == 0 || isUnconfirmed, cancellationToken);

        // An unreachable RPC causes no packet loss, so its error appears in the status but does not count as a problem.
        if (_source.File is null && HasStakeSource && _stake.LastError != _loggedStakeError)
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
