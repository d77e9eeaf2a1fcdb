using System.CommandLine;
using Slipway.Cli.Commands.Nodes;
using Slipway.Cli.Composition;
using Slipway.Core.Operating;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Core.Validators.Effects;

namespace Slipway.Cli.Commands.Validators;

internal sealed class ValidatorLogsCommand : FollowCommand
{
    private readonly NodeChoice _nodes;

    private readonly Option<bool> _previous = new("--previous") { Description = "show the log from before the client's last crash" };

    public ValidatorLogsCommand()
        : base("logs", "Show validator logs. For a stopped validator, shows the output of 'slipway validator run'", "lines")
    {
        _nodes = NodeChoice.Reading(this).OrValidators();
        AddOptions(Tail, Follow, _previous);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway validator logs main --follow", "stream the logs of all of the validator's nodes, and reconnect after a restart"),
        new("slipway validator logs worker1 --previous", "find out why the validator crashed"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenForRescueAsync(context, [], cancellationToken);
        var run = session.ReadOnlyContext();
        var targets = await WorkOperations.FindTargetsAsync(run, _nodes.Select(context, session), cancellationToken);
        var query = new LogQuery(context.Get(Tail), context.Get(Follow) && !context.Get(_previous), context.Get(_previous));
        var logs = targets.ToDictionary(target => target.Name, target => (target.Set, Reader: new PodLog(run.Kubernetes, query)));
        var lines = new NodeLogPrinter<string>(context, "LogLine", line => line) { FollowsPods = true };
        List<NodeSpec> nodes = [.. targets.Select(target => target.Node)];
        if (!query.Follows)
        {
            return await lines.PrintAsync(nodes, ReadAsync, cancellationToken);
        }

        await lines.FollowAsync(nodes, (node, _, token) => ReadAsync(node, token), cancellationToken);
        return ExitCodes.Ok;

        IAsyncEnumerable<string> ReadAsync(NodeSpec node, CancellationToken token) =>
            logs[node.Name].Reader.ReadValidatorAsync(logs[node.Name].Set, token);
    }
}
