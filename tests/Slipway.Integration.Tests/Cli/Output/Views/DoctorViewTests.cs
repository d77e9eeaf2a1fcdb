using Slipway.Cli.Output.Views;
using Slipway.Core.Doctor;
using Spectre.Console;

namespace Slipway.Integration.Tests.Cli.Output.Views;

public sealed class DoctorViewTests
{
    [Fact]
    public void Equal_answers_of_many_nodes_are_one_line()
    {
        var nodes = Enumerable
            .Range(1, 103)
            .Select(i =>
                Node(
                    $"w{i}",
                    Line("link.mtu", CheckOutcome.Pass, "9000") with
                    {
                        Why = $"reason {i}",
                    },
                    // Each node has another figure.
                    Line("link.errors", CheckOutcome.Pass, $"0 in {i} packets"),
                    i == 7 ? Line("link.speed", CheckOutcome.Fail, "10 Mbit/s") : Line("link.speed", CheckOutcome.Pass, "25000 Mbit/s")
                )
            );

        Assert.Equal(
            """
            w1, w2, w3, w4, w5 and 98 more
              ok   link.mtu: 9000
              ok   link.errors: 0 in 1 packets; 102 other values also pass

            w1, w2, w3, w4, w5 and 97 more
              ok   link.speed: 25000 Mbit/s

            w7
              FAIL link.speed: expected good, found 10 Mbit/s
                     why  it matters

            103 nodes: 308 ok, 0 warnings, 1 failed, 0 not applicable

            """,
            Written(brief: false, [.. nodes])
        );
    }

    [Fact]
    public void Brief_names_problems_alone()
    {
        var written = Written(
            brief: true,
            Node("w1", Line("a", CheckOutcome.Pass, "fine"), Line("b", CheckOutcome.Warn, "slow")),
            Node("w2", Line("a", CheckOutcome.Pass, "fine"), Line("b", CheckOutcome.Warn, "slow"))
        );

        Assert.StartsWith("w1, w2\n  warn b: expected good, found slow\n", written, StringComparison.Ordinal);
        Assert.DoesNotContain("fine", written, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(CheckOutcome.NotApplicable, "All is well: 1 check passed on w1.\n")]
    [InlineData(CheckOutcome.Unknown, "w1: 1 ok, 0 warnings, 0 failed, 1 unknown, 0 not applicable\n")]
    [InlineData(CheckOutcome.Warn, "w1: 1 ok, 1 warning, 0 failed, 0 not applicable\n")]
    public void Brief_says_that_all_is_well_only_when_it_is(CheckOutcome other, string last) =>
        Assert.EndsWith(
            last,
            Written(brief: true, Node("w1", Line("a", CheckOutcome.Pass, "fine"), Line("b", other, "other"))),
            StringComparison.Ordinal
        );

    private static NodeCheckup Node(string name, params CheckLine[] lines) =>
        new()
        {
            Node = name,
            Address = "10.0.0.1",
            Checks = lines,
        };

    private static CheckLine Line(string check, CheckOutcome outcome, string got) =>
        new()
        {
            Check = check,
            Outcome = outcome,
            Expected = "good",
            Got = got,
            Why = "it matters",
        };

    private static string Written(bool brief, params NodeCheckup[] nodes)
    {
        using var text = new StringWriter();
        var console = AnsiConsole.Create(
            new AnsiConsoleSettings
            {
                Ansi = AnsiSupport.No,
                ColorSystem = ColorSystemSupport.NoColors,
                Out = new AnsiConsoleOutput(text),
            }
        );
        console.Profile.Width = 200;
        DoctorView.Write(console, new DoctorReport { Nodes = nodes }, brief);
        return text.ToString();
    }
}
