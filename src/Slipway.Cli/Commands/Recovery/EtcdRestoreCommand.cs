using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Operating;

namespace Slipway.Cli.Commands.Recovery;

internal sealed class EtcdRestoreCommand : OperationCommand
{
    private readonly FileArgument _path = new(
        "file",
        "a file of 'slipway etcd snapshot' or 'talosctl etcd snapshot'",
        [".db", ".snapshot"]
    );

    private readonly Option<string[]> _dead = new("--dead")
    {
        Description = "do without this node, whose machine is gone for good; may be given several times",
        HelpName = "name",
    };

    private readonly WindowFlag _windows = new();

    public EtcdRestoreCommand()
        : base("restore", "Start etcd again from a snapshot, when it lost its quorum or its data for good; says first what is lost")
    {
        Arguments.Add(_path);
        AddOptions(_dead, _windows.Option);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway etcd restore etcd.db", "tests the file's checksum, shows the plan and asks; safe to repeat after an interruption"),
        new("slipway etcd restore etcd.db --dead cp2 --dead cp3", "two of three control planes are lost, and cp1 starts alone"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        session.Options = _windows.Into(session.Options, context);
        var snapshot = await SnapshotFile.CheckAsync(context.FullPath(context.Get(_path)!), cancellationToken);
        var names = ChosenNodes.ToNames(session.Spec, context.Get(_dead) ?? [], _dead.Name);
        var dead = session.Spec.Nodes.Where(node => names.Contains(node.Name)).ToList();
        if (!await RunAsync(context, session, RestoreOperation.Create(snapshot, names), cancellationToken))
        {
            return ExitCodes.Ok;
        }

        context.Output.Hint("restart your own pods that watch Kubernetes: they may not notice that its data went back");
        if (dead.Count > 0)
        {
            context.Output.Hint(
                $"next, let another machine take the place of a dead one ('slipway node replace {dead[0].Name}'), or do without: "
                    + $"'slipway node remove {string.Join(' ', dead.Select(node => node.Name))} --dead'"
            );
        }

        return ExitCodes.Ok;
    }
}
