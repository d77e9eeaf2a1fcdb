using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Core.Operating;
using Slipway.Core.Policies;
using Spectre.Console;

namespace Slipway.Cli.Commands.Network;

/// <summary>
/// The emergency switch to audit mode, for network policies that drop too much. It takes no lock, and needs neither the Talos API nor a
/// writable disk.
/// </summary>
internal sealed class PolicyAuditCommand : SlipwayCommand
{
    private readonly Option<bool> _allowOpenRpc = new("--allow-open-rpc")
    {
        Description = "also switch nodes that have no Talos firewall, although anyone can then reach their validator's RPC",
    };

    public PolicyAuditCommand()
        : base(
            "audit",
            "Switch all nodes to audit mode immediately. Cilium then stops enforcing network policies, and only reports what it would drop"
        ) => AddOptions(_allowOpenRpc);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway policy audit -f cluster.yaml",
            "use when network policies block a validator; then set policies.audit: true and run 'slipway up'"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        await using var session = ClusterSession.OpenInEmergency(context, input, [], out var isWhole);
        // Find the nodes that only the network policies protect, because they have no Talos firewall. Evaluate the spec as if policies were
        // enforced, because it may already say audit. If the spec has errors, the list is unreliable and must not block the switch.
        var enforced = session.Spec with { Policies = session.Spec.Policies with { Enabled = true, Audit = false } };
        var unguarded = enforced.Nodes.Where(node => !TalosFirewall.IsOn(enforced, node)).ToList();
        var stopped = await AuditSwitch.RunAsync(
            session.Operations(context),
            isWhole && !context.Get(_allowOpenRpc) ? unguarded : [],
            cancellationToken
        );
        context.Output.Write("PolicyAudit", stopped, console =>
        {
            console.WriteLine(
                $"in audit mode, dropping nothing: {(stopped.Nodes.Count > 0 ? string.Join(", ", stopped.Nodes) : "no node")}"
            );
            foreach (var problem in stopped.Problems)
            {
                console.WriteLine($"failed: {problem}");
            }
        });
        var open = unguarded.Where(node => !isWhole || ValidatorNodes.Contains(node)).Select(node => node.Name).Intersect(stopped.Nodes);
        if (string.Join(", ", open) is { Length: > 0 } names)
        {
            context.Output.Warn(
                $"{(isWhole ? "the spec has no Talos firewall" : "the spec has errors, so Talos' firewall is unknown")} on {names}: an RPC "
                    + "that listens on all addresses there may now be open to anyone"
            );
        }

        context.Output.Hint(
            "this lasts until a node's Cilium agent restarts; to keep it, set policies.audit: true in the spec, "
                + "with policies.hostFirewall: true to protect a validator's RPC, and run 'slipway up'; to enforce "
                + "again, run 'slipway policy enforce'"
        );
        return stopped.Problems.Count == 0 ? ExitCodes.Ok : ExitCodes.Failure;
    }
}
