using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Failures;
using Slipway.Core.Identity;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.Core.Spec.Editing;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class NodeReplaceCommand : LeavingCommand
{
    private readonly Argument<string> _name = new("name") { Description = "the dead node, whose name and role the other machine takes" };

    private readonly Option<string?> _with = new("--with")
    {
        Description = "address of the other machine, which is in maintenance mode (default: the address of the dead one)",
        HelpName = "10.0.0.14",
    };

    private readonly TrustedFingerprints _trusted = new();

    public NodeReplaceCommand()
        : base("replace", "Let another machine take the place of a dead one, control planes included")
    {
        Arguments.Add(_name);
        AddOptions(_with, SwitchedOff, _trusted.Option);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway node replace cp2 --with 10.0.0.14", "cp2 is dead; the blank machine at 10.0.0.14 becomes cp2"),
        new("slipway node replace w2", "a new machine has the dead one's address"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var other = context.Get(_with) is { } text ? ReadAddress(text) : null;
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        await using var before = ClusterSession.Open(context, input);
        var node = Find(before.Spec, context.Get(_name)!);
        var address = other ?? node.Address;
        var (old, seen) = await ObserveMachinesAsync(before, node, address, cancellationToken);
        if (old.Mode == NodeMode.Configured && NodeIdentityCheck.Mismatches(node, old).Count == 0)
        {
            if (address != node.Address)
            {
                throw new SlipwayException(FailureReason.Unsafe, $"not dead: it answers at {node.Address}")
                {
                    Node = node.Name,
                    Expected = $"no answer at {node.Address}",
                    Found = "the machine in the spec",
                    Hint = "nothing was changed. If another machine shall take its place, shut it down first",
                };
            }

            // Also what is found when everything was done already.
            context.Output.Note($"{node.Name} answers at {node.Address} and is the machine in the spec: nothing to replace");
            context.Output.Hint("to install it anew run 'slipway reprovision'; to take it out of the cluster, 'slipway node remove'");
            return ExitCodes.Ok;
        }

        ThrowIfUnconfirmed(context, node, address, seen);
        var changed = NodeStanzas.Changed(input.File, input.Text, node.Name, NodeDraft.ForMachine(before.Spec, node, address, seen))
            ?? throw TextFiles.Bad(
                input.File,
                $"could not change the machine of {node.Name}",
                "a list 'nodes' with one item for each node",
                "set address, identity and install of the new machine yourself, then run 'slipway node remove --dead' and 'slipway up'"
            );
        var wanted = input with { Text = changed, Place = spec => _trusted.Into(spec, context) };
        var machine = Find(SpecReader.Read(input.File, changed).Spec ?? before.Spec, node.Name);
        var edit =
            context.Settings.File == TextFiles.StandardInput
                ? null
                : new SpecEdit(context.FullPath(input.File), input.Text, changed, $"name the machine at {address} as {node.Name}");
        return await RunAsync(
            context,
            before,
            wanted,
            new LeavingRun([new Departure(machine) { IsDead = true, Returns = true }], GoesOn: true, edit),
            cancellationToken
        );
    }

    private static string ReadAddress(string text) =>
        NodeRange.Expand(text) is [var address]
            ? address
            : throw TextFiles.Bad("--with", $"'{text}' is more than one machine", "one address");

    /// <summary>Looks at the machine in the spec and at the one that takes its place, whatever keys this one has by now.</summary>
    private static async Task<(NodeObservation Old, NodeObservation New)> ObserveMachinesAsync(
        ClusterSession session,
        NodeSpec node,
        string address,
        CancellationToken cancellationToken
    )
    {
        var old = await session.Fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
        var machine = node with { Name = address, Address = address, Identity = new NodeIdentity(), MaintenanceFingerprint = null };
        var seen = await session.Fleet.Node(machine).ObserveAsync(ObservationDepth.Full, cancellationToken);
        return seen.Mode != NodeMode.Unreachable || old.Mode == NodeMode.Configured
            ? (old, seen)
            : throw new SlipwayException(FailureReason.Unreachable, $"no machine answers at {address}")
            {
                Node = node.Name,
                Expected = "a machine in maintenance mode",
                Found = seen.Failure?.Message,
                Hint =
                    seen.Failure?.IsLate == true
                        ? $"check the address; {LateAnswer.Hint}"
                        : "boot the new machine from a Talos image; 'slipway discover' finds it; name its address with --with",
            };
    }

    /// <summary>A control plane gets all keys of the cluster, and --yes is nobody who has looked at a console.</summary>
    private void ThrowIfUnconfirmed(CommandContext context, NodeSpec node, string address, NodeObservation seen)
    {
        if (node.Role != NodeRole.ControlPlane || seen is not { Mode: NodeMode.Maintenance, Fingerprint: { } fingerprint })
        {
            return;
        }

        var confirmation = $"{node.Name}={fingerprint}";
        if (context.Settings.Yes && context.Get(_trusted.Option)?.Contains(confirmation) != true)
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                $"the machine at {address} would get all keys of the cluster, and nobody has confirmed its fingerprint"
            )
            {
                Node = node.Name,
                Expected = "a fingerprint that was compared with the machine's console",
                Found = confirmation,
                Hint = $"nothing was changed. {BlankMachineCheck.KeyRenewal}. If they match, add --trust-fingerprint {confirmation}",
            };
        }

        context.Output.Note(
            $"The machine at {address} gets all keys of the cluster. Compare its fingerprint with its console: {fingerprint}"
        );
    }
}
