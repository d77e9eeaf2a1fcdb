using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Slipway.Cli.Output;
using Slipway.Cli.Serving;

namespace Slipway.Integration.Tests.Cli.Output;

public sealed class CommandPrinterTests
{
    private readonly CommandPrinter _commands = new() { Kubeconfig = "/my lab/$1" };

    [Theory]
    [InlineData("run: kubectl* create secret x -o yaml | kubectl* apply -f -")]
    [InlineData("compare with 'helm* history' and 'kubectl* -n kube-system get pods'")]
    [InlineData("helm failed, and kubectl loses the API; pack it with 'helm package'")]
    [InlineData("kubectl --kubeconfig other get nodes")]
    public void Only_a_command_for_the_cluster_gets_its_kubeconfig(string marked) =>
        Assert.Equal(
            marked.Replace("*", " --kubeconfig '/my lab/$1'", StringComparison.Ordinal),
            _commands.Complete(marked.Replace("*", "", StringComparison.Ordinal))
        );

    [Theory]
    [InlineData("run 'slipway reprovision w2*', or 'slipway node replace w2 --with ADDRESS*'")]
    [InlineData("then run 'slipway validator switch main --to w2*'")]
    [InlineData("switch it off; then run: slipway validator switch main --switched-off --to w2*; nothing was changed")]
    [InlineData("run: kubectl version && slipway up*; see 'slipway status*'")]
    [InlineData("run 'slipway validator run w1* -- ls /'")]
    [InlineData("to register it: slipway schematic --node w1* | curl")]
    [InlineData("'slipway init --nodes 10.0.0.1' prints them; see 'slipway up --help'")]
    public void Each_command_for_the_cluster_names_the_spec_and_the_state_folder(string marked) =>
        Assert.Equal(
            marked.Replace("*", " -f testnet.yaml --state-dir 'my state'", StringComparison.Ordinal),
            new CommandPrinter { SpecFile = "testnet.yaml", StateFolder = "my state" }.Complete(
                marked.Replace("*", "", StringComparison.Ordinal)
            )
        );

    [Fact]
    public void A_command_keeps_its_own_spec() =>
        Assert.Equal(
            "run 'slipway up -f other.yaml'",
            new CommandPrinter { SpecFile = "testnet.yaml" }.Complete("run 'slipway up -f other.yaml'")
        );

    [Theory]
    [InlineData("the lab in the cellar.yaml")]
    [InlineData("~/Ann's lab; no. 2 (old)/cluster.yaml")]
    public void A_command_with_a_quoted_path_stays_on_one_line(string path)
    {
        var printer = new CommandPrinter { SpecFile = path, StateFolder = path };
        var command = printer.CompleteLine("slipway up");

        var text = printer.Complete("run 'slipway up' or: slipway up (it asks)");

        Assert.Equal(
            ["run", $"'{command}'", "or:", command, "(it", "asks)"],
            TextWrapping.Wrap(CommandPrinter.KeepWhole(text), 0, width: 1)
        );
        Assert.Equal(text, printer.Complete(text));
    }

    [Theory]
    [InlineData(false, "testnet.yaml", "slipway up -f /etc/slipway/testnet.yaml --state-dir /state")]
    [InlineData(true, "testnet.yaml", "slipway up -f testnet.yaml")]
    [InlineData(true, "cluster.yaml", "slipway up")]
    public void The_daemon_logs_commands_with_paths_that_the_operator_has(bool isInPod, string spec, string expected)
    {
        var printer = new CommandPrinter { SpecFile = $"/etc/slipway/{spec}", StateFolder = "/state" }.ForDaemon(isInPod);
        var fields = new Dictionary<string, object?> { ["News"] = "run 'slipway up'" };
        var entry = new LogEntry<object>(LogLevel.Warning, "serve", 0, fields, null, (_, _) => "run: slipway up");
        using var line = new StringWriter();

        new CommandLogFormatter(new JsonLogFormatter(forJournal: false), printer).Write(entry, null, line);

        var logged = JsonNode.Parse(line.ToString())!;
        Assert.Equal($"run: {expected}", $"{logged["Message"]}");
        Assert.Equal($"run '{expected}'", $"{logged["State"]!["News"]}");
    }

    [Fact]
    public void In_a_result_advice_changes_and_data_stays()
    {
        var result = JsonNode.Parse("""{"checks": [{"fix": "kubectl get"}], "warnings": ["kubectl get"], "args": ["kubectl get"]}""")!;

        _commands.CompleteAdvice(result);

        Assert.All([result["checks"]![0]!["fix"], result["warnings"]![0]], text => Assert.Matches("--kubeconfig", $"{text}"));
        Assert.Equal("kubectl get", $"{result["args"]![0]}");
    }
}
