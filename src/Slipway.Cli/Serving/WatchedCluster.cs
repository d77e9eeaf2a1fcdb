using Microsoft.Extensions.Hosting;
using Slipway.Cli.Commands;
using Slipway.Cli.Composition;
using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;
using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Cli.Serving;

/// <summary>The read operations that <c>slipway serve</c> performs on a cluster.</summary>
internal interface IWatchedCluster
{
    /// <summary>Compares the cluster with the current spec. Does not query the validators.</summary>
    Task<ClusterStatus> CheckAsync(CancellationToken cancellationToken);

    /// <param name="nodes">The nodes to query; null for all nodes, using the facts of the last check.</param>
    /// <returns>Null while the spec is being reloaded; a check follows.</returns>
    Task<IReadOnlyList<ValidatorReport>?> AskValidatorsAsync(IReadOnlySet<string>? nodes, CancellationToken cancellationToken);

    RunRecord? ReadLastRun();
}

/// <summary>Keeps one session open with its watches, and replaces it when a file of the spec changes.</summary>
internal sealed class WatchedCluster(
    CommandContext context,
    DaemonSessions sessions,
    CheckSchedule schedule,
    WatchKeeper watches,
    SpecWarningLog warnings
) : BackgroundService, IWatchedCluster
{
    /// <summary>The parallelism of a check. It is lower than in a run, because concurrent calls determine a check's peak memory.</summary>
    private const int NodesAtOnce = 12;

    /// <summary>The age after which the next check replaces the session, long before its one-day client certificate expires.</summary>
    private static readonly TimeSpan s_sessionLifetime = TimeSpan.FromHours(1);

    private static readonly TimeSpan s_fileInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly TimeProvider _time = context.Environment.Time;

    /// <summary>
    /// All open sessions. A replaced session stays here while it is borrowed, because its secrets must still be redacted.
    /// </summary>
    private readonly List<SessionLease> _sessions = [];

    private volatile SpecFiles _files = new();
    private volatile bool _mustReload;
    private volatile StateFolder? _folder;
    private volatile LastCheck? _last;
    private OpenSession? _open;
    private SessionLease? _lastGood;
    private Moment? _loadingSince;

    /// <summary>Called with the result of each check and the context that holds its facts.</summary>
    public Func<RunContext, ClusterStatus, CancellationToken, Task>? Review { get; set; }

    public bool HasKeys => sessions.HasKeys;

    /// <summary>How long the spec and its files have been failing to load.</summary>
    public TimeSpan TimeWithoutGoodSpec
    {
        get
        {
            lock (_gate)
            {
                return _loadingSince?.Age ?? TimeSpan.Zero;
            }
        }
    }

    /// <summary>
    /// Lends the last valid session, even while the spec has errors, so that a typo neither ends leadership nor prevents a failover.
    /// </summary>
    public SessionLease? BorrowLastGood()
    {
        lock (_gate)
        {
            return _lastGood?.Share();
        }
    }

    /// <summary>Lends the open session; the caller must dispose the lease. Null while the spec is being loaded or has errors.</summary>
    public SessionLease? Borrow()
    {
        lock (_gate)
        {
            return _open?.Lease.Share();
        }
    }

    /// <summary>Starts a check that rereads all files and opens new connections.</summary>
    public void Reload()
    {
        _mustReload = true;
        schedule.Request();
    }

    public async Task<ClusterStatus> CheckAsync(CancellationToken cancellationToken)
    {
        // Use the wall clock, as certificate expiry does, because it keeps running while the machine is suspended.
        if (_open is not { } open || _mustReload || _files.HaveChanged() || (_time.GetUtcNow() - open.Time).Duration() > s_sessionLifetime)
        {
            open = await LoadAsync(cancellationToken);
        }

        await using var lease = open.Lease.Share();
        var check = lease.ReadOnlyContext();
        var seen = await open.Watches.CheckAsync(check, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        watches.Keep(open.Watches.List(check));
        // Fail the check if the nodes reject these secrets, because nothing is then known about their state.
        if (seen.Pending.Unknown.FirstOrDefault(part => part.Node is null && part.Target == lease.Session.Spec.SecretsFile) is { } refused)
        {
            throw new SlipwayException(FailureReason.BadInput, refused.ToString());
        }

        await (Review?.Invoke(check, seen, cancellationToken) ?? Task.CompletedTask);
        _last = new(lease.Session, check, seen);
        return seen;
    }

    public async Task<IReadOnlyList<ValidatorReport>?> AskValidatorsAsync(IReadOnlySet<string>? nodes, CancellationToken cancellationToken)
    {
        if (!HasKeys)
        {
            return [];
        }

        await using var lease = Borrow();
        if (lease is null || _last is not { } last || !ReferenceEquals(last.Session, lease.Session))
        {
            return null;
        }

        return nodes is null
            ? (await last.Seen.WithValidatorsAsync(last.Context, cancellationToken)).Validators
            : await ValidatorSurvey.AskAsync(
                lease.ReadOnlyContext(),
                [.. lease.Session.Spec.Nodes.Where(node => nodes.Contains(node.Name))],
                cancellationToken
            );
    }

    public RunRecord? ReadLastRun() => _folder is { } folder ? JournalReader.LastUp(folder, _time.GetUtcNow()) : null;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Use a dedicated thread, because file system calls can block, and waking the thread pool each second costs more than the
        // comparison.
        await Task.Factory.StartNew(
            () => PollFiles(stoppingToken),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        await CloseAsync();
        await KeepAsLastGoodAsync(null);
    }

    private void PollFiles(CancellationToken cancellationToken)
    {
        while (!cancellationToken.WaitHandle.WaitOne(s_fileInterval))
        {
            if (_files.HaveChanged())
            {
                schedule.ReportChange("files");
            }
        }
    }

    private async Task<OpenSession> LoadAsync(CancellationToken cancellationToken)
    {
        // The old session is closed first, so that no check uses an outdated spec, even if the new one has errors.
        await CloseAsync();
        var files = new SpecFiles();
        _files = files;
        _mustReload = false;
        files.Add(context.FullPath(context.Settings.File ?? GlobalOptions.DefaultFile));
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        var session = sessions.Load(
            input with
            {
                OnFile = files.Add,
                Options = new() { Parallelism = NodesAtOnce, Check = sessions.Check },
            }
        );

        // This lease is disposed when the method returns. The leases created from it with Share keep the session open.
        await using var lease = new SessionLease(session);
        var open = Publish(lease, cancellationToken);

        // Without a secrets file, the session has newly generated secrets that the cluster rejects, so do not keep it as the fallback.
        if (!HasKeys || File.Exists(session.Desired.SecretsPath))
        {
            await KeepAsLastGoodAsync(lease);
        }

        return open;
    }

    /// <summary>Makes the lease's session the current session, and registers its secrets for redaction.</summary>
    private OpenSession Publish(SessionLease lease, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            // If this check hung on a file and timed out, a later check may already have loaded the spec.
            cancellationToken.ThrowIfCancellationRequested();
            _open = new(lease.Share(), new ClusterWatches { IsKeyless = !HasKeys }, _time.GetUtcNow());
            _folder = lease.Session.Folder;

            // The leases in this list are disposed once their spec is loaded, so they do not keep sessions open. They can still report
            // whether their session is open.
            _sessions.RemoveAll(other => !other.IsSessionOpen);
            _sessions.Add(lease);
            context.Output.Redactor.Replace(_sessions.SelectMany(other => other.Session.Secrets));
            warnings.Update(lease.Session.Warnings);
            return _open;
        }
    }

    private ValueTask KeepAsLastGoodAsync(SessionLease? lease)
    {
        lock (_gate)
        {
            var former = _lastGood;
            _lastGood = lease?.Share();
            _loadingSince = null;
            return former?.DisposeAsync() ?? ValueTask.CompletedTask;
        }
    }

    private ValueTask CloseAsync()
    {
        watches.Suspend();
        lock (_gate)
        {
            _loadingSince ??= new Moment(_time);
            var closed = _open;
            _open = null;
            _last = null;
            return closed?.Lease.DisposeAsync() ?? ValueTask.CompletedTask;
        }
    }

    private sealed record OpenSession(SessionLease Lease, ClusterWatches Watches, DateTimeOffset Time);

    private sealed record LastCheck(ClusterSession Session, RunContext Context, ClusterStatus Seen);
}
