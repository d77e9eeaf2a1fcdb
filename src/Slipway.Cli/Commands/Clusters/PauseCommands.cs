using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Daemon;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>Pauses the daemon. Like the emergency commands, it takes no lock and works even if the spec has errors.</summary>
internal sealed class PauseCommand : SlipwayCommand
{
    private const int LongestReason = 200;

    private readonly Option<string?> _reason = new("--reason")
    {
        Description = "reason for the pause, which 'slipway status' shows to other operators",
    };

    public PauseCommand()
        : base(
            "pause",
            "Pause the daemon's repairs and failovers. The daemon keeps monitoring the cluster. 'slipway resume' ends the pause"
        )
    {
        _reason.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<string?>() is { } text && (text.Length > LongestReason || text.Any(char.IsControl)))
            {
                result.AddError($"--reason: expected one line of at most {LongestReason} characters");
            }
        });
        AddOptions(_reason);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway pause -f cluster.yaml --reason 'trying sysctls on worker1'", "pause before you make a manual change")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = ClusterSession.OpenInEmergency(context, await SpecInput.ReadAsync(context, cancellationToken), [], out _);
        var kubernetes = session.Clusters.Connect(session.Desired.Kubernetes);
        var reason = context.Get(_reason) is { Length: > 0 } given ? given : null;
        var pause = new DaemonHold(reason ?? "no reason given", DaemonRecords.User, session.Time.GetUtcNow());
        // Without --reason, keep an existing pause, so that another operator's reason is not overwritten.
        var record = await new DaemonRecords(kubernetes).UpdateAsync(
            found => found with { Pause = reason is null ? found.Pause ?? pause : pause },
            cancellationToken
        );
        var status = DaemonStatus.From(record);
        context.Output.Write("DaemonStatus", status, console => StatusView.WriteDaemon(console, status));
        if ((await kubernetes.LeaseAsync(cancellationToken)).Holder is { } holder)
        {
            context.Output.Warn(
                $"a run of {holder} is active; if it is the daemon's run, it stops within seconds, or once the node that it drained is back"
            );
        }

        return ExitCodes.Ok;
    }
}

internal sealed class ResumeCommand : SlipwayCommand
{
    private readonly Option<bool> _all = new("--all")
    {
        Description =
            "also resume the repairs that the daemon holds back to protect an operator's changes. These repairs may undo those changes. "
            + "The daemon holds back repairs after commands such as 'slipway rollback' and 'slipway policy audit', after an unfinished "
            + "run, and after a run with a different spec",
    };

    public ResumeCommand()
        : base(
            "resume",
            "Resume the daemon's repairs and failovers. The daemon also retries the repairs that it stopped after repeated failures"
        ) => AddOptions(_all);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway resume -f cluster.yaml", "end a pause, or retry a stopped repair after you have fixed its cause"),
        new("slipway resume -f cluster.yaml --all", "resume after a rollback, once the daemon has the corrected spec"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        var records = new DaemonRecords(session.Clusters.Connect(session.Desired.Kubernetes));
        var before = new DaemonRecord();
        var after = new DaemonRecord();
        if (await records.FindAsync(cancellationToken) is not null)
        {
            after = await records.UpdateAsync(found => (before = found).Resume(endsHolds: context.Get(_all)), cancellationToken);
        }

        var status = DaemonStatus.AfterResume(before, after);
        context.Output.Write("DaemonStatus", status, console =>
        {
            foreach (var (index, line) in status.Cleared!.DefaultIfEmpty("nothing").Index())
            {
                console.DataLine($"  {(index == 0 ? "cleared" : ""), -11} {line}");
            }

            StatusView.WriteDaemon(console, status);
        });
        if (status.Holds.Count > 0)
        {
            context.Output.Hint(
                "the daemon still changes nothing: give it the spec that you want, and run 'slipway up' with that spec; "
                    + "'slipway resume --all' would instead let it undo that work with its own spec"
            );
        }

        return ExitCodes.Ok;
    }
}
