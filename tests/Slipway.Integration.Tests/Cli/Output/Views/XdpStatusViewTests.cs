using Slipway.Cli.Filter;
using Slipway.Cli.Output.Views;
using Slipway.Testing.Clusters;
using Slipway.Xdp;
using Slipway.Xdp.Status;
using Spectre.Console;

namespace Slipway.Integration.Tests.Cli.Output.Views;

public sealed class XdpStatusViewTests
{
    [Theory]
    [InlineData(FilterMode.Guard, "their pool is at 40 % of its rate limit")]
    [InlineData(FilterMode.Observe, "their pool would be at 40 % of its rate limit")]
    public void A_flood_is_reported_once_with_its_pool(FilterMode mode, string expected)
    {
        var flood = new FloodStatus
        {
            Role = PortRole.Tvu,
            Group = PeerGroup.Staked,
            PoolPercent = 40,
        };

        var text = Print(Samples.Full with { Mode = mode, Floods = [flood], PoolPercent = 40 });

        Assert.Contains($"flood from staked senders to tvu ports; {expected}", text, StringComparison.Ordinal);
        Assert.DoesNotContain("the pools of staked and known senders", text, StringComparison.Ordinal);
    }

    [Fact]
    public void An_older_agent_reports_one_percentage_for_all_pools()
    {
        var text = Print(Samples.Full with { Floods = [], PoolPercent = 40 });

        Assert.Contains("the pools of staked and known senders are at 40 % of their rate limits", text, StringComparison.Ordinal);
    }

    private static string Print(AgentStatus status)
    {
        using var text = new StringWriter();
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Ansi = AnsiSupport.No, Out = new AnsiConsoleOutput(text) });
        XdpStatusView.Write(
            console,
            [
                new NodeFilterReport
                {
                    Node = "w1",
                    Address = "192.0.2.1",
                    Status = status,
                },
            ]
        );
        return string.Join(' ', text.ToString().Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
    }
}
