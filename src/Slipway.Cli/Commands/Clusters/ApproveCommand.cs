using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Identity;

namespace Slipway.Cli.Commands.Clusters;

internal sealed class ApproveCommand : SlipwayCommand
{
    private readonly Argument<string?> _node = new("node")
    {
        Description = "the wiped node to reinstall (default: list the plans that are waiting for approval)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _fingerprint = new("--fingerprint")
    {
        Description =
            "the fingerprint from the last 'server certificate issued' line on the machine's console; without it, the plan is only shown",
        HelpName = "fingerprint",
    };

    private readonly Option<string?> _plan = new("--plan")
    {
        Description = "approve only the plan with this ID, which 'slipway approve' prints (default: the plan that is currently waiting)",
        HelpName = "id",
    };

    private readonly Option<TimeSpan?> _wait = DurationOption.Named(
        "--wait",
        "how long to wait for the daemon to start the installation (default 2m); 0s only records the approval",
        TimeSpan.Zero,
        ReinstallApproval.Life
    );

    public ApproveCommand()
        : base("approve", "Approve the daemon's plan to reinstall a wiped node. Requires the fingerprint from the machine's console")
    {
        Arguments.Add(_node);
        AddOptions(_fingerprint, _plan, _wait);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway approve", "show the plans that are waiting for approval, including the disks that they keep or overwrite"),
        new(
            "slipway approve worker2 --fingerprint 8Hwfuh3T0qSr5kWBEcjzEYDsvrRoFSQTSCjSCoJgw2A= --plan 3f9a1c07be52",
            "approve this plan for this machine; the approval can be used once, within an hour"
        ),
    ];

    internal override bool ShowsPlan => true;

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var name = context.Get(_node);
        var fingerprint = context.Get(_fingerprint);
        var plan = context.Get(_plan);
        if (fingerprint is not null)
        {
            TrustedFingerprints.ThrowIfMalformed("--fingerprint", fingerprint);
        }

        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        var approvals = ReinstallApprovals.For(session.ReadOnlyContext());
        if (name is null && fingerprint is null && plan is null)
        {
            Print(context, await approvals.ListAsync(cancellationToken), isApproved: false);
            return ExitCodes.Ok;
        }

        var node = ChosenNodes.SelectOne(session.Spec, name is null ? [] : [name], "node");
        var request = await approvals.FindAsync(node, cancellationToken);
        if (plan is not null && !plan.Equals(request.PlanId, StringComparison.OrdinalIgnoreCase))
        {
            Print(context, [request], isApproved: false);
            throw new SlipwayException(FailureReason.Unsafe, $"nothing was approved: a different plan is waiting for {node.Name}")
            {
                Node = node.Name,
                Expected = $"plan {plan}",
                Found = $"plan {request.PlanId}",
                Hint = "check for a typo. Otherwise the spec, the disks or the machine's key have changed: read and approve the new plan",
            };
        }

        if (fingerprint is null)
        {
            Print(context, [request], isApproved: false);
            throw new SlipwayException(FailureReason.BadInput, $"nothing was approved: {node.Name} needs --fingerprint")
            {
                Hint = $"run '{request.Command}'. {BlankMachineCheck.KeyRenewal}",
            };
        }

        var approval = await approvals.GiveAsync(request, fingerprint, cancellationToken);
        Print(context, [request], isApproved: true);
        if ((context.Get(_wait) ?? TimeSpan.FromMinutes(2)) is { Ticks: > 0 } wait)
        {
            context.Output.Note($"waiting for the daemon to start (timeout {Durations.Format(wait)})");
            await approvals.AwaitUseAsync(approval, wait, cancellationToken);
            context.Output.Message($"the daemon is installing {node.Name}; its log and 'slipway status' show the progress");
        }

        return ExitCodes.Ok;
    }

    private static void Print(CommandContext context, IReadOnlyList<ReinstallRequest> requests, bool isApproved)
    {
        var rows = requests.Select(request => new ReinstallRow(
            request.Node,
            request.Address,
            request.Machine,
            request.Plan,
            isApproved,
            request.PlanId
        ));
        context.Output.Write("Reinstalls", new ReinstallList([.. rows]), console => ReinstallsView.Write(console, requests, isApproved));
    }
}

internal sealed record ReinstallList(IReadOnlyList<ReinstallRow> Reinstalls);

internal sealed record ReinstallRow(string Node, string Address, string Machine, IReadOnlyList<string> Plan, bool Approved, string PlanId);
