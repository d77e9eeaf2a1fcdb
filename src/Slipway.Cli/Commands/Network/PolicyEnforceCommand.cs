using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Core.Operating;

namespace Slipway.Cli.Commands.Network;

internal sealed class PolicyEnforceCommand : OperationCommand
{
    private readonly WindowFlag _windows = new();

    public PolicyEnforceCommand()
        : base(
            "enforce",
            "Enforce the network policies. Tests them on each node, sets policies.audit: false in the spec, and applies that change with "
                + "any pending edits of the policies"
        ) => AddOptions(_windows.Option);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway policy enforce", "enforce the network policies; first run 'slipway flows --since 24h' to see what would be dropped"),
        new("slipway policy enforce --dry-run", "show the plan"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        var source = ClusterSession.Source(context, input);
        var edit = EnforceOperation.CreateEdit(source);
        await using var session = ClusterSession.Open(context, input with { Text = edit?.After ?? input.Text });

        session.Options = _windows.Into(session.Options, context);
        var hasRun = await RunAsync(context, session, EnforceOperation.Create(source), cancellationToken);
        if (hasRun)
        {
            context.Output.Message("The network policies are enforced. If they block traffic that you need, run 'slipway policy audit'.");
        }

        return ExitCodes.Ok;
    }
}
