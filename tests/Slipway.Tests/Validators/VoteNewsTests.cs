using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Failover;
using Slipway.Core.Failover.Effects;
using Slipway.Core.Policies;
using Slipway.Core.Timing;
using Slipway.Core.Validators;

namespace Slipway.Tests.Validators;

public sealed class VoteNewsTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly VoteTally _tally = new();
    private readonly List<ValidatorNews> _heard = [];
    private readonly VoteNews _news;

    public VoteNewsTests() => _news = new(_heard.Add, _time);

    [Fact]
    public async Task A_lasting_silence_is_told_every_half_hour()
    {
        for (var minute = 0; minute < 70; minute++)
        {
            await LookAsync([.. PairBench.Sets], []);
        }

        Assert.Equal(Enumerable.Repeat(NewsKind.StoppedVoting, 3), _heard.Select(news => news.Kind));
    }

    [Fact]
    public async Task Deleted_StatefulSets_are_news_and_those_that_never_were_are_not()
    {
        await LookAsync([], new() { ["w1"] = new(1000, 1000, true) });
        await LookAsync([.. PairBench.Sets], new() { ["w1"] = new(1008, 1008, true) });
        Assert.Empty(_heard);

        await LookAsync([], []);
        Assert.Contains("are gone", Assert.Single(_heard).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task A_node_that_crawls_needs_a_person_if_it_is_the_holder(bool isHolder, int calls)
    {
        for (var look = 0; look < 20; look++)
        {
            await LookAsync(
                [.. PairBench.Sets],
                new()
                {
                    ["w1"] = new(look, look, true) { IsHolder = isHolder },
                    ["w2"] = new(16 * look, 16 * look, true),
                }
            );
        }

        Assert.Equal(calls, _heard.Count(news => news.Kind == NewsKind.NeedsPerson));
    }

    [Fact]
    public void The_failure_of_a_failover_is_told_after_an_earlier_call_and_only_once()
    {
        NewsKind[] kinds = [NewsKind.NeedsPerson, NewsKind.FailingOver, NewsKind.NeedsPerson, NewsKind.FailingOver, NewsKind.NeedsPerson];

        Array.ForEach(kinds, kind => _news.TellOnce(new(kind, "main", "")));

        Assert.Equal(kinds[..3], _heard.Select(news => news.Kind));
    }

    private async Task LookAsync(List<Manifest> sets, Dictionary<string, Pulse> pulses)
    {
        _time.Advance(TimeSpan.FromMinutes(1));
        _tally.Add(pulses);
        var (_, asked) = await _time.AskAsync(() => Task.FromResult(sets));
        _news.NoteLook("main", _tally, sets?.ConvertAll(set => new SetView(set)), asked);
    }
}
