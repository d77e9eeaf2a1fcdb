using Slipway.Cli.Composition;
using Slipway.Core.Operating;
using Slipway.Core.Spec;
using Spectre.Console;

namespace Slipway.Cli.Commands.Network;

/// <summary>The emergency switch to audit mode, for network policies that drop too much. It needs no lock and no writable disk.</summary>
internal sealed class PolicyAuditCommand()
    : SlipwayCommand(
        "audit",
        "Switch to audit mode immediately, and set policies.audit: true in the spec. Cilium then only reports what it would drop, and "
            + "Talos' firewall closes only the internal ports"
    )
{
    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway policy audit", "use when network policies block a validator; 'slipway policy enforce' undoes it")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        var text = SpecText.WithPolicyFlag(input.File, input.Text, "audit", true) ?? input.Text;
        var edit = text == input.Text ? null : ClusterSession.Source(context, input).Edit(text, "set policies.audit: true");
        await using var session = ClusterSession.OpenInEmergency(context, input with { Text = text }, [], out _);
        var change = new AuditSwitch(session.Operations(context), edit);
        var stopped = await change.RunAsync(cancellationToken);
        context.Output.Write("PolicyAudit", stopped, console =>
        {
            console.WriteLine($"Cilium is in audit mode on: {(stopped.Nodes.Count > 0 ? string.Join(", ", stopped.Nodes) : "no node")}");
            foreach (var problem in stopped.Problems)
            {
                console.WriteLine($"failed: {problem}");
            }
        });
        if (change.HasAuditSpec)
        {
            ExplainFirewall(context, session.Spec.Policies.HostFirewall);
        }

        if (edit is null && text != input.Text)
        {
            context.Output.Warn("the spec is not a file; set policies.audit: true there, or 'slipway up' enforces the policies again");
        }

        context.Output.Hint("to enforce the policies again, run 'slipway policy enforce'");
        return stopped.Problems.Count == 0 ? ExitCodes.Ok : ExitCodes.Failure;
    }

    private static void ExplainFirewall(CommandContext context, bool? hostFirewall)
    {
        const string Step = "To admit a client there, add it to policies.open and run 'slipway up'";
        switch (hostFirewall)
        {
            case null:
                context.Output.Message($"Talos' firewall still closes the internal ports and those of policies.open. {Step}.");
                break;
            case true:
                context.Output.Message(
                    $"Talos' firewall still closes every port that no rule opens, because of policies.hostFirewall. {Step}."
                );
                break;
            case false:
                context.Output.Warn(
                    "the spec turns Talos' firewall off. Without it, all ports are open, including an RPC that listens on all addresses"
                );
                break;
        }
    }
}
