using Slipway.Cli.Output.Views;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;

namespace Slipway.Cli.Commands.Clusters;

internal sealed class StatusCommand()
    : ReadOnlyCommand(
        "status",
        "Show the state of the cluster. Changes nothing. Exits with code 5 if something could not be checked, and otherwise with code 0, "
            + "even if it finds problems",
        "exit with code 2 if the cluster differs from the spec"
    )
{
    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway status -f cluster.yaml",
            "show nodes, validators, etcd, the Kubernetes API, Cilium, network policies and the XDP filter"
        ),
        new("slipway status -f cluster.yaml -o json", "print JSON for a script"),
    ];

    protected override async Task<ClusterStatus> GatherAsync(RunContext run, CancellationToken cancellationToken)
    {
        var seen = await base.GatherAsync(run, cancellationToken);
        return await seen.CompleteAsync(run, cancellationToken);
    }

    protected override Task<int> ReportAsync(
        CommandContext context,
        RunContext run,
        ClusterStatus seen,
        CancellationToken cancellationToken
    )
    {
        context.Output.Write("ClusterStatus", seen, console => StatusView.Write(console, seen));
        return Task.FromResult(GetExitCode(context, seen));
    }

    private int GetExitCode(CommandContext context, ClusterStatus seen)
    {
        if (seen.Pending.Unknown.Count > 0)
        {
            return ExitCodes.Unreachable;
        }

        return WantsDetailedExitCode(context) && !seen.Converged ? ExitCodes.ChangesPending : ExitCodes.Ok;
    }
}
