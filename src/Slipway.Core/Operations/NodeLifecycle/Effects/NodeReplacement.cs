using Slipway.Core.Guard;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Identity;
using Slipway.Core.Operating;
using Slipway.Core.Refusals;
using Slipway.Core.Spec.Drafting;
using Slipway.Core.Spec.Editing;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Proposes 'slipway node replace'. <see cref="NodeOperations.Replace"/> describes the parameters.</summary>
internal sealed class NodeReplacement(
    SpecSource source,
    string name,
    string? givenAddress,
    bool switchedOff,
    IReadOnlyList<string> fingerprints
)
{
    public async Task<Proposal> ProposeAsync(RunContext readOnly, CancellationToken cancellationToken)
    {
        var node = OperationInput.FindNode(readOnly, name);
        var old = await readOnly.Ports.Fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
        var machine = await ObserveNewMachineAsync(readOnly, node, old, cancellationToken);
        var resumedTargets = DepartureRecord.ListUnfinishedTargets(readOnly, name);
        if (RunsAsInSpec(node, old))
        {
            ThrowIfAddressChanges(node, machine);
            return await ProposeForRunningNodeAsync(readOnly, node, isResumed: resumedTargets.Count > 0, cancellationToken);
        }

        DataGuard.ThrowIfRefused(FindConflict(readOnly, node, machine), DataGuard.NothingChanged);
        var draft = await PutMachineInSpecAsync(readOnly.Desired.Spec, node, machine);
        var network = draft.Wanted.Spec.NetworkOf(FindSuccessor(draft.Wanted.Spec));
        DataGuard.ThrowIfRefused(ReplacementRefusals.Find(node, network, machine.FinalAddress, machine.Seen), DataGuard.NothingChanged);
        draft = await MoveEndpointIfLostAsync(readOnly, node, machine, draft, cancellationToken);

        var departure = Departure.ForReplacement(FindSuccessor(source.Read(draft.Text))) with { ResumedTargets = resumedTargets };
        var leaving = new LeavingRun([departure], GoesOn: true, source.Edit(draft.Text, draft.Summary));
        // Before the bootstrap, no address counts as vacant. The plan must still say that the firewalls close to the old machine.
        var departed = MemberAddresses.FromSpec(readOnly.Desired.Spec, [node]).Nodes;
        var dayZero = readOnly.For(draft.Wanted with { DepartedAddresses = [.. departed] });
        var proposal = await LeavingProposals.ProposeDayZeroAsync(dayZero, leaving, switchedOff, cancellationToken);
        if (proposal is null)
        {
            // A node that has moved may be the only control plane, so etcd must be queried at the new address.
            var before = machine.IsMovedNode
                ? readOnly.For(readOnly.Desired.WithNode(node with { Address = machine.FinalAddress }))
                : readOnly;
            proposal = await LeavingProposals.ProposeAsync(before, draft.Wanted, leaving, switchedOff, cancellationToken);
            proposal = DepartureRecord.AddTo(proposal, [name]);
        }

        var keys = node.Role == NodeRole.ControlPlane ? "all keys of the cluster" : "a validator's staked key";
        return readOnly.Desired.Spec.GetsKeys(node) ? RequireConfirmedFingerprint(proposal, machine, keys) : proposal;
    }

    /// <summary>Observes the machine that replaces the old one, without expecting any identity or fingerprint.</summary>
    private async Task<NewMachine> ObserveNewMachineAsync(
        RunContext readOnly,
        NodeSpec node,
        NodeObservation old,
        CancellationToken cancellationToken
    )
    {
        var address = givenAddress ?? old.Lease ?? node.Address;
        var anyMachine = node.ForAnyMachineAt(address);
        var seen = await readOnly.Ports.Fleet.Node(anyMachine).ObserveAsync(ObservationDepth.Full, cancellationToken);
        if (seen.Mode == NodeMode.Unreachable && old.Mode != NodeMode.Configured)
        {
            throw new SlipwayException(FailureReason.Unreachable, $"no machine responds at {address}")
            {
                Node = node.Name,
                Expected = "a machine in maintenance mode",
                Found = old.OtherAtLease is null ? seen.Failure?.Message : $"a blank machine at {node.MaintenanceAddress} instead",
                Step = SuggestSuccessor(node, seen),
            };
        }

        var isConfigured = seen.Mode == NodeMode.Configured;

        // A blank machine that responds at the node's maintenanceAddress (its DHCP lease) gets the node's regular address.
        var finalAddress = address == node.MaintenanceAddress && !isConfigured ? node.Address : address;
        var isMovedNode = isConfigured && DataLossRules.FindOtherMachine(readOnly.Desired.Spec, node, seen) is null;
        return new(seen, address, finalAddress, isMovedNode);
    }

    private static NextStep SuggestSuccessor(NodeSpec node, NodeObservation seen)
    {
        var check =
            seen.Failure?.IsLate == true
                ? $"check the address; {LateAnswer.Hint}"
                : "boot the new machine from a Talos image; 'slipway discover' finds it; name its address with --with";
        var step = NextStep.Do(new ManualStep.Wait(), $"{check}. If an interrupted run has started its install, wait for the reboot");
        return node.Role == NodeRole.ControlPlane
            ? step.Or(new("If you have no replacement, run", AdvisedCommand.RemoveDeadNode(node.Name, switchedOff: false)), ". ")
            : step;
    }

    private static bool RunsAsInSpec(NodeSpec node, NodeObservation seen) =>
        seen.Mode == NodeMode.Configured
        && NodeIdentityCheck.Mismatches(node, seen).Count == 0
        && !DataLossRules.IsCalledOtherwise(node, seen);

    /// <summary>Refuses to replace a running node with a machine at another address.</summary>
    private static void ThrowIfAddressChanges(NodeSpec node, NewMachine machine)
    {
        if (machine.FinalAddress != node.Address)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"not dead: it responds at {node.Address}")
            {
                Node = node.Name,
                Expected = $"no response at {node.Address}",
                Found = "the machine in the spec",
                Step = new(
                    "nothing was changed. If another machine is meant to replace it, shut it down first; otherwise check it with",
                    AdvisedCommand.Status
                ),
            };
        }
    }

    /// <summary>
    /// Creates the proposal for a node that is running: it never died, or an earlier run has replaced it. Resumes any steps that this
    /// earlier run left.
    /// </summary>
    private async Task<Proposal> ProposeForRunningNodeAsync(
        RunContext readOnly,
        NodeSpec node,
        bool isResumed,
        CancellationToken cancellationToken
    )
    {
        if (isResumed && await DepartureRecord.ProposeRestAsync(readOnly, "node replace", [name], cancellationToken) is { } rest)
        {
            return rest;
        }

        return new Proposal(new Plan([], []), new RunPhases())
        {
            Notes = [$"{node.Name} responds at {node.Address} and is the machine in the spec: nothing to replace"],
            Unchanged = "To reinstall it, run 'slipway reprovision'; to remove it from the cluster, run 'slipway node remove'.",
        };
    }

    /// <summary>Refuses a machine or an address that belongs to another node.</summary>
    private ChangeRefusal? FindConflict(RunContext readOnly, NodeSpec node, NewMachine machine)
    {
        var spec = readOnly.Desired.Spec;
        var seen = machine.Seen;
        if (DataLossRules.IsCalledOtherwise(node, seen))
        {
            return new(
                [name],
                $"the machine at {machine.Address} runs as {seen.Hostname}",
                "a machine in maintenance mode",
                seen.Hostname!,
                "name a blank machine with --with; 'slipway discover' finds one"
            );
        }

        return NameRules.FindKnownMachine(spec, seen, machine.Address, except: node)
            ?? ReplacementRefusals.FindTakenAddress(spec, node, machine.FinalAddress, readOnly.Facts.Snapshot());
    }

    private async Task<Draft> PutMachineInSpecAsync(ClusterSpec spec, NodeSpec node, NewMachine machine)
    {
        var writesAddress = machine.FinalAddress == machine.Address;
        var writesHardware = !machine.IsMovedNode;
        var keys = NodeDraft
            .ForMachine(spec, node, machine.Address, machine.Seen)
            .Where(entry => entry.Key == "address" ? writesAddress : writesHardware);
        var before = writesHardware ? NodeStanzas.WithoutDiskComments(source.File, source.Text, name) : source.Text;
        var text = NodeStanzas.Changed(source.File, before, name, [.. keys])
            ?? throw OperationInput.Invalid(
                source.File,
                $"could not change the machine of {name}",
                "a list 'nodes' with one item for each node",
                "set address, identity and install of the new machine yourself, then run 'slipway node remove --dead' and 'slipway up'"
            );
        return await BuildDraftAsync(text, $"point the entry for {name} to the machine at {machine.Address}");
    }

    private async Task<Draft> MoveEndpointIfLostAsync(
        RunContext readOnly,
        NodeSpec node,
        NewMachine machine,
        Draft draft,
        CancellationToken cancellationToken
    )
    {
        var spec = draft.Wanted.Spec;
        var successor = FindSuccessor(spec);
        var losesEndpoint = NodeEndpoints.IsAddressOf(node, spec.Endpoint) && !NodeEndpoints.IsAddressOf(successor, spec.Endpoint);
        if (!losesEndpoint)
        {
            return draft;
        }

        // A blank machine joins through the endpoint, so the endpoint should be a control plane that already runs.
        var observed = await EndpointMove.ObserveControlPlanesAsync(readOnly, except: [name], cancellationToken);
        var running = machine.IsMovedNode ? successor : NodeEndpoints.FindAlternative(spec, observed);
        var move = EndpointMove.Create(spec, running ?? successor, observed);
        var text = move.Apply(source.File, draft.Text)
            ?? throw OperationInput.Invalid(
                source.File,
                "could not change the endpoint",
                "a value without an anchor",
                $"{move.Summary} yourself"
            );
        return await BuildDraftAsync(text, $"{draft.Summary}; {move.Summary}");
    }

    private Proposal RequireConfirmedFingerprint(Proposal proposal, NewMachine machine, string keys)
    {
        if (machine.Seen is not { Mode: NodeMode.Maintenance, Fingerprint: { } fingerprint })
        {
            return proposal;
        }

        var address = machine.Address;
        var confirmation = $"{name}={fingerprint}";
        return proposal with
        {
            Notes = [$"The machine at {address} gets {keys}. Compare its fingerprint with its console: {fingerprint}"],
            Unconfirmed = fingerprints.Contains(confirmation) ? proposal.Unconfirmed : FingerprintNotConfirmed(address, confirmation, keys),
        };
    }

    private SlipwayException FingerprintNotConfirmed(string address, string confirmation, string keys) =>
        new(FailureReason.Unsafe, $"the machine at {address} would get {keys}, and no one has confirmed its fingerprint")
        {
            IsPlannedStop = true,
            Node = name,
            Expected = "a fingerprint that was compared with the machine's console",
            Found = confirmation,
            Step = NextStep.Do(
                new ManualStep.Retry($"--trust-fingerprint {confirmation}"),
                $"nothing was changed. {BlankMachineCheck.KeyRenewal}. If they match, add --trust-fingerprint {confirmation}"
            ),
        };

    private NodeSpec FindSuccessor(ClusterSpec editedSpec) => editedSpec.Nodes.First(node => node.Name == name);

    private async Task<Draft> BuildDraftAsync(string text, string summary) => new(text, summary, await source.Build(source.Read(text)));

    /// <param name="Address">Where the machine responds now.</param>
    /// <param name="FinalAddress">The node's address after the replacement.</param>
    /// <param name="IsMovedNode">
    /// True if the machine is the node's original machine, which is still running and has only changed its address.
    /// </param>
    private sealed record NewMachine(NodeObservation Seen, string Address, string FinalAddress, bool IsMovedNode);

    /// <summary>The edited spec, which is not written yet, and the desired state that results from it.</summary>
    private sealed record Draft(string Text, string Summary, DesiredState Wanted);
}
