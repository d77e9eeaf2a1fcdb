using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Operating;

namespace Slipway.Cli.Commands.Recovery;

internal sealed class EtcdRestoreCommand : OperationCommand
{
    private readonly FileArgument _path = new(
        "file",
        "a snapshot, or a copy of etcd's database (default: the newest data that the control planes still have)",
        [".db", ".snapshot"]
    )
    {
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string[]> _dead = new("--dead")
    {
        Description = "restore without this node, whose machine is permanently lost; repeatable",
        HelpName = "name",
    };

    private readonly Option<bool> _resume = new("--resume")
    {
        Description = "finish an interrupted restore; wipes nothing if etcd has a quorum",
    };

    private readonly WindowFlag _windows = new();
    private readonly TrustedFingerprints _trusted = new();

    public EtcdRestoreCommand()
        : base("restore", "Restore etcd after it has permanently lost its quorum or its data. The plan shows what will be lost")
    {
        Arguments.Add(_path);
        AddOptions(_dead, _resume, _trusted.Option, _windows.Option);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway etcd restore etcd.db",
            "verify the snapshot, show the plan and ask for approval; safe to repeat after an interruption"
        ),
        new(
            "slipway etcd restore --dead cp2 --dead cp3",
            "after losing two of three control planes, restart etcd on cp1 with its own data"
        ),
        new(
            "slipway etcd restore etcd.db --trust-fingerprint cp1=8Hwfuh3T0qSr5kWBEcjzEYDsvrRoFSQTSCjSCoJgw2A=",
            "reinstall the only control plane after it was wiped, and restore the snapshot"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (context.Get(_resume) && context.Get(_path) is not null)
        {
            throw TextFiles.Bad(_resume.Name, "an interrupted restore continues with its own snapshot", "either a file or --resume");
        }

        var input = await SpecInput.ReadAsync(context, cancellationToken);
        await using var session = ClusterSession.Open(context, input with { Place = spec => _trusted.Into(spec, context) });
        session.Options = _windows.Into(session.Options, context);
        var snapshot = context.Get(_path) is { } path
            ? await SnapshotFile.CheckAsync(context.FullPath(path), mayBeCopy: true, cancellationToken)
            : null;
        var names = ChosenNodes.ToNames(session.Spec, context.Get(_dead) ?? [], _dead.Name);
        var request = new RestoreRequest(snapshot, names) { Resumes = context.Get(_resume) };
        EtcdRestore? prepared = null;
        var operation = RestoreOperation.Create(request, onPrepared: restore => prepared = restore);
        if (!await RunAsync(context, session, operation, cancellationToken) || prepared is not { WasFinished: false })
        {
            return ExitCodes.Ok;
        }

        context.Output.Hint(
            "restart your own pods that watch Kubernetes: they may not notice that its data was restored to an earlier state"
        );
        var dead = session.Spec.Nodes.Where(node => prepared.Dead.Contains(node.Name)).ToList();
        if (dead.Count > 0)
        {
            context.Output.Hint(
                $"next, replace a lost machine ('slipway node replace {dead[0].Name}'), or remove the lost nodes: 'slipway node remove "
                    + $"{string.Join(' ', dead.Select(node => node.Name))} --dead'"
            );
        }

        return ExitCodes.Ok;
    }
}
