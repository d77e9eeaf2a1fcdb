using System.Collections;
using System.Net;
using System.Reflection;
using Microsoft.Extensions.Time.Testing;
using Slipway.Agent.Configuration;
using Slipway.Agent.Stake;

namespace Slipway.Xdp.Tests.Agent.Stake;

public sealed class StakeKeeperTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("slipway-stake").FullName;
    private readonly FakeTimeProvider time = new(new DateTimeOffset(2026, 11, 23, 0, 0, 0, TimeSpan.Zero));
    private readonly FakeSource source = new();

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task The_last_good_table_outlives_the_agent_without_what_a_restart_may_change()
    {
        source.Next = Table(4) with { IsCurrent = true };
        await RefreshAsync(Keeper());
        time.Advance(TimeSpan.FromMinutes(3));

        var again = Keeper();

        Assert.Equal(source.Next.Stakes, again.Table.Stakes);
        Assert.Equal((source.Next.TakenAt, source.Next.Source), (again.Table.TakenAt, again.Table.Source));
        Assert.False(again.Table.IsCurrent);
        Assert.Equal(TimeSpan.FromMinutes(3), again.Age);
        Assert.Equal(["stake.json"], Directory.EnumerateFiles(folder).Select(Path.GetFileName));
    }

    [Fact]
    public async Task A_failure_keeps_the_table_and_is_told()
    {
        var keeper = Keeper();
        source.Next = Table(4);
        Assert.True(await keeper.RefreshAsync(TestContext.Current.CancellationToken));
        source.Next = null;

        Assert.False(await keeper.RefreshAsync(TestContext.Current.CancellationToken));

        Assert.Equal(("away", 4, 1L, 1L), (keeper.LastError, keeper.Table.Staked, keeper.Refreshes, keeper.Failures));
    }

    [Fact]
    public async Task An_unexpected_error_is_counted_and_reported()
    {
        var keeper = Keeper();
        source.Next = Table(4);
        await RefreshAsync(keeper);
        source.Next = Table(4) with { Stakes = null! };

        Assert.False(await RefreshAsync(keeper));

        Assert.Contains("unexpected error in the agent: ArgumentNullException", keeper.LastError, StringComparison.Ordinal);
        Assert.Equal((4, 1L, 1L), (keeper.Table.Staked, keeper.Refreshes, keeper.Failures));
    }

    [Fact]
    public async Task What_a_silent_source_taught_counts_for_five_refreshes_whatever_the_clock_says()
    {
        var clock = new WrongClock(time);
        var keeper = new StakeKeeper(new StakeConfig(), source, Path.Combine(folder, "stake.json"), clock);
        source.Next = Table(4) with { IsCurrent = true };
        await RefreshAsync(keeper);
        source.Next = null;
        clock.Wrong = TimeSpan.FromDays(4000);
        Assert.False(await RefreshAsync(keeper));
        Assert.False(keeper.Expire());
        clock.Wrong = TimeSpan.FromDays(-4000);
        time.Advance(TimeSpan.FromSeconds(299));
        Assert.False(keeper.Expire());
        Assert.True(keeper.Table.IsCurrent);

        time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(keeper.Expire());
        Assert.False(keeper.Expire());
        Assert.Equal((false, 4), (keeper.Table.IsCurrent, keeper.Table.Staked));
    }

    [Fact]
    public async Task The_table_of_a_validator_that_is_down_is_stale_at_once()
    {
        var keeper = Keeper();
        source.Next = Table(4) with { IsCurrent = true };
        await RefreshAsync(keeper);
        (source.Next, source.IsDown) = (null, true);

        Assert.True(await RefreshAsync(keeper));
        Assert.Equal((false, 4), (keeper.Table.IsCurrent, keeper.Table.Staked));
    }

    [Fact]
    public async Task An_answer_from_another_cluster_makes_the_table_stale_at_once()
    {
        var keeper = Keeper();
        source.Next = Table(4) with { IsCurrent = true };
        await RefreshAsync(keeper);
        source.Next = Table(101, 200, 1) with { IsCurrent = true };
        await RefreshAsync(keeper);

        Assert.Equal((false, 4), (keeper.Table.IsCurrent, keeper.Table.Staked));
    }

    /// <summary>
    /// First and last number of the stakeholders, the stake of each, and whether a table of 1 to 100 with 10 each becomes that one.
    /// </summary>
    [Theory]
    [InlineData(1, 60, 10, true)]
    [InlineData(1, 40, 10, false)]
    [InlineData(41, 140, 10, true)]
    [InlineData(61, 160, 10, false)]
    [InlineData(101, 250, 10, false)]
    [InlineData(1, 100, 12, true)]
    [InlineData(1, 100, 1, false)]
    [InlineData(100, 103, 1_000_000, false)]
    public async Task A_table_is_believed_when_most_of_the_stake_is_where_it_was(int first, int last, ulong stake, bool believed)
    {
        var keeper = Keeper();
        source.Next = Table(1, 100, 10);
        await RefreshAsync(keeper);
        source.Next = Table(first, last, stake);
        await RefreshAsync(keeper);

        Assert.Equal(believed, keeper.LastError is null);
        // Who was a stakeholder today stays one, also when the new answer leaves him out.
        Assert.Equal(believed ? Math.Max(last, 100) : 100, keeper.Table.Staked);
        // Who is in either is no stranger meanwhile.
        Assert.Subset(
            keeper.Table.Stakes.Select(entry => entry.Address).ToHashSet(),
            source.Next.Stakes.Select(entry => entry.Address).ToHashSet()
        );
    }

    /// <summary>Gossip with gaps is a good answer by all other signs.</summary>
    [Fact]
    public async Task Who_is_missing_in_an_answer_stays_a_stakeholder_for_a_day()
    {
        var keeper = Keeper();
        source.Next = Table(1, 40, 10);
        await RefreshAsync(keeper);
        source.Next = Table(1, 31, 10);
        await RefreshAsync(keeper);
        Assert.Equal((null, 40), (keeper.LastError, keeper.Table.Staked));
        // A new agent begins with what the last one knew.
        keeper = Keeper();
        await RefreshAsync(keeper);
        Assert.Equal(40, keeper.Table.Staked);
        // A silent source tells nothing of who left.
        time.Advance(TimeSpan.FromDays(9));
        await RefreshAsync(keeper);
        time.Advance(TimeSpan.FromHours(23));
        await RefreshAsync(keeper);
        Assert.Equal(40, keeper.Table.Staked);

        time.Advance(TimeSpan.FromHours(1));
        await RefreshAsync(keeper);
        Assert.Equal(31, keeper.Table.Staked);
    }

    /// <summary>
    /// An RPC that lies every four hours for a day, always with new addresses, and that shares enough stake with the truth to be accepted.
    /// </summary>
    /// <param name="left">How many of the 1,000 stakeholders each lie leaves.</param>
    /// <param name="stake">Of each that is left; the truth is 1,000.</param>
    /// <param name="invented">How many addresses it adds.</param>
    /// <param name="inventedStake">Of each of these.</param>
    [Theory]
    [InlineData(510, 1_000, 99_490, 0)]
    [InlineData(510, 1_000, 99_490, 5)]
    [InlineData(1_000, 500, 99_000, 0)]
    [InlineData(1_000, 1_000, 1, 1_000_000)]
    public async Task No_answer_takes_stake_or_a_place_from_anybody(int left, ulong stake, int invented, ulong inventedStake)
    {
        var keeper = Keeper();
        var truth = Table(1, 1_000, 1_000);
        truth = truth with { Stakes = [.. truth.Stakes, .. Invented(0, 100, 0)] };
        source.Next = truth;
        await RefreshAsync(keeper);
        for (var lie = 1; lie <= 6; lie++)
        {
            source.Next = truth with
            {
                Stakes = StakeTable.Sorted([.. Table(1, left, stake).Stakes, .. Invented(lie, invented, inventedStake)]),
            };
            await RefreshAsync(keeper);

            Assert.Null(keeper.LastError);
            Assert.Subset(keeper.Table.Stakes.ToHashSet(), truth.Stakes.ToHashSet());
            time.Advance(TimeSpan.FromHours(4));
        }
    }

    [Fact]
    public async Task Invented_addresses_fill_neither_the_memory_nor_the_room_of_new_stakeholders()
    {
        var keeper = Keeper();
        for (var lie = 0; lie < 5; lie++)
        {
            source.Next = Table(1, 100, 10) with { Stakes = [.. Table(1, 100, 10).Stakes, .. Invented(lie, 90_000, 0)] };
            await RefreshAsync(keeper);
            Assert.All(HeldEntries(keeper), held => Assert.InRange(held, 0, StakeTable.MaxEntries));
        }

        source.Next = Table(1, 120, 10);
        await RefreshAsync(keeper);
        Assert.Equal(120, keeper.Table.Staked);
    }

    /// <summary>A few huge entries beside all that were there: the new ones would have the most room for forged packets.</summary>
    [Fact]
    public async Task A_few_new_ones_with_most_of_the_stake_are_not_believed_beside_all_the_old_ones()
    {
        var keeper = Keeper();
        source.Next = Table(1, 100, 10);
        await RefreshAsync(keeper);
        source.Next = source.Next with
        {
            Stakes = StakeTable.Sorted([.. source.Next.Stakes, StakedAddress.Create(IPAddress.Parse("203.0.113.1"), 5_000)]),
        };
        await RefreshAsync(keeper);

        Assert.Equal(0ul, keeper.Table.Stakes.Single(entry => entry.Address.ToString() == "203.0.113.1").Lamports);
    }

    [Fact]
    public async Task Slow_change_is_followed_and_another_cluster_is_believed_after_a_day_of_it()
    {
        var keeper = Keeper();
        for (var week = 0; week < 20; week++)
        {
            source.Next = Table(1 + (week * 10), 100 + (week * 10), 10);
            await RefreshAsync(keeper);
            Assert.Null(keeper.LastError);
            time.Advance(TimeSpan.FromDays(7));
        }

        await RefreshAsync(keeper);
        source.Next = Table(1, 50, 10);
        await RefreshAsync(keeper);
        Assert.StartsWith("test: most of the stake is at other addresses than before", keeper.LastError, StringComparison.Ordinal);
        time.Advance(TimeSpan.FromHours(23));
        // Yet another one: the day begins anew.
        source.Next = Table(51, 100, 10);
        await RefreshAsync(keeper);
        time.Advance(TimeSpan.FromHours(23));
        await RefreshAsync(keeper);
        Assert.NotNull(keeper.LastError);
        time.Advance(TimeSpan.FromHours(1));
        await RefreshAsync(keeper);

        Assert.Equal((null, 150), (keeper.LastError, keeper.Table.Staked));
        time.Advance(TimeSpan.FromDays(1));
        await RefreshAsync(keeper);

        Assert.Equal((null, 50), (keeper.LastError, keeper.Table.Stakes.Count));
    }

    /// <summary>Each answer shares most of its stake with the one before, and the third nothing with the first.</summary>
    [Fact]
    public async Task Another_cluster_that_comes_in_steps_is_no_slow_change()
    {
        var keeper = Keeper();
        foreach (var first in new[] { 1, 41, 81 })
        {
            source.Next = Table(first, first + 99, 10);
            await RefreshAsync(keeper);
        }

        Assert.NotNull(keeper.LastError);
        Assert.Equal(10ul, keeper.Table.Stakes.Single(entry => entry.Address.ToString() == "192.0.0.60").Lamports);
    }

    [Fact]
    public async Task Another_source_in_the_configuration_is_the_operators_word()
    {
        source.Next = Table(1, 100, 10);
        await RefreshAsync(Keeper());
        source.Next = Table(101, 200, 10) with { Source = "another" };
        var keeper = Keeper();
        await RefreshAsync(keeper);

        Assert.Null(keeper.LastError);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("[1]")]
    [InlineData("{\"takenAt\":\"2026-11-22T00:00:00Z\",\"source\":\"x\",\"lamports\":{\"127.0.0.1\":1}}")]
    [InlineData("{\"takenAt\":\"2026-11-22T00:00:00Z\",\"source\":\"x\",\"lamports\":{\"192.0.2.1\":-1}}")]
    [InlineData("{\"takenAt\":\"2026-11-22T00:00:00Z\",\"source\":\"x\",\"lamports\":{\"192.0.2.1\":1,\"::ffff:192.0.2.1\":1}}")]
    [InlineData("{\"takenAt\":\"yesterday\",\"source\":\"x\",\"lamports\":{}}")]
    [InlineData("{\"takenAt\":\"2026-11-22T00:00:00Z\",\"source\":\"x\",\"lamports\":null}")]
    [InlineData("{\"takenAt\":\"2026-11-22T00:00:00Z\",\"source\":null,\"lamports\":{\"192.0.2.1\":1}}")]
    [InlineData("{\"takenAt\":\"2026-11-22T00:00:00Z\",\"source\":\"x\",\"lamports\":{\"192.0.2.1\":null}}")]
    [InlineData("{\"takenAt\":\"2026-11-22T00:00:00Z\",\"source\":\"x\",\"lamports\":{\"2a00::1%1\":1}}")]
    public void A_spoilt_file_is_no_table(string content)
    {
        File.WriteAllText(Path.Combine(folder, "stake.json"), content);

        Assert.Empty(Keeper().Table.Stakes);
    }

    [Fact]
    public async Task A_disk_that_cannot_be_written_does_not_lose_the_table()
    {
        File.WriteAllText(Path.Combine(folder, "file"), "");
        var keeper = new StakeKeeper(new StakeConfig(), source, Path.Combine(folder, "file", "stake.json"), time);
        source.Next = Table(2);

        Assert.True(await keeper.RefreshAsync(TestContext.Current.CancellationToken));

        Assert.NotNull(keeper.CacheError);
        Assert.Equal(2, keeper.Table.Staked);
    }

    [Theory]
    [InlineData("{\"192.0.2.1\": 9000000000, \"192.0.2.2\": 0}", null)]
    [InlineData("{}", ": no node in the file has stake")]
    [InlineData("[1]", ":1:2: expected one object with the stake in lamports by address")]
    [InlineData("{\"192.0.2.1\": 1.5}", ":1:18: expected one object with the stake in lamports by address")]
    [InlineData(
        "{\"192.0.2.1\": 1, \"192.0.2.1\": 1}",
        ":1:32: expected one object with the stake in lamports by address, each address once"
    )]
    [InlineData("{\"2a00::1%1\": 1}", ": \"2a00::1%1\" is no address of a node")]
    [InlineData("{\"somebody\": 1}", ": \"somebody\" is no address of a node")]
    public async Task A_file_tells_who_has_stake_and_what_is_wrong_with_it_is_said(string content, string? problem)
    {
        var path = Path.Combine(folder, "list.json");
        await File.WriteAllTextAsync(path, content, TestContext.Current.CancellationToken);
        var config = new StakeConfig { File = path };
        var keeper = new StakeKeeper(config, new FileStakeSource(config), Path.Combine(folder, "stake.json"), time);
        await RefreshAsync(keeper);

        Assert.StartsWith(problem is null ? "" : $"{path}{problem}", keeper.LastError ?? "", StringComparison.Ordinal);
        Assert.Equal(problem is null, keeper.LastError is null);
        Assert.Equal(
            problem is null
                ? [StakedAddress.Create(IPAddress.Parse("192.0.2.1"), 9_000_000_000), StakedAddress.Create(IPAddress.Parse("192.0.2.2"), 0)]
                : [],
            keeper.Table.Stakes
        );
        Assert.False(keeper.Table.IsCurrent);
    }

    private static Task<bool> RefreshAsync(StakeKeeper keeper) => keeper.RefreshAsync(TestContext.Current.CancellationToken);

    private StakeKeeper Keeper() => new(new StakeConfig(), source, Path.Combine(folder, "stake.json"), time);

    /// <summary>Of everything that the keeper holds in memory.</summary>
    private static IEnumerable<int> HeldEntries(StakeKeeper keeper) =>
        typeof(StakeKeeper)
            .GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Select(field => field.GetValue(keeper))
            .Select(held => held is StakeTable table ? table.Stakes.Count : (held as ICollection)?.Count ?? 0);

    private static IEnumerable<StakedAddress> Invented(int lie, int count, ulong stake) =>
        Enumerable.Range(0, count).Select(number => new StakedAddress(0x2a00_0000_0000_0000 + (ulong)lie, (ulong)number, stake));

    private StakeTable Table(int staked) => Table(1, staked, 1);

    private StakeTable Table(int first, int last, ulong stake) =>
        new()
        {
            TakenAt = time.GetUtcNow(),
            Source = "test",
            Stakes = StakeTable.Sorted(
                Enumerable
                    .Range(first, last - first + 1)
                    .Select(number => StakedAddress.Create(new IPAddress([192, 0, (byte)(number >> 8), (byte)number]), stake))
            ),
        };

    /// <summary>As one that is set while the agent runs: what has passed is measured all the same.</summary>
    private sealed class WrongClock(TimeProvider right) : TimeProvider
    {
        public TimeSpan Wrong { get; set; }

        public override long TimestampFrequency => right.TimestampFrequency;

        public override DateTimeOffset GetUtcNow() => right.GetUtcNow() + Wrong;

        public override long GetTimestamp() => right.GetTimestamp();
    }

    private sealed class FakeSource : IStakeSource
    {
        public StakeTable? Next { get; set; }

        public bool IsDown { get; set; }

        public Task<StakeTable> ReadAsync(CancellationToken cancellationToken) =>
            Next is { } table ? Task.FromResult(table) : throw new StakeException("away") { ValidatorIsDown = IsDown };
    }
}
