using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Core.Operating;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class RebootCommand : OperationCommand
{
    private readonly NodeChoice _nodes;

    private readonly DrainFlags _drain = new();

    private readonly WindowFlag _windows = new();

    private readonly RebootModeFlag _mode = new();

    private readonly CheckOptions _check = new();

    public RebootCommand()
        : base(
            "reboot",
            "Drain and reboot nodes, and wait until they are ready. Control planes and validator nodes reboot one "
                + "at a time, and etcd keeps its quorum"
        )
    {
        _nodes = NodeChoice.Disturbing(this);
        // These aliases match 'talosctl reboot'.
        _mode.Option.Aliases.Add("--mode");
        _mode.Option.Aliases.Add("-m");
        AddOptions([.. _drain.All, _windows.Option, _mode.Option, .. _check.Program.All]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway reboot worker1 worker2", "reboot two workers, one at a time if both run validators"),
        new("slipway reboot --all --yes", "reboot all nodes, in an order that keeps the cluster available"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        await using var session = ClusterSession.Open(context, _mode.Into(input, context));
        session.Options = _windows.Into(session.Options with { Drain = _drain.Read(context), Check = _check.Read(context) }, context);
        await RunAsync(context, session, RebootOperation.Create(_nodes.Select(context, session)), cancellationToken);
        return ExitCodes.Ok;
    }
}
