using Slipway.Agent.Configuration;

namespace Slipway.Agent.Stake;

/// <summary>
/// Holds the last good table. A silent, wrong or incomplete source must not cause drops: learnt ports expire, and a table with other
/// stakeholders is not accepted at once. Ages use the monotonic clock.
/// </summary>
internal sealed class StakeKeeper
{
    /// <summary>
    /// After this time another cluster's table is accepted. Until then its nodes count as known. A stakeholder that answers leave out stays
    /// one for as long at least.
    /// </summary>
    private static readonly TimeSpan s_day = TimeSpan.FromDays(1);

    /// <summary>Stake changes with each epoch, and an epoch of the main cluster takes two days at most.</summary>
    private static readonly TimeSpan s_listLasts = TimeSpan.FromDays(2);

    private readonly StakeConfig _config;
    private readonly IStakeSource _source;
    private readonly StakeCache _cache;
    private readonly TimeProvider _time;

    /// <summary>By address without stake: the most that accepted answers gave it the day before and today; null when none had it.</summary>
    private Dictionary<StakedAddress, (ulong? Before, ulong? Today)> _lamports;

    private StakeTable _accepted;
    private StakeTable _dayOld;
    private StakeTable? _rejected;
    private StakeTable? _kept;
    private long _acceptedAt;
    private long _dayBeganAt;
    private long _rejectedSince;

    /// <param name="cache">Where the last good table outlives the agent. A list is kept beside that, only for its age.</param>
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

    /// <summary>Why the newest attempt did not give a table; null when it did.</summary>
    public string? LastError { get; private set; }

    /// <summary>The last attempt found that the validator on this node does not run.</summary>
    public bool ValidatorIsDown { get; private set; }

    /// <summary>The table was good but could not be kept on disk.</summary>
    public string? CacheError { get; private set; }

    public long Refreshes { get; private set; }

    public long Failures { get; private set; }

    /// <summary>By the node's clock; a clock that was ahead makes no negative age.</summary>
    public TimeSpan? Age => Table.Stakes.Count == 0 ? null : TimeSpan.FromTicks(Math.Max((_time.GetUtcNow() - Table.TakenAt).Ticks, 0));

    /// <summary>Why the table is not fresh; null when it is.</summary>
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

    /// <summary>True when the table changed or was confirmed. Every failure is counted and becomes <see cref="LastError"/>.</summary>
    public async Task<bool> RefreshAsync(CancellationToken cancellationToken)
    {
        var before = Table;
        try
        {
            var table = await _source.ReadAsync(cancellationToken);
            LastError = Consider(KeepAge(table));
            ValidatorIsDown = false;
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
            ValidatorIsDown = problem.ValidatorIsDown;
            return problem.ValidatorIsDown && Forget();
        }
        catch (Exception problem) when (!cancellationToken.IsCancellationRequested)
        {
            // Nobody awaits a refresh, so a bug would otherwise freeze the table silently.
            Failures++;
            var message = RpcStakeSource.OneLine($"{problem.GetType().Name}: {problem.Message}");
            LastError = $"{_config.Source}: unexpected error in the agent: {message}";
            ValidatorIsDown = false;
            return !ReferenceEquals(before, Table);
        }
    }

    /// <summary>True when the source has just been silent for too long, and the table is less than it was.</summary>
    public bool Expire() => Table.IsCurrent && _time.GetElapsedTime(_acceptedAt) >= _config.TrustedFor && Forget();

    private bool Forget()
    {
        if (!Table.IsCurrent)
        {
            return false;
        }

        _accepted = _accepted with { IsCurrent = false, Own = null };
        Table = Table with { IsCurrent = false, Own = null };
        return true;
    }

    /// <summary>Talos writes a list's file anew at each boot, which must not make the same stakes younger.</summary>
    private StakeTable KeepAge(StakeTable table) =>
        _config.File is not null && _kept is { } kept && kept.TakenAt < table.TakenAt && kept.Stakes.SequenceEqual(table.Stakes)
            ? table with
            {
                TakenAt = kept.TakenAt,
            }
            : table;

    /// <summary>Null when the table is accepted, otherwise the reason.</summary>
    private string? Consider(StakeTable table)
    {
        // The operator chose the file, and also another RPC in the configuration.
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

        // The validator may be in that other cluster by now: then the ports and the shred version of before would stop all that it needs.
        Forget();
        Table = _accepted.WithKnown(table);
        return $"{table.Source}: most of the stake is at other addresses than before: is that another cluster? It is ignored for a "
            + "day, and no stakeholder is dropped meanwhile; "
            + $"if the cluster has changed, name another RPC of it, or delete {_cache.Path} and restart the service";
    }

    private string? Accept(StakeTable table)
    {
        // Compared with the last table, an answer that changes by a third each minute would be another cluster's within two.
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
    /// Adds the answer and returns all addresses of today and the day before, each with its largest stake. Otherwise an RPC with gaps in
    /// its gossip would turn real stakeholders into strangers; nodes that left look the same. No answer crowds anybody out: new addresses
    /// get free room only, the largest stakes first, and those without stake only up to half of the table.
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
