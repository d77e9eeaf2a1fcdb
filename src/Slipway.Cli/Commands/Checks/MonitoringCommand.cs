using System.CommandLine;
using Slipway.Cli.Completion;
using Slipway.Cli.Input;
using Slipway.Cli.Monitoring;
using Slipway.Core.Failures;

namespace Slipway.Cli.Commands.Checks;

internal sealed class MonitoringCommand : SlipwayCommand
{
    private readonly Argument<string> _folder = new("directory")
    {
        Description = "output directory",
        DefaultValueFactory = _ => "monitoring",
        CompletionSources = { FileCompletions.Folders },
    };

    private readonly Option<bool> _force = new("--force") { Description = "replace existing files that have different content" };

    private readonly Option<string?> _namespace = new("--manifests")
    {
        Description = "instead of writing files, print a PrometheusRule and a ConfigMap with the dashboards, both in this namespace",
        HelpName = "namespace",
    };

    public MonitoringCommand()
        : base("monitoring", "Write Prometheus alerts and scrape jobs, and Grafana dashboards")
    {
        Arguments.Add(_folder);
        AddOptions(_force, _namespace);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway monitoring", "write rules.yaml, scrape.yaml and the dashboards to ./monitoring"),
        new(
            "slipway monitoring --manifests monitoring | kubectl --kubeconfig .slipway/solana/kubeconfig apply -f -",
            "install the alerts and dashboards for kube-prometheus-stack in the namespace 'monitoring'"
        ),
    ];

    public override Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (context.Get(_namespace) is { } ns)
        {
            context.Output.Text(MonitoringFiles.Manifests(CheckedText.Namespace(_namespace.Name, ns)));
            return Task.FromResult(ExitCodes.Ok);
        }

        try
        {
            var written = MonitoringFiles.Write(context.FullPath(context.Get(_folder)!), context.Get(_force));
            context.Output.Write("MonitoringFiles", new Written(written), written);
            return Task.FromResult(ExitCodes.Ok);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"cannot write the files: {error.Message}", error);
        }
    }

    internal sealed record Written(IReadOnlyList<string> Files);
}
