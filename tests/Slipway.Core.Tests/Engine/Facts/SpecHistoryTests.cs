using Slipway.Core.Observing;

namespace Slipway.Core.Tests.Engine.Facts;

public sealed class SpecHistoryTests
{
    private static readonly SpecHistory s_history = SpecHistory.Empty.With(Run("old", "bob"), true).With(Run("new", "alice"), true);

    [Theory]
    [InlineData("new", "bob", null)]
    [InlineData("edited", "alice", null)]
    [InlineData("edited", "bob", "another spec was applied by alice")]
    [InlineData("old", "bob", "this spec is out of date: a newer spec was applied by alice")]
    [InlineData("old", "alice", "this spec is out of date")]
    public void A_checkout_is_told_about_a_spec_that_it_has_not_seen(string checksum, string checkout, string? notice) =>
        Assert.Equal(notice, s_history.DescribeUnseen(checksum, checkout)?[..(notice?.Length ?? 1)]);

    [Fact]
    public void A_checkout_that_has_run_the_last_spec_may_edit_it() =>
        Assert.Null(s_history.With(Run("new", "bob"), changesCluster: false).DescribeUnseen("edited", "bob"));

    [Fact]
    public void An_older_spec_that_changes_nothing_does_not_become_the_last_one() =>
        Assert.Null(s_history.With(Run("old", "bob"), changesCluster: false).DescribeUnseen("new", "carol"));

    [Fact]
    public void The_current_spec_is_not_called_outdated_after_a_run_with_an_older_one() =>
        Assert.StartsWith(
            "an older spec",
            s_history.With(Run("old", "bob"), true).DescribeUnseen("new", "alice"),
            StringComparison.Ordinal
        );

    private static SpecRevision Run(string checksum, string user) => new(checksum, user, DateTimeOffset.UnixEpoch, [user]);
}
