using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Daemon;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>Like the emergency switches it takes no lock, and works with a spec that has errors.</summary>
internal sealed class PauseCommand : SlipwayCommand
{
    private const int LongestReason = 200;

    private readonly Option<string?> _reason = new("--reason") { Description = "why, for colleagues; 'slipway status' shows it" };

    public PauseCommand()
        : base("pause", "Stop the repairs and failovers of 'slipway serve' until 'slipway resume'; it goes on watching")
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
    [new("slipway pause -f cluster.yaml --reason 'trying sysctls on worker1'", "before you change something by hand")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = ClusterSession.OpenInEmergency(context, await SpecInput.ReadAsync(context, cancellationToken), [], out _);
        var kubernetes = session.Clusters.Connect(session.Desired.Kubernetes);
        var reason = context.Get(_reason) is { Length: > 0 } given ? given : null;
        var pause = new DaemonHold(reason ?? "no reason given", DaemonRecords.User, session.Time.GetUtcNow());
        // A second pause does not hide a colleague's reason.
        var record = await new DaemonRecords(kubernetes).UpdateAsync(
            found => found with { Pause = reason is null ? found.Pause ?? pause : pause },
            cancellationToken
        );
        var status = DaemonStatus.From(record);
        context.Output.Write("DaemonStatus", status, console => StatusView.WriteDaemon(console, status));
        if ((await kubernetes.LeaseAsync(cancellationToken)).Holder is { } holder)
        {
            context.Output.Warn(
                $"a run of {holder} is active; if it is the daemon's, it stops in seconds, or when the node that it has drained is back"
            );
        }

        return ExitCodes.Ok;
    }
}

internal sealed class ResumeCommand : SlipwayCommand
{
    private readonly Option<bool> _all = new("--all")
    {
        Description = "also end the holds after a rollback, a switch, an unfinished run or another spec; the daemon may then undo those",
    };

    public ResumeCommand()
        : base("resume", "End a pause of 'slipway serve', and let it try stopped repairs again") => AddOptions(_all);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway resume -f cluster.yaml", "after 'slipway pause', or when the cause of a stopped repair is gone"),
        new("slipway resume -f cluster.yaml --all", "after a rollback, once the daemon has the corrected spec"),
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
