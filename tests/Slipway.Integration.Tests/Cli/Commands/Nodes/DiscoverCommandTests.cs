using System.Net.Sockets;
using Slipway.Cli;
using Slipway.Integration.Tests.Talos.Connections;
using Slipway.Rehearsal.Serving;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Nodes;

public sealed class DiscoverCommandTests : IDisposable
{
    private readonly LoopbackBlock _block = LoopbackBlock.Claim(1, null);

    private string Address => $"{_block.Node(0)}";

    [Fact]
    public async Task A_machine_that_cannot_be_read_is_shown_with_the_cause_and_not_called_configured()
    {
        var run = await BesideSshServerAsync(() => CliRun.At(TimeProvider.System, Path.GetTempPath(), "discover", Address));

        Assert.Matches($@"Not recognized: {Address}\b.*TLS failed: .*corrupted frame", run.Out.ReplaceLineEndings(" "));
        Assert.DoesNotContain("Configured", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_a_longer_request_timeout_a_machine_that_is_slow_to_connect_is_not_overlooked()
    {
        await using var proxy = new LoopbackProxy { Route = _ => Address, Delay = TimeSpan.FromSeconds(2.5) };
        var variables = new Dictionary<string, string> { ["HTTPS_PROXY"] = proxy.Url() };

        var run = await BesideSshServerAsync(() =>
            CliRun.StartAsync(TimeProvider.System, variables, Path.GetTempPath(), "", "discover", "192.0.2.1", "--request-timeout", "2m")
        );

        Assert.Contains("Not recognized: 192.0.2.1", run.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("1h", false)]
    public async Task When_nothing_answers_it_says_how_to_wait_longer_unless_a_timeout_is_set(string timeout, bool hints)
    {
        var variables = new Dictionary<string, string> { [RequestTimeoutSetting.Variable] = timeout };

        var run = await CliRun.StartAsync(TimeProvider.System, variables, Path.GetTempPath(), "", "discover", Address);

        Assert.Contains("1 address searched", run.Error, StringComparison.Ordinal);
        Assert.Equal(hints, run.Error.Contains("--request-timeout", StringComparison.Ordinal));
    }

    public void Dispose() => _block.Dispose();

    private async Task<CliRun> BesideSshServerAsync(Func<Task<CliRun>> command)
    {
        using var listener = new TcpListener(_block.Node(0), LoopbackBlock.TalosPort);
        listener.Start();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var serving = Record.ExceptionAsync(() => AnswerAsSshAsync(listener, stop.Token));
        var run = await command();
        await stop.CancelAsync();
        Assert.IsType<OperationCanceledException>(await serving, exactMatch: false);
        return run;
    }

    private static async Task AnswerAsSshAsync(TcpListener listener, CancellationToken cancellationToken)
    {
        while (true)
        {
            using var client = await listener.AcceptSocketAsync(cancellationToken);
            // The search for open ports sends nothing.
            if (await client.ReceiveAsync(new byte[16_384], cancellationToken) > 0)
            {
                await client.SendAsync("SSH-2.0-OpenSSH_9.2\r\n"u8.ToArray(), cancellationToken);
            }
        }
    }
}
