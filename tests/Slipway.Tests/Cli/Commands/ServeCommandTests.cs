using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Console;
using Slipway.Cli;
using Slipway.Cli.Commands.Clusters;

namespace Slipway.Tests.Cli.Commands;

public sealed class ServeCommandTests
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    public async Task An_address_that_is_taken_is_one_sentence_and_bad_input(string host)
    {
        using var folder = new CommandFolder();
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();

        var run = await folder.Run("serve", "--listen", $"{host}:{((IPEndPoint)other.LocalEndpoint).Port}");

        Assert.Equal((ExitCodes.BadInput, ""), (run.ExitCode, run.Out));
        Assert.Contains($"could not listen on {other.LocalEndpoint}: Address already in use", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("defect", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Secrets_that_can_be_read_only_once_are_refused()
    {
        using var folder = new CommandFolder(CommandFolder.Spec + "\nsecrets: /dev/fd/999\n");

        var run = await folder.Run("serve");

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Contains("secrets: error: cannot be /dev/fd/999", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("999")]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    public async Task An_address_needs_a_port(string listen)
    {
        var run = await CliRun.StartAsync("serve", "--listen", listen);

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Contains($"'{listen}' is not an address with a port", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void The_log_keeps_apostrophes_and_escapes_control_characters()
    {
        var json = new JsonConsoleFormatterOptions();

        ServeCommand.ConfigureLog(json);

        Assert.Equal(@"'slipway up'\n\u001B", json.JsonWriterOptions.Encoder?.Encode("'slipway up'\n\e"));
    }

    [Fact]
    public void The_unit_lies_beside_the_program_and_limits_files_and_memory()
    {
        var unit = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "slipway.service"));

        Assert.Contains("\nProtectSystem=strict", unit, StringComparison.Ordinal);
        Assert.Contains("\nMemoryMax=", unit, StringComparison.Ordinal);
        Assert.DoesNotContain("ReadWritePaths", unit, StringComparison.Ordinal);
    }
}
