using Slipway.Cli.Output.Views;
using Slipway.Core.Daemon;

namespace Slipway.Integration.Tests.Cli.Output.Views;

public sealed class ReinstallsViewTests
{
    private const string Warning = "warning: the validator of w1 is kept, and starts as soon as the node is back";

    private static readonly ReinstallRequest s_request = new()
    {
        Node = "w1",
        Address = "10.0.0.21",
        Machine = "UUID 1",
        Reason = "its validator would start again",
        Plan = ["w1: install Talos", Warning],
        FingerprintHash = "",
        Digest = "3f9a1c07be52",
        Since = default,
    };

    [Fact]
    public void A_warning_is_folded_on_a_terminal()
    {
        var text = Screens.OnTerminal(console => ReinstallsView.Write(console, [s_request], isApproved: false), columns: 50);

        Assert.Contains(
            "\n  warning: the validator of w1 is kept, and starts\n           as soon as the node is back\n",
            text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_warning_stays_on_one_line_in_a_pipe()
    {
        var text = Screens.InPipe(console => ReinstallsView.Write(console, [s_request], isApproved: false));

        Assert.Contains($"\n  w1: install Talos\n  {Warning}\n", text, StringComparison.Ordinal);
    }
}
