using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Core.Operating;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class ReprovisionCommand : NodeRemovalCommandBase
{
    private readonly NodeChoice _node;

    private readonly TrustedFingerprints _trusted = new();
    private readonly Option<bool> _untested = UntestedNetworkOption.Create();

    public ReprovisionCommand()
        : base(
            "reprovision",
            "Wipe a node and set it up again from the spec. Erases its machine config and EPHEMERAL partition, but not the installed "
                + "Talos image. Data on its other disks is kept"
        )
    {
        _node = NodeChoice.One(this, "the node to reinstall");
        AddOptions(_trusted.Option, _untested);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway reprovision worker2 --dry-run", "show which disks would be wiped or kept, by serial number"),
        new(
            "slipway reprovision worker2",
            "reinstall a worker; its ledger, accounts and snapshots are kept unless they are on the system disk"
        ),
        new(
            "slipway reprovision cp2 --trust-fingerprint cp2=8Hwfuh3T0qSr5kWBEcjzEYDsvrRoFSQTSCjSCoJgw2A=",
            "reinstall a wiped control plane; it gets the cluster's keys, so first compare its new fingerprint with its console"
        ),
    ];

    protected override bool AllowsUntestedNetwork(CommandContext context) => context.Get(_untested);

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        input = input with { Place = spec => _trusted.Into(spec, context) };
        return await RunAsync(context, input, CreateOperation, cancellationToken);

        Operation CreateOperation(ClusterSpec spec)
        {
            var name = _node.SelectName(context, spec);
            return NodeOperations.Reprovision(name, hasFingerprint: _trusted.IsGivenFor(context, name));
        }
    }
}
