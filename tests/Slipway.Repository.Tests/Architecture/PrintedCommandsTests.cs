using System.Text.RegularExpressions;
using CliWrap;
using CliWrap.Buffered;
using Slipway.Kubernetes;

namespace Slipway.Repository.Tests.Architecture;

/// <summary>
/// Gives each talosctl, kubectl and helm command in Slipway's messages to the real program. The program has no usable credentials, so it
/// stops after it has parsed its arguments.
/// </summary>
public sealed partial class PrintedCommandsTests : IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("slipway-printed-commands-");

    [Fact]
    [Trait("Needs", "talosctl")]
    public Task Talosctl_accepts_its_commands() => AssertAcceptedAsync("talosctl");

    [Fact]
    [Trait("Needs", "kubectl")]
    public Task Kubectl_accepts_its_commands() => AssertAcceptedAsync("kubectl");

    [Fact]
    [Trait("Needs", "helm")]
    public Task Helm_accepts_its_commands() => AssertAcceptedAsync("helm");

    [Theory]
    [Trait("Needs", "talosctl")]
    [InlineData("-n X logs")]
    [InlineData("-n X logs --kubelet X")]
    [InlineData("etcd remove X")]
    public async Task A_wrong_command_is_noticed(string arguments) => Assert.NotNull(await FindUsageErrorAsync("talosctl", arguments));

    /// <summary>Only a command that starts with its node gets the cluster's talosconfig. Any other one reaches the default nodes.</summary>
    [Fact]
    public void A_talosctl_command_that_reads_logs_or_changes_a_node_names_that_node_first() =>
        Assert.DoesNotContain(ListCommands("talosctl", withComputedVerbs: true), NodeCommandWithoutNode().IsMatch);

    public void Dispose() => _home.Delete(recursive: true);

    private async Task AssertAcceptedAsync(string program)
    {
        var commands = ListCommands(program).Distinct().ToList();
        var errors = new List<string>();
        foreach (var arguments in commands)
        {
            if (await FindUsageErrorAsync(program, arguments) is { } error)
            {
                errors.Add($"{program} {arguments}: {error}");
            }
        }

        Assert.True(commands.Count >= 5, $"only {commands.Count} commands were found");
        Assert.True(errors.Count == 0, string.Join('\n', errors));
    }

    /// <summary>Lists the arguments of each command, with X for each value. A command whose verb is a value cannot be checked.</summary>
    private static IEnumerable<string> ListCommands(string program, bool withComputedVerbs = false)
    {
        var sources = Path.Combine(SourceTree.Root, "src");
        return from file in SourceTree.Files(sources)
            let code = Comment().Replace(File.ReadAllText(Path.Combine(sources, file)), "")
            let text = Value().Replace(Concatenation().Replace(code, ""), "X")
            from match in Command().Matches(text)
            where match.Groups["program"].Value == program
            let arguments = match.Groups["arguments"].Value.Trim()
            where withComputedVerbs || !ComputedVerb().IsMatch(arguments)
            select arguments;
    }

    private async Task<string?> FindUsageErrorAsync(string program, string arguments)
    {
        // A missing certificate stops the client before it connects.
        var kubeconfig = Path.Combine(_home.FullName, "kubeconfig");
        await File.WriteAllTextAsync(
            kubeconfig,
            "{current-context: c, contexts: [{name: c, context: {cluster: c}}], "
                + "clusters: [{name: c, cluster: {server: 'https://127.0.0.1:1', certificate-authority: /nonexistent}}]}",
            TestContext.Current.CancellationToken
        );

        // A message may only mention a command by its name, without its operands.
        var words = arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var isMention = !words.Any(word => word.Contains('X', StringComparison.Ordinal) || word == "-n");
        var path = ToolLocator.Find(
            program,
            $"SLIPWAY_{program.ToUpperInvariant()}",
            Environment.GetEnvironmentVariable,
            AppContext.BaseDirectory
        );
        var run = await CliWrap
            .Cli.Wrap(path!)
            .WithArguments(words)
            .WithWorkingDirectory(_home.FullName)
            .WithEnvironmentVariables(variables =>
                variables.Set("HOME", _home.FullName).Set("KUBECONFIG", kubeconfig).Set("TALOSCONFIG", null)
            )
            .WithValidation(CommandResultValidation.None)
            .ExecuteBufferedAsync(TestContext.Current.CancellationToken);

        // A group of commands answers an unknown subcommand with its help.
        var isHelp = run.StandardOutput.Contains("Available Commands:", StringComparison.Ordinal);
        var error = UnknownWord().Match(run.StandardError);
        if (!error.Success && !isMention)
        {
            return isHelp ? "no such subcommand" : NullIfEmpty(WrongOperands().Match(run.StandardError).Value);
        }

        return NullIfEmpty(error.Value);
    }

    private static string? NullIfEmpty(string text) => text.Length == 0 ? null : text;

    [GeneratedRegex(@"^\s*//.*$", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex(@"""\s*\+\s*\$?""")]
    private static partial Regex Concatenation();

    /// <summary>An interpolated expression. A block of code has a space or a line break after its brace.</summary>
    [GeneratedRegex(@"\{[\w(][^{}\n]*\}")]
    private static partial Regex Value();

    /// <summary>A command is quoted, or it starts a text, a hint or a pipe and has an option or a known verb.</summary>
    [GeneratedRegex(
        @"(?:'(?<program>talosctl|kubectl|helm) |(?:"" *|: |\| |&& )(?<program>talosctl|kubectl|helm) (?=-|(?:get|apply|delete|create) ))"
            + @"(?<arguments>[^'""\n&|<;]+)"
    )]
    private static partial Regex Command();

    [GeneratedRegex(@"^((-n|--\w+) \S+ ?)*(wipe )?(X|-n$|$)")]
    private static partial Regex ComputedVerb();

    [GeneratedRegex("^(logs |(wipe|reset|reboot|edit|patch|service|upgrade) .*X)")]
    private static partial Regex NodeCommandWithoutNode();

    [GeneratedRegex("unknown (command|flag|shorthand flag).*")]
    private static partial Regex UnknownWord();

    [GeneratedRegex(@"(accepts .*arg\(s\)|requires .*arg|flag needs an argument|required flag|invalid argument).*")]
    private static partial Regex WrongOperands();
}
