using System.CommandLine;
using System.Text.RegularExpressions;
using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

public sealed partial class CommandGuessesTests
{
    [Theory]
    [InlineData("node list", "slipway nodes")]
    [InlineData("node ls", "slipway nodes")]
    [InlineData("node reprovision worker1", "slipway reprovision NODE")]
    [InlineData("node reboot worker1", "slipway reboot NODE")]
    [InlineData("node drain worker1", "slipway reboot NODE")]
    [InlineData("node upgrade", "slipway up")]
    [InlineData("get nodes", "slipway nodes")]
    [InlineData("get nodes --talosconfig tc", "slipway nodes")]
    [InlineData("get disks", "slipway talosconfig")]
    [InlineData("cilium status", "slipway status")]
    [InlineData("-f other.yaml cilium status --wait", "slipway status")]
    [InlineData("cilium install --version 1.16.19", "slipway up")]
    [InlineData("filter", "slipway xdp status")]
    [InlineData("filter status", "slipway xdp status")]
    [InlineData("xdp enable", "slipway xdp mode observe")]
    [InlineData("policy list", "slipway policy render")]
    [InlineData("policy open 9100", "slipway up")]
    [InlineData("validator list", "slipway validator status")]
    [InlineData("hubble observe --follow", "slipway flows")]
    [InlineData("etcd backup etcd.db", "slipway etcd snapshot FILE")]
    [InlineData("apply", "slipway up")]
    [InlineData("bootstrap", "slipway up")]
    [InlineData("upgrade", "slipway up")]
    [InlineData("health", "slipway status")]
    [InlineData("destroy", "slipway node remove NODE")]
    [InlineData("help node list", "slipway nodes")]
    public async Task A_guess_is_a_usage_error_that_leads_to_the_right_command(string line, string command)
    {
        var run = await CliRun.StartAsync(line.Split(' '));

        Assert.Equal((ExitCodes.BadInput, ""), (run.ExitCode, run.Out));
        var hint = Assert.Single(run.Error.Split('\n'), text => text.StartsWith("hint: ", StringComparison.Ordinal));
        Assert.Equal(command, ListCommands(hint)[0]);
    }

    [Theory]
    [InlineData("node list", "'slipway node' has no command 'list'")]
    [InlineData("get nodes", "'slipway' has no command 'get'")]
    [InlineData("gen config demo", "'slipway' has no command 'gen'")]
    public async Task The_error_names_the_word_that_is_not_a_command(string line, string error)
    {
        var run = await CliRun.StartAsync(line.Split(' '));

        Assert.StartsWith($"error: {error}\n", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("node list", "node", "slipway nodes")]
    [InlineData("get nodes", "nodes", "slipway nodes")]
    [InlineData("cilium status", "cilium", "slipway status")]
    [InlineData("etcd backup", "etcd", "slipway etcd snapshot FILE")]
    [InlineData("deploy", "", "slipway up")]
    public async Task Help_after_a_guess_prints_a_help_page_and_the_hint(string guess, string page, string command)
    {
        var help = await CliRun.StartAsync([.. page.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--help"]);

        var run = await CliRun.StartAsync([.. guess.Split(' '), "--help"]);

        Assert.Equal((ExitCodes.Ok, help.Out), (run.ExitCode, run.Out));
        Assert.StartsWith("hint: ", run.Error, StringComparison.Ordinal);
        Assert.Equal(command, ListCommands(run.Error.Split(';', 2)[1])[0]);
    }

    [Theory]
    [InlineData("apply")]
    [InlineData("config apply-config")]
    [InlineData("node upgrade")]
    [InlineData("cilium upgrade-k8s")]
    [InlineData("validator upgrade-k8s")]
    [InlineData("validator failover")]
    [InlineData("node delete")]
    [InlineData("get disks")]
    [InlineData("etcd members")]
    public async Task Help_after_a_guess_that_was_released_as_an_error_stays_an_error(string guess)
    {
        var run = await CliRun.StartAsync([.. guess.Split(' '), "--help"]);

        Assert.Equal((ExitCodes.BadInput, ""), (run.ExitCode, run.Out));
    }

    /// <summary>This also fails for a guess that is listed twice, or that has become a real command.</summary>
    [Fact]
    public void Every_guess_in_the_table_gets_its_own_hint()
    {
        var root = CommandReference.BuildTree();

        foreach (var (guesses, hint) in CommandGuesses.All)
        {
            foreach (var guess in guesses)
            {
                var parsed = root.Parse(guess);

                Assert.NotEmpty(parsed.Errors);
                Assert.Equal(hint, CommandGuesses.Find(parsed)?.Hint);
            }
        }
    }

    [Theory]
    [InlineData("logs health")]
    [InlineData("node remove list")]
    [InlineData("status health")]
    [InlineData("-f apply statsu")]
    public void A_guess_counts_only_in_the_place_of_a_command(string line) =>
        Assert.Null(CommandGuesses.Find(CommandReference.BuildTree().Parse(line)));

    [Theory]
    [InlineData("reinstall cilium")]
    [InlineData("reset validator main")]
    [InlineData("delete validator main")]
    public void A_verb_for_another_object_does_not_lead_to_wiping_a_node(string line) =>
        Assert.Null(CommandGuesses.Find(CommandReference.BuildTree().Parse(line)));

    [Fact]
    public void Every_hint_suggests_commands_that_parse()
    {
        var root = CommandReference.BuildTree();

        foreach (var (_, hint) in CommandGuesses.All)
        {
            var commands = ListCommands(hint);

            Assert.NotEmpty(commands);
            Assert.All(commands, command => AssertParses(root, command));
        }
    }

    [Fact]
    public void Every_page_that_a_hint_names_exists()
    {
        var pages = CommandGuesses.All.SelectMany(row => ManualPage().Matches(row.Hint)).Select(match => match.Value).ToList();

        Assert.NotEmpty(pages);
        Assert.All(pages, page => Assert.True(File.Exists(Path.Combine(SourceTree.Root, page)), page));
    }

    private static void AssertParses(RootCommand root, string command)
    {
        var parsed = root.Parse(command["slipway ".Length..]);

        Assert.Empty(parsed.Errors);
        Assert.Empty(parsed.UnmatchedTokens);
        Assert.Null(MistypedOption.Find(parsed));
    }

    private static List<string> ListCommands(string hint) => [.. QuotedCommand().Matches(hint).Select(match => match.Groups[1].Value)];

    [GeneratedRegex("'(slipway [^']+)'")]
    private static partial Regex QuotedCommand();

    [GeneratedRegex(@"docs/[\w/-]+\.md")]
    private static partial Regex ManualPage();
}
