using Microsoft.Extensions.Time.Testing;
using Slipway.Agent.Configuration;
using Slipway.Agent.Stake;

namespace Slipway.Xdp.Tests.Agent.Stake;

public sealed class StakeListAgeTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("slipway-list").FullName;
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_reboot_does_not_make_a_list_younger_but_new_stakes_do()
    {
        Assert.Null((await BootAsync(lamports: 5_000_000_000)).Stale);
        _time.Advance(TimeSpan.FromDays(3));

        Assert.Equal("the stake list is more than 2 days old", (await BootAsync(lamports: 5_000_000_000)).Stale);
        Assert.Null((await BootAsync(lamports: 6_000_000_000)).Stale);
        _time.Advance(TimeSpan.FromDays(1));
        Assert.Equal(TimeSpan.FromDays(1), (await BootAsync(lamports: 6_000_000_000)).Age);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>Writes the file anew, as Talos does.</summary>
    private async Task<StakeKeeper> BootAsync(long lamports)
    {
        var config = new StakeConfig { File = Path.Combine(_folder, "list.json") };
        await File.WriteAllTextAsync(
            config.File,
            $$"""{"192.0.2.9": {{lamports}}, "2001:db8::7": 0, "192.0.2.1": {{lamports}}}""",
            TestContext.Current.CancellationToken
        );
        File.SetLastWriteTimeUtc(config.File, _time.GetUtcNow().UtcDateTime);
        var keeper = new StakeKeeper(config, new FileStakeSource(config), Path.Combine(_folder, "cache.json"), _time);
        await keeper.RefreshAsync(TestContext.Current.CancellationToken);
        return keeper;
    }
}
