using Slipway.Cli.Output.Views;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Integration.Tests.Cli.Output.Views;

public sealed class ReportViewTests
{
    private static readonly string s_existingFile = typeof(ReportViewTests).Assembly.Location;

    [Fact]
    public void A_report_names_no_client_config_that_the_state_directory_lacks()
    {
        var text = Print(s_existingFile + ".missing");

        Assert.DoesNotContain(".missing", text, StringComparison.Ordinal);
        Assert.Contains("next         slipway status", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_report_suggests_kubectl_if_there_is_a_kubeconfig() =>
        Assert.Contains("next         kubectl --kubeconfig ", Print(s_existingFile), StringComparison.Ordinal);

    private static string Print(string clientConfig)
    {
        var report = new RunReport
        {
            Cluster = "solana",
            Started = default,
            Elapsed = TimeSpan.FromSeconds(3),
            Phases = [],
            Done = [PlannedAction.Execute("w1", "install Talos")],
            Nodes = [],
            Kubeconfig = clientConfig,
            Talosconfig = clientConfig,
            JournalFolder = "journal",
            Warnings = [],
        };
        return Screens.InPipe(console => ReportView.Write(console, report));
    }
}
