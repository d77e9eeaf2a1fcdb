using System.CommandLine;
using System.Text.RegularExpressions;
using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

public sealed class HelpPageTests
{
    private readonly RootCommand _root = CommandTree.Build(new RehearseCommand());

    [Theory]
    [InlineData]
    [InlineData("up")]
    [InlineData("etcd", "restore")]
    public async Task Help_before_a_command_prints_its_page(params string[] command)
    {
        var run = await CliRun.StartAsync(["help", .. command]);

        Assert.Equal((0, (await CliRun.StartAsync([.. command, "--help"])).Out), (run.ExitCode, run.Out));
    }

    [Fact]
    public async Task The_main_page_begins_with_what_Slipway_does()
    {
        var help = await CliRun.StartAsync("--help");

        var introduction = help.Out.Split("Usage:")[0];
        string[] subjects = ["Talos", "Solana", "Cilium", "XDP filter", "network policies", "cluster.yaml"];
        Assert.All(subjects, subject => Assert.Contains(subject, introduction, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_commands_of_the_readme_come_first_in_the_order_of_use()
    {
        var listed = await ListMainCommandsAsync();

        Assert.Equal(["init", "import", "up", "policy enforce", "verify"], listed.Take(5));
    }

    [Fact]
    public async Task Every_command_is_listed_once_under_a_group()
    {
        var listed = (await ListMainCommandsAsync()).FindAll(name => !name.Contains(' ', StringComparison.Ordinal));

        var commands = _root.Subcommands.Where(command => !command.Hidden).Select(command => command.Name).ToList();
        Assert.All(commands, name => Assert.True(listed.Contains(name), $"add '{name}' to {nameof(HelpGroups)}"));
        Assert.Equal(commands.Count, listed.Count);
    }

    [Theory]
    [InlineData(80)]
    [InlineData(120)]
    public async Task Every_page_fits_the_terminal_and_has_all_of_its_command(int width)
    {
        foreach (var (path, command) in Below([], _root))
        {
            var help = await PrintOnTerminalAsync(path, width);

            Assert.All(help.Split('\n'), line => Assert.True(line.Length <= width, $"{string.Join(' ', path)}: {line}"));
            string?[] texts =
            [
                command.Description,
                "--file",
                .. (command as SlipwayCommand)?.Examples.Select(example => example.Line) ?? [],
                .. command.Subcommands.Where(below => !below.Hidden).Select(below => below.Name),
                .. command.Arguments.Where(argument => !argument.Hidden).Select(argument => argument.Description),
                .. command.Options.Where(option => !option.Hidden).SelectMany(option => new[] { option.Name, option.Description }),
            ];
            Assert.All(texts, text => Assert.Contains(Unfold(text!), Unfold(help), StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task A_pipe_gets_each_option_and_example_on_one_line()
    {
        var init = (SlipwayCommand)_root.Subcommands.Single(command => command.Name == "init");

        var lines = (await CliRun.StartAsync("init", "--help")).Out.Split('\n');

        Assert.All(init.Examples, example => Assert.Contains($"  {example.Line}", lines));
        foreach (var option in init.Options.Where(option => !option.Hidden))
        {
            var pattern = $"{Regex.Escape(option.Name)}.*{Regex.Escape(option.Description!)}";
            Assert.Contains(lines, line => Regex.IsMatch(line, pattern));
        }
    }

    [Fact]
    public async Task Defaults_and_required_options_are_named()
    {
        var help = Unfold((await CliRun.StartAsync("init", "--help")).Out);

        Assert.Contains("--name <name> cluster name (default solana)", help, StringComparison.Ordinal);
        Assert.Contains("control planes first (required)", help, StringComparison.Ordinal);
    }

    [Fact]
    public void Examples_call_workers_as_init_does()
    {
        // The rehearsal names its own machines.
        var examples = Below([], CommandTree.Build())
            .Select(entry => entry.Command)
            .OfType<SlipwayCommand>()
            .SelectMany(own => own.Examples);

        Assert.All(examples, example => Assert.DoesNotMatch(@"\b(w|val-)\d\b", $"{example.Line} {example.Purpose}"));
    }

    [Fact]
    public void Examples_never_pipe_into_the_current_context_of_kubectl()
    {
        var examples = Below([], _root).Select(entry => entry.Command).OfType<SlipwayCommand>().SelectMany(own => own.Examples);

        Assert.All(examples, example => Assert.DoesNotMatch(@"\| kubectl (?!--kubeconfig )", example.Line));
    }

    /// <summary>Joins wrapped lines, and those that a backslash continues.</summary>
    internal static string Unfold(string text) => Regex.Replace(text, @"( \\\n)?\s+", " ");

    /// <summary>Returns the commands that 'slipway --help' lists, in order. A subcommand has two words.</summary>
    private static async Task<List<string>> ListMainCommandsAsync()
    {
        var help = await CliRun.StartAsync("--help");
        var groups = help.Out[help.Out.IndexOf(HelpGroups.All[0].Title, StringComparison.Ordinal)..].Split("Global options:")[0];
        return [.. Regex.Matches(groups, @"^  ([\w-]+(?: [\w-]+)?)  ", RegexOptions.Multiline).Select(match => match.Groups[1].Value)];
    }

    private static async Task<string> PrintOnTerminalAsync(string[] command, int width)
    {
        using var output = new StringWriter();
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = output,
            Error = TextWriter.Null,
            OutIsTerminal = true,
            Size = (width, 24),
            Variable = _ => null,
            WorkingFolder = Path.GetTempPath(),
            Time = TimeProvider.System,
        };
        var application = new CliApplication(environment, new RehearseCommand());
        await application.RunAsync([.. command, "--help"], TestContext.Current.CancellationToken);
        return output.ToString();
    }

    private static IEnumerable<(string[] Path, Command Command)> Below(string[] path, Command command) =>
        command.Subcommands.SelectMany(below => Below([.. path, below.Name], below)).Prepend((path, command));
}
