using Slipway.Core.Support;

namespace Slipway.Core.Tests.Checks.Support;

public sealed class SupportTextTests
{
    [Fact]
    public void Of_a_long_text_the_last_whole_lines_stay()
    {
        var text = string.Concat(Enumerable.Range(0, 10_000).Select(i => $"line {i}\n"));

        var item = SupportText.Prepare("a.log", text, 25);

        Assert.Equal("line 9998\nline 9999\n", item.Text);
        Assert.NotNull(item.Problem);
    }

    [Theory]
    [InlineData(25)]
    [InlineData(50_000)]
    [InlineData(1_000_000)]
    public void Lines_that_come_one_by_one_leave_the_same_as_the_whole_text(int most)
    {
        var lines = Enumerable.Range(0, 10_000).Select(i => $"line {i}").ToArray();

        var end = new LogEnd(most);

        Array.ForEach(lines, end.Add);

        Assert.Equal(SupportText.Prepare("a.log", string.Join('\n', lines), most), end.Prepare("a.log"));
    }

    // A validator's keypair as a program prints it, number by number.
    [Fact]
    public void No_cut_leaves_half_a_secret()
    {
        var keypair = $"[\n{string.Join(",\n", Enumerable.Range(100, 64))}\n]\n";
        var text = $"{new string('a', 20_000)}\n{keypair}{string.Concat(Enumerable.Repeat("later\n", 4_000))}";

        for (var most = 23_900; most < 24_400; most++)
        {
            Assert.DoesNotContain("1", SupportText.Prepare("a.log", text, most).Text!, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(99)]
    public void A_single_line_is_cut_as_well(int most) =>
        Assert.Equal(new string('.', most), SupportText.Prepare("a.json", new string('.', 100_000), most).Text);
}
