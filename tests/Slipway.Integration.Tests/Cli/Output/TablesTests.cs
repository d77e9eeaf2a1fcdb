using System.Text.RegularExpressions;
using CsCheck;
using Slipway.Cli;
using Slipway.Cli.Output;
using Spectre.Console;

namespace Slipway.Integration.Tests.Cli.Output;

/// <summary>The table that all commands use fits the terminal, is never folded in a pipe, and loses nothing.</summary>
public sealed class TablesTests
{
    private const string Address = "2001:db8:85a3:8d3a:1319:8a2e:3701:7348";

    [Fact]
    public void Columns_that_fit_stay_in_their_row() =>
        Assert.Equal(
            """
            NODE     DISKS  STATE
            cp1      sda    -
                     sdb
            worker1  sda    ready

            """,
            Written(
                ["NODE", "DISKS", "STATE"],
                [
                    ["cp1", "sda\nsdb", null],
                    ["worker1", "sda", "ready"],
                ]
            )
        );

    [Fact]
    public void Long_names_and_IPv6_addresses_stay_whole() =>
        Assert.Equal(
            $"""
            NODE                             ROLE    STATE
            validator-frankfurt-mainnet-001  worker  ready
              address: {Address}

            """,
            Written(
                ["NODE", "ADDRESS", "ROLE", "STATE"],
                [
                    ["validator-frankfurt-mainnet-001", Address, "worker", "ready"],
                ]
            )
        );

    [Fact]
    public void A_long_sentence_is_wrapped_in_its_column() =>
        Assert.Equal(
            """
            NODE  MESSAGE
            cp1   Health check failed: the service did not answer on its socket, and has
                  been restarted

            """,
            Written(
                ["NODE", "MESSAGE"],
                [
                    ["cp1", "Health check failed: the service did not answer on its socket, and has been restarted"],
                ]
            )
        );

    [Fact]
    public void Details_give_way_before_wider_columns() =>
        Assert.Equal(
            $"""
            NODE                       ADDRESS
            validator-frankfurt-00001  {Address}
              detail: one of the details

            """,
            Written(
                ["NODE", "DETAIL", "ADDRESS"],
                [
                    ["validator-frankfurt-00001", "one of the details", Address],
                ]
            )
        );

    [Fact]
    public void A_pipe_and_a_wide_terminal_get_one_line_for_each_row()
    {
        const string Name = "validator-frankfurt-00001";
        const string Message = "Health check failed: the service did not answer on its socket, and has been restarted";
        string[] titles = ["NODE", "DETAIL", "ADDRESS", "MESSAGE"];
        string?[] row = [Name, "a detail", Address, Message];

        var piped = Screens.InPipe(console => Write(console, titles, [row]));

        Assert.Equal([$"{Name}  a detail  {Address}  {Message}", ""], piped.Split('\n').Skip(1));
        Assert.Equal(piped, Written(titles, [row], columns: 200));
    }

    [Theory]
    [InlineData(0, 0, 80, 24)]
    [InlineData(20, 5, 40, 10)]
    [InlineData(200, 50, 200, 50)]
    public void A_terminal_without_a_size_gets_the_standard_size(int reportedWidth, int reportedHeight, int width, int height) =>
        Assert.Equal((width, height), CliEnvironment.NormalizeSize(reportedWidth, reportedHeight));

    [Theory]
    [InlineData(40)]
    [InlineData(80)]
    [InlineData(132)]
    public void Any_table_fits_and_has_every_character_of_its_cells(int width)
    {
        var cell = Gen.OneOf(Gen.String[Gen.Char["01234 \n["], 0, 40], Gen.String[Gen.Char["5678:"], 1, 130]);
        Gen.Int[1, 9]
            .SelectMany(columns => cell.Array[columns].Array[1, 3])
            .Sample(
                rows =>
                {
                    string[] titles = [.. rows[0].Select((_, index) => index % 3 == 2 ? "DETAIL" : "TITLE")];
                    var text = Written(titles, rows, width);

                    Assert.All(text.Split('\n'), line => Assert.InRange(line.Length, 0, width));
                    Assert.Equal(rows.SelectMany(row => row).SelectMany(Digits).Order(), Digits(text).Order());
                },
                iter: 200
            );

        static IEnumerable<char> Digits(string text) => text.Where(char.IsAsciiDigit);
    }

    [Fact]
    public void No_command_lays_out_a_table_of_its_own()
    {
        var cli = Path.Combine(SourceTree.Root, "src", "Slipway.Cli");

        // The live view is drawn for the terminal's own width.
        Assert.Equal(
            ["Reporting/LiveReporter.cs"],
            SourceTree.Files(cli).Where(file => Regex.IsMatch(File.ReadAllText(Path.Combine(cli, file)), @"new (Table|Grid)\("))
        );
    }

    private static string Written(string[] titles, string?[][] rows, int columns = Screens.StandardWidth) =>
        Screens.OnTerminal(console => Write(console, titles, rows), columns);

    private static void Write(IAnsiConsole console, string[] titles, string?[][] rows) =>
        console.Table(
            rows,
            [.. titles.Select((title, index) => new Column<string?[]>(title, row => row[index]) { IsDetail = title == "DETAIL" })]
        );
}
