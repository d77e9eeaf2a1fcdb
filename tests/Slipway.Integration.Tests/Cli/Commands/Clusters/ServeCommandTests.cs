using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Slipway.Cli;
using Slipway.Cli.Serving;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Clusters;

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

    [Theory]
    [InlineData("{username: u, password:PASSWORD}")]
    [InlineData("{username: u, password: first,PASSWORD}")]
    public async Task An_error_in_the_spec_is_logged_with_its_place_and_without_its_text(string login)
    {
        var password = $"Z{Guid.NewGuid():N}";
        var auth = login.Replace("PASSWORD", password, StringComparison.Ordinal);
        using var folder = new CommandFolder(
            CommandFolder.Spec + "\npatches: {all: [{machine: {registries: {config: {r.example: {auth: " + auth + "}}}}}]}\n"
        );

        var run = await folder.Run("serve");

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Matches(@"cluster\.yaml:\d+:\d+: error", run.Error);
        Assert.DoesNotContain(password, run.Out + run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--fence-command", "plain", "can execute")]
    [InlineData("--fence-command", ".", "can execute")]
    [InlineData("--fence-command", "/bin/true -P TOKEN", "without arguments")]
    [InlineData("--fence-command", "executable", "#!/bin/sh")]
    [InlineData("--webhook-file", "plain", "does not contain a webhook URL")]
    [InlineData("--webhook-file", "https://hooks.example/TOKEN", "is not a file name")]
    public async Task A_fence_or_webhook_that_cannot_work_is_refused_at_the_start_and_not_quoted(string option, string value, string says)
    {
        using var folder = new CommandFolder();
        var token = $"{Guid.NewGuid():N}";
        await File.WriteAllTextAsync(folder.At("plain"), $"hooks.example/{token}", TestContext.Current.CancellationToken);
        File.Copy(folder.At("plain"), folder.At("executable"));
        File.SetUnixFileMode(folder.At("executable"), UnixFileMode.UserRead | UnixFileMode.UserExecute);

        var run = await folder.Run("serve", option, value.Replace("TOKEN", token, StringComparison.Ordinal));

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Contains(says, run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(token, run.Out + run.Error, StringComparison.Ordinal);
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

    [Theory]
    [InlineData(false, LogLevel.Error, "{")]
    [InlineData(true, LogLevel.Error, "<3>{")]
    [InlineData(true, LogLevel.Warning, "<4>{")]
    [InlineData(true, LogLevel.Information, "<6>{")]
    public void A_log_line_keeps_apostrophes_escapes_control_characters_and_gives_the_journal_its_priority(
        bool forJournal,
        LogLevel level,
        string start
    )
    {
        using var line = new StringWriter();

        new JsonLogFormatter(forJournal).Write(
            new LogEntry<string>(level, "serve", 0, "'slipway up'\n\e", null, (text, _) => text),
            null,
            line
        );

        Assert.StartsWith(start, line.ToString(), StringComparison.Ordinal);
        Assert.Contains(@"'slipway up'\n\u001B", line.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_unit_lies_beside_the_program_and_limits_files_and_memory()
    {
        var unit = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "slipway.service"));

        Assert.Contains("\nProtectSystem=strict", unit, StringComparison.Ordinal);
        Assert.Contains("\nMemoryMax=", unit, StringComparison.Ordinal);
        Assert.Contains("\nReadWritePaths=/etc/slipway\n", unit, StringComparison.Ordinal);
        // With it, systemd 252 ended the service after 90 seconds, because it never reported that it was ready.
        Assert.DoesNotContain("\nProtectProc=", unit, StringComparison.Ordinal);
    }
}
