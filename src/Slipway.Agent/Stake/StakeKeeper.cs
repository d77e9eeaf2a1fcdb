using Slipway.Agent.Configuration;

namespace Slipway.Agent.Stake;

/// <summary>
/// Holds the last valid stake table and prevents an unreachable, wrong or incomplete source from causing drops. A table with most of its
/// stake at other addresses is accepted only after a delay. Timeouts use the monotonic clock.
/// </summary>
internal sealed class StakeKeeper
{
    /// <summary>
    /// One day. A table that appears to belong to another Solana cluster is rejected for this long, and its nodes count as known peers
    /// meanwhile. An address that disappears from responses also keeps its stake for at least this long.
    /// </summary>
    private static readonly TimeSpan s_day = TimeSpan.FromDays(1);

    /// <summary>The age at which a stake file is stale. Stake changes every epoch, and a mainnet epoch lasts at most two days.</summary>
    private static readonly TimeSpan s_listLasts = TimeSpan.FromDays(2);

    private readonly StakeConfig _config;
    private readonly IStakeSource _source;
    private readonly StakeCache _cache;
    private readonly TimeProvider _time;

    /// <summary>
    /// Each address's highest stake in the accepted responses of the previous and the current day; null if it was absent that day. Keys
    /// have Lamports set to 0.
    /// </summary>
    private Dictionary<StakedAddress, (ulong? Before, ulong? Today)> _lamports;

    private StakeTable _accepted;
    private StakeTable _dayOld;
    private StakeTable? _rejected;
    private StakeTable? _kept;
    private long _acceptedAt;
    private long _dayBeganAt;
    private long _rejectedSince;

    /// <param name="cache">
    /// The path at which the last valid table is cached across restarts. A table from a stake file is cached next to it, only to track its
    /// age.
    /// </param>
    public StakeKeeper(StakeConfig config, IStakeSource source, string cache, TimeProvider time)
    {
        _config = config;
        _source = source;
        _time = time;
        _cache = new StakeCache(config.File is null ? cache : $"{cache}.list");
        _kept = _cache.Read();
        Table = _accepted = _dayOld = (config.File is null ? _kept : null) ?? StakeTable.Empty;
        _dayBeganAt = time.GetTimestamp();
        _lamports = _accepted.Stakes.ToDictionary(entry => entry with { Lamports = 0 }, entry => ((ulong?)null, (ulong?)entry.Lamports));
    }

    public StakeTable Table { get; private set; }

    /// <summary>Why the last refresh failed, or null if it succeeded.</summary>
    public string? LastError { get; private set; }

    /// <summary>True if the last refresh failed for another reason than a stopped validator or a method that is not offered.</summary>
    public bool IsFaulty { get; private set; }

    /// <summary>Why a valid table could not be written to the cache, or null.</summary>
    public string? CacheError { get; private set; }

    public long Refreshes { get; private set; }

    public long Failures { get; private set; }

    /// <summary>The table's age by the wall clock. Never negative, even if the clock was set back.</summary>
    public TimeSpan? Age => Table.Stakes.Count == 0 ? null : TimeSpan.FromTicks(Math.Max((_time.GetUtcNow() - Table.TakenAt).Ticks, 0));

    /// <summary>Why the table is stale, or null if it is fresh.</summary>
    public string? Stale
    {
        get
        {
            if (Age is not { } age)
            {
                return "there is no stake table yet";
            }

            if (_config.File is null)
            {
                return Table.IsCurrent ? null : "the stake source has not confirmed the stake table lately";
            }

            return age > s_listLasts ? "the stake list is more than 2 days old" : null;
        }
    }

    /// <summary>
    /// Reads the source and returns true if the table changed or was confirmed. Each failure is counted and stored in
    /// <see cref="LastError"/>.
    /// </summary>
    public async Task<bool> RefreshAsync(CancellationToken cancellationToken)
    {
        var before = Table;
        try
        {
            var table = await _source.ReadAsync(cancellationToken);
            LastError = Consider(KeepAge(table));
            IsFaulty = LastError is not null;
            if (LastError is null)
            {
                Keep();
                Refreshes++;
            }
            else
            {
                Failures++;
            }

            return true;
        }
        catch (StakeException problem)
        {
            Failures++;
            LastError = problem.Message;
            IsFaulty = problem is { ValidatorIsDown: false, IsRefusal: false };
            return problem.ValidatorIsDown && Forget();
        }
        catch (Exception problem) when (!cancellationToken.IsCancellationRequested)
        {
            // No caller awaits a refresh, so without this handler a bug would stop table updates unnoticed.
            Failures++;
            var message = RpcStakeSource.OneLine($"{problem.GetType().Name}: {problem.Message}");
            LastError = $"{_config.Source}: unexpected error in the agent: {message}";
            IsFaulty = true;
            return !ReferenceEquals(before, Table);
        }
    }

    /// <summary>Marks the table as outdated if the source has not confirmed it in time. Returns true if this changed the table.</summary>
    public bool Expire() => Table.IsCurrent && _time.GetElapsedTime(_acceptedAt) >= _config.TrustedFor && Forget();

    private bool Forget()
    {
        if (!Table.IsCurrent)
        {
            return false;
        }

        _accepted = _accepted with { IsCurrent = false };
        Table = Table with { IsCurrent = false };
        return true;
    }

    /// <summary>
    /// Keeps the cached timestamp if a stake file's content is unchanged. Talos rewrites the file at each boot, which must not reset its
    /// age.
    /// </summary>
    private StakeTable KeepAge(StakeTable table) =>
        _config.File is not null && _kept is { } kept && kept.TakenAt < table.TakenAt && kept.Stakes.SequenceEqual(table.Stakes)
            ? table with
            {
                TakenAt = kept.TakenAt,
            }
            : table;

    /// <summary>Accepts the table unless it appears to belong to another cluster. Returns the reason for a rejection, or null.</summary>
    private string? Consider(StakeTable table)
    {
        // A stake file or a changed RPC URL is the operator's explicit choice, so accept its table immediately.
        if (_config.File is not null || _accepted.Staked == 0 || _accepted.Source != table.Source || _dayOld.SharesMostStakeWith(table))
        {
            return Accept(table);
        }

        if (_rejected?.SharesMostStakeWith(table) != true)
        {
            _rejectedSince = _time.GetTimestamp();
        }

        _rejected = table;
        if (_time.GetElapsedTime(_rejectedSince) >= s_day)
        {
            return Accept(table);
        }

        // The validator may have moved to that other cluster, whose nodes are unknown senders in the previous table.
        Forget();
        Table = _accepted.WithKnown(table);
        return $"{table.Source}: most of the stake is at other addresses than before: is that another cluster? It is ignored for a "
            + "day, and no stakeholder is dropped meanwhile; "
            + $"if the cluster has changed, name another RPC of it, or delete {_cache.Path} and restart the service";
    }

    private string? Accept(StakeTable table)
    {
        // New tables are compared with this baseline, so replace it only once a day. Comparing with the previous table would let a series
        // of partial changes replace the whole table with another cluster's within minutes.
        if (_dayOld.Source != table.Source || _time.GetElapsedTime(_dayBeganAt) >= s_day)
        {
            _lamports = _lamports
                .Where(known => known.Value.Today is not null && _dayOld.Source == table.Source)
                .ToDictionary(known => known.Key, known => (known.Value.Today, (ulong?)null));
            _dayOld = table;
            _dayBeganAt = _time.GetTimestamp();
        }

        Table = _accepted = _config.File is null ? table with { Stakes = Remember(table) } : table;
        _acceptedAt = _time.GetTimestamp();
        _rejected = null;
        return null;
    }

    /// <summary>
    /// Merges the response into the history, and returns every address seen today or the day before with its highest stake. Without the
    /// history, a temporary gap in an RPC's gossip data would turn staked peers into unknown senders. New addresses never evict existing
    /// entries: they fill free capacity, highest stake first, and unstaked addresses are added only while the table is less than half full.
    /// </summary>
    private IReadOnlyList<StakedAddress> Remember(StakeTable table)
    {
        foreach (var entry in table.Stakes)
        {
            var address = entry with { Lamports = 0 };
            var room = entry.Lamports > 0 ? StakeTable.MaxEntries : StakeTable.MaxEntries / 2;
            if (_lamports.TryGetValue(address, out var known) || _lamports.Count < room)
            {
                _lamports[address] = known with { Today = Math.Max(known.Today ?? 0, entry.Lamports) };
            }
        }

        return StakeTable.Sorted(
            _lamports.Select(known => known.Key with { Lamports = Math.Max(known.Value.Before ?? 0, known.Value.Today ?? 0) })
        );
    }

    private void Keep()
    {
        try
        {
            if (_config.File is null || _kept?.TakenAt != Table.TakenAt)
            {
                _cache.Write(Table);
                _kept = Table;
            }

            CacheError = null;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            CacheError = problem.Message;
        }
    }
}
