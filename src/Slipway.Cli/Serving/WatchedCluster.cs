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

/// <summary>The reads of <c>slipway serve</c>.</summary>
internal interface IWatchedCluster
{
    /// <summary>Compares the cluster with the spec as it is now. Does not ask the validators.</summary>
    Task<ClusterStatus> CheckAsync(CancellationToken cancellationToken);

    /// <param name="nodes">Null for all nodes, by the facts of the last check.</param>
    /// <returns>Null while the spec is being reloaded; a check follows.</returns>
    Task<IReadOnlyList<ValidatorReport>?> AskValidatorsAsync(IReadOnlySet<string>? nodes, CancellationToken cancellationToken);

    RunRecord? ReadLastRun();
}

/// <summary>Keeps one session open with its watches, and replaces it when a file of the spec changes.</summary>
internal sealed class WatchedCluster(CommandContext context, DaemonSessions sessions, CheckSchedule schedule, WatchKeeper watches)
    : BackgroundService,
        IWatchedCluster
{
    /// <summary>Fewer than in a run: the calls that are under way make the peak of a check's memory.</summary>
    private const int NodesAtOnce = 12;

    /// <summary>A session's certificate lasts a day. Whoever borrows the session has nearly all of that left.</summary>
    private static readonly TimeSpan s_sessionLifetime = TimeSpan.FromHours(1);

    private static readonly TimeSpan s_fileInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly TimeProvider _time = context.Environment.Time;

    /// <summary>Replaced sessions stay here while they are borrowed: their secrets must still be kept out of the output.</summary>
    private readonly List<SessionLease> _sessions = [];

    private volatile SpecFiles _files = new();
    private volatile bool _mustReload;
    private volatile StateFolder? _folder;
    private volatile LastCheck? _last;
    private OpenSession? _open;
    private SessionLease? _lastGood;
    private Moment? _loadingSince;

    /// <summary>Gets the result of each check, with the context that holds its facts.</summary>
    public Func<RunContext, ClusterStatus, CancellationToken, Task>? Review { get; set; }

    public bool HasKeys => sessions.HasKeys;

    /// <summary>The files have failed to load for this long.</summary>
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

    /// <summary>This method lends a session also while the spec has errors: a typo must cost neither leadership nor a failover.</summary>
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

    /// <summary>Starts a check with all files read again and with new connections.</summary>
    public void Reload()
    {
        _mustReload = true;
        schedule.Request();
    }

    public async Task<ClusterStatus> CheckAsync(CancellationToken cancellationToken)
    {
        // By the wall clock, as certificates end: it goes on while the machine sleeps.
        if (_open is not { } open || _mustReload || _files.HaveChanged() || (_time.GetUtcNow() - open.Time).Duration() > s_sessionLifetime)
        {
            open = await LoadAsync(cancellationToken);
        }

        await using var lease = open.Lease.Share();
        var check = lease.ReadOnlyContext();
        var seen = await open.Watches.CheckAsync(check, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        watches.Keep(open.Watches.List(check));
        // Nodes that refuse other secrets than their own tell nothing about themselves.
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
        // On a thread of its own: a file system can block, and waking the thread pool each second costs more than the comparison.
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

        // Leases are reference-counted. This one ends with the method, and the shares made from it keep the session open.
        await using var lease = new SessionLease(session);
        var open = Publish(lease, cancellationToken);

        // Without its file a session gets new secrets, which the cluster refuses.
        if (!HasKeys || File.Exists(session.Desired.SecretsPath))
        {
            await KeepAsLastGoodAsync(lease);
        }

        return open;
    }

    /// <summary>Makes the lease's session the open one, and keeps its secrets out of the output.</summary>
    private OpenSession Publish(SessionLease lease, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            // A check that hung on a file has timed out, and the next one may have loaded the spec.
            cancellationToken.ThrowIfCancellationRequested();
            _open = new(lease.Share(), new ClusterWatches { IsKeyless = !HasKeys }, _time.GetUtcNow());
            _folder = lease.Session.Folder;

            // The list holds no share. Even an ended lease still tells whether its session is open.
            _sessions.RemoveAll(other => !other.IsSessionOpen);
            _sessions.Add(lease);
            context.Output.Redactor.Replace(_sessions.SelectMany(other => other.Session.Secrets));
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
