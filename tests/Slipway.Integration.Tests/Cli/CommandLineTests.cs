using System.CommandLine;
using System.Text.Json;
using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Output;
using Slipway.Integration.Tests.Cli.Commands;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli;

public sealed class CommandLineTests
{
    [Theory]
    [InlineData("vesion", "did you mean 'version'?")]
    [InlineData("apply -f cluster.yaml", "did you mean 'slipway up'?")]
    [InlineData("upgrade --image a/b:1", "did you mean 'slipway up'?")]
    [InlineData("node upgrade worker1", "did you mean 'slipway up'?")]
    [InlineData("switch main --to worker2", "did you mean 'slipway validator switch'?")]
    [InlineData("apply-config -n cp1", "did you mean 'slipway up'?")]
    [InlineData("upgrade-k8s --to 1.35.0", "did you mean 'slipway up'?")]
    [InlineData("destroy", "slipway node remove")]
    [InlineData("reset -n w1", "slipway node reset")]
    [InlineData("diff", "slipway plan")]
    [InlineData("drift", "slipway plan --detailed-exitcode")]
    [InlineData("health", "slipway status")]
    [InlineData("up --auto-approve", "did you mean '--yes'?")]
    [InlineData("node reset -auto-approve", "did you mean '--yes'?")]
    [InlineData("plan --talosconfig tc", "slipway import --talosconfig tc")]
    [InlineData("secrets generate -o s.yaml", "--output-file s.yaml")]
    [InlineData("config patch a.yaml -p b.yaml -o c.yaml", "'> c.yaml'")]
    [InlineData("apply --help", "did you mean 'slipway up'?")]
    [InlineData("failover", "did you mean 'slipway validator switch'?")]
    [InlineData("validator failover main", "did you mean 'slipway validator switch'?")]
    [InlineData("up --dry-run --bootstrap-etcd", "without --dry-run and --yes")]
    [InlineData("version --ouptut json", "did you mean '--output'?")]
    [InlineData("validate my.yaml", "did you mean 'slipway validate -f my.yaml'?")]
    [InlineData("version -o xml", "--help")]
    [InlineData("completion", "--help")]
    [InlineData("completion tcsh", "--help")]
    [InlineData("version -o json -o yaml", "--help")]
    [InlineData("version --file", "--help")]
    public async Task A_wrong_command_line_is_one_line_and_a_hint(string line, string hint)
    {
        var run = await CliRun.StartAsync(line.Split(' '));

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        var lines = run.Error.TrimEnd().Split('\n');
        Assert.Equal(2, lines.Length);
        Assert.StartsWith("error: ", lines[0], StringComparison.Ordinal);
        Assert.StartsWith("hint: ", lines[1], StringComparison.Ordinal);
        Assert.Contains(hint, lines[1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("talosconfig --renw", "did you mean '--renew'?")]
    [InlineData("monitoring --forse", "did you mean '--force'?")]
    [InlineData("monitoring -x", "see 'slipway monitoring --help'")]
    [InlineData("config diff --ouptut json", "did you mean '--output'?")]
    [InlineData("rehearse --dir --kep", "did you mean '--keep'?")]
    [InlineData("plan --state-dir --verbos", "did you mean '--verbose'?")]
    public async Task A_mistyped_option_is_never_the_name_of_a_file(string line, string hint)
    {
        var folder = Directory.CreateTempSubdirectory("slipway-typo-").FullName;
        try
        {
            var run = await CliRun.StartAsync(new Dictionary<string, string>(), folder, "", line.Split(' '));

            Assert.Equal(ExitCodes.BadInput, run.ExitCode);
            Assert.Contains(hint, run.Error, StringComparison.Ordinal);
            Assert.Empty(Directory.EnumerateFileSystemEntries(folder));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public async Task A_mistyped_subcommand_is_blamed_and_not_its_option()
    {
        var run = await CliRun.StartAsync("serve", "manifes", "--image", "a/b:1");

        Assert.Contains("'slipway serve' has no command 'manifes'", run.Error, StringComparison.Ordinal);
        Assert.Contains("did you mean 'manifest'?", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Standard_input_and_what_follows_two_dashes_are_no_options()
    {
        var input = await CliRun.StartAsync("config", "validate", "-", "--talos-version", "1.13");
        var file = await CliRun.StartAsync("config", "validate", "--talos-version", "1.13", "--", "--no-such-file");

        Assert.Contains("the config has no documents", input.Error, StringComparison.Ordinal);
        Assert.Contains("--no-such-file: ", file.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_renamed_flag_works_by_its_former_name()
    {
        var root = CommandTree.Build(new RehearseCommand());
        var renamed = AllCommands(root)
            .SelectMany(command => command.Options.OfType<RenamedFlag>().Select(flag => (command, flag)))
            .ToList();

        Assert.NotEmpty(renamed);
        foreach (var (command, flag) in renamed)
        {
            var names = command.Options.Select(option => option.Name).ToList();
            Assert.Equal(names.Distinct(), names);

            using var error = new StringWriter();
            var environment = new CliEnvironment
            {
                In = TextReader.Null,
                Out = TextWriter.Null,
                Error = error,
                Variable = _ => null,
                WorkingFolder = Path.GetTempPath(),
                Time = TimeProvider.System,
            };
            var settings = new GlobalSettings();
            using var output = new CliOutput(environment, settings, new Redactor());
            var parsed = root.Parse([.. PathOf(command), flag.Name]);
            Assert.True(flag.IsSet(new CommandContext(parsed, settings, output, environment)));
            Assert.Contains($"{flag.Name} is now called --", error.ToString(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Every_example_of_a_duration_is_valid_for_its_option()
    {
        var root = CommandTree.Build(new RehearseCommand());
        var options = AllCommands(root)
            .SelectMany(command => command.Options.OfType<Option<TimeSpan?>>().Select(option => (command, option)))
            .ToList();

        Assert.NotEmpty(options);
        foreach (var (command, option) in options)
        {
            Assert.NotEmpty(option.HelpName!);
            Assert.All(option.HelpName!.Split('|'), example =>
                Assert.NotNull(root.Parse([.. PathOf(command), option.Name, example]).GetValue(option))
            );
            var refused = root.Parse([.. PathOf(command), option.Name, "9999d"]);
            Assert.Contains(refused.Errors, error =>
                error.Message.EndsWith(
                    $"for example {option.HelpName.Replace("|", " or ", StringComparison.Ordinal)}",
                    StringComparison.Ordinal
                )
            );
        }
    }

    [Fact]
    public async Task A_wrong_command_line_in_json_mode_is_a_document_on_standard_output()
    {
        var run = await CliRun.StartAsync("vesion", "-o", "json");

        using var document = JsonDocument.Parse(run.Out);
        Assert.Equal("slipway.dev/v1", document.RootElement.GetProperty("apiVersion").GetString());
        Assert.Equal("Failure", document.RootElement.GetProperty("kind").GetString());
        Assert.Equal("bad-input", document.RootElement.GetProperty("reason").GetString());
        Assert.Equal(ExitCodes.BadInput, document.RootElement.GetProperty("exitCode").GetInt32());
    }

    [Theory]
    [InlineData("1.14", ExitCodes.Ok)]
    [InlineData("v1.14", ExitCodes.Ok)]
    [InlineData("v1.14.2", ExitCodes.Ok)]
    [InlineData("1.13", ExitCodes.BadInput)]
    [InlineData("1", ExitCodes.BadInput)]
    public async Task A_line_of_releases_is_enough_to_be_validated_for(string talos, int expected)
    {
        const string sinceFourteen = "apiVersion: v1alpha1\nkind: KubePrismConfig\nport: 7445\n";

        var run = await CliRun.StartAsync(
            new Dictionary<string, string>(),
            Path.GetTempPath(),
            sinceFourteen,
            "config",
            "validate",
            "-",
            "--talos-version",
            talos
        );

        Assert.True(run.ExitCode == expected, run.Error);
    }

    [Theory]
    [InlineData("")]
    [InlineData("# nothing but a comment\n---\n")]
    public async Task A_config_without_a_document_is_no_config(string config)
    {
        var run = await CliRun.StartAsync(
            new Dictionary<string, string>(),
            Path.GetTempPath(),
            config,
            "config",
            "validate",
            "-",
            "--talos-version",
            "1.13"
        );

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Contains("-:1:1: error: the config has no documents", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_command_at_all_shows_the_commands()
    {
        var run = await CliRun.StartAsync();

        Assert.Equal(ExitCodes.Ok, run.ExitCode);
        Assert.Contains("Usage:", run.Out, StringComparison.Ordinal);
        Assert.Contains("completion", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_command_has_help_with_examples_that_parse()
    {
        foreach (var command in AllCommands(CommandTree.Build(new RehearseCommand())))
        {
            var path = PathOf(command);
            var run = await CliRun.StartAsync([.. path, "--help"]);

            Assert.Equal(ExitCodes.Ok, run.ExitCode);
            Assert.NotEmpty(command.Description!);
            Assert.NotEmpty(command.Examples);
            Assert.All(command.Examples, example => Assert.Contains(example.Line, HelpPageTests.Unfold(run.Out), StringComparison.Ordinal));
            Assert.All(command.Examples, example =>
                Assert.Contains("slipway " + string.Join(' ', path), example.Line, StringComparison.Ordinal)
            );
        }
    }

    [Fact]
    public async Task Help_never_lists_the_files_of_the_folder()
    {
        var folders = new DirectoryInfo(".").EnumerateDirectories().Select(folder => folder.Name + "/").ToList();
        Assert.NotEmpty(folders);
        foreach (var command in AllCommands(CommandTree.Build(new RehearseCommand())))
        {
            var help = await CliRun.StartAsync([.. PathOf(command), "--help"]);
            Assert.DoesNotContain(folders, folder =>
                help.Out.Contains($"<{folder}", StringComparison.Ordinal) || help.Out.Contains($"|{folder}", StringComparison.Ordinal)
            );
        }
    }

    [Fact]
    public async Task The_version_is_the_same_in_all_forms()
    {
        var table = await CliRun.StartAsync("version");
        var json = await CliRun.StartAsync("version", "-o", "json");
        var yaml = await CliRun.StartAsync("version", "-o", "yaml");

        using var document = JsonDocument.Parse(json.Out);
        var version = document.RootElement.GetProperty("version").GetString()!;
        Assert.StartsWith($"slipway {version} ", table.Out, StringComparison.Ordinal);
        Assert.Contains($"version: \"{version}\"", yaml.Out, StringComparison.Ordinal);
        Assert.StartsWith("apiVersion: \"slipway.dev/v1\"\nkind: \"Version\"\n", yaml.Out, StringComparison.Ordinal);
    }

    private static IEnumerable<SlipwayCommand> AllCommands(Command command) =>
        command.Subcommands.SelectMany(AllCommands).Concat(command is SlipwayCommand own ? [own] : []);

    private static string[] PathOf(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent and not RootCommand
            ? [.. PathOf(parent), command.Name]
            : [command.Name];
}
