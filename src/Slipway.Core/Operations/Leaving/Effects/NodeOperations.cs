using System.ComponentModel;
using Slipway.Core.Guard;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Identity;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Refusals;
using Slipway.Core.Spec.Drafting;
using Slipway.Core.Spec.Editing;

namespace Slipway.Core.Operating;

/// <summary>Operations that take nodes out of their cluster: for good, or to let a machine join by the same name.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NodeOperations
{
    /// <summary>'slipway node reset': the machine is blank afterwards, and stays in the spec.</summary>
    public static Operation Reset(string name) =>
        async (readOnly, cancellationToken) =>
        {
            var node = await DepartingMachines.LocateAsync(readOnly, Find(readOnly, name), cancellationToken);
            var located = readOnly.For(readOnly.Desired.WithNode(node));
            return await LeavingProposals.ProposeAsync(located, located.Desired, new([new(node)], GoesOn: false), false, cancellationToken);
        };

    /// <summary>'slipway reprovision': the machine is wiped and installed again.</summary>
    public static Operation Reprovision(string name) => Reprovision(name, hasFingerprint: false);

    /// <param name="hasFingerprint">True when the command names the machine by its fingerprint, so that no other will do.</param>
    internal static Operation Reprovision(string name, bool hasFingerprint)
    {
        bool? mayWipe = null;
        return async (readOnly, cancellationToken) =>
        {
            var node = Find(readOnly, name);
            var known = hasFingerprint ? node : await DepartingMachines.RecogniseAsync(readOnly, node, cancellationToken);
            var wanted = readOnly.Desired.WithNode(known);
            var leaving = new LeavingRun([new(known) { Returns = true }], GoesOn: true);
            var proposal = await LeavingProposals.ProposeAsync(readOnly, wanted, leaving, switchedOff: false, cancellationToken);

            // --yes approves each new plan, and somebody else may have installed the machine since the first.
            var wipes = proposal.Plan.Actions.Any(action => action.Phase == DeparturePlanner.ResetId);
            mayWipe ??= wipes;
            return proposal with
            {
                Refusal = wipes && mayWipe == false ? InstalledMeanwhile(name) : proposal.Refusal,
                // After an interruption, the fingerprint in the spec must not keep the machine out.
                Begin = known == node ? proposal.Begin : () => new ResetFile(readOnly.Folder).Begin([node]),
            };
        };
    }

    /// <summary>'slipway node remove': the nodes leave the cluster and the spec.</summary>
    /// <param name="names">Nodes of the spec, or nodes that are left over from a former one.</param>
    /// <param name="dead">The machines are gone for good.</param>
    /// <param name="switchedOff">An operator has confirmed that the dead machines are switched off.</param>
    public static Operation Remove(SpecSource source, IReadOnlyList<string> names, bool dead = false, bool switchedOff = false) =>
        async (readOnly, cancellationToken) =>
        {
            var before = readOnly.Desired.Spec;
            var nodes = new List<NodeSpec>();
            foreach (var name in names.Distinct())
            {
                if (await LeavingRun.FindNodeAsync(readOnly, name, cancellationToken) is not { } found)
                {
                    return await DepartureRecord.ProposeRestAsync(readOnly, "node remove", names, cancellationToken)
                        ?? throw Bad(
                            "NAME",
                            $"{name} is neither in the spec nor in the cluster",
                            OneOf(before),
                            "if an interrupted run removed it already, 'slipway up' does what is left"
                        );
                }

                nodes.Add(found);
            }

            if (nodes.Select(node => before.ValidatorOn(node.Name)).FirstOrDefault(validator => validator is not null) is { } runs)
            {
                throw Bad(
                    "NAME",
                    $"the spec runs the validator {runs.Name} on {string.Join(" and ", runs.Nodes)}",
                    "a node that no validator of the spec names",
                    runs.Nodes.Except(nodes.Select(node => node.Name)).FirstOrDefault() is { } other
                        ? $"run 'slipway validator switch {runs.Name} --to {other}', and take the node out of that validator's nodes"
                        : $"take {runs.Name} out of the spec, and run 'slipway validator remove {runs.Name}', which ends its votes"
                );
            }

            ThrowIfEven(before, [.. nodes.Where(before.Nodes.Contains)], dead);
            var known = nodes.Where(before.Nodes.Contains).Select(node => node.Name).ToList();
            var summary = $"delete {string.Join(", ", known)} under nodes";
            var text = known.Count == 0 ? null : NodeStanzas.Without(source.File, source.Text, known);
            var spec = source.Read(source.Text);
            spec = spec with { Nodes = [.. spec.Nodes.Where(node => !known.Contains(node.Name))] };
            if (before.ControlPlanes.Any(node => known.Contains(node.Name) && NodeEndpoints.IsAddressOf(node, before.Endpoint)))
            {
                var observed = await ObserveControlPlanesAsync(readOnly, except: known, cancellationToken);
                var move = EndpointMove.Create(spec, NodeEndpoints.FindAlternative(spec, observed) ?? spec.ControlPlanes.First(), observed);
                spec = move.Apply(spec);
                text = text is null ? null : move.Apply(source.File, text);
                summary += $"; {move.Summary}";
            }

            var edit = source.Edit(text, summary);
            var wanted = await source.Build(spec);
            var leaving = new LeavingRun([.. nodes.Select(node => new Departure(node) { IsDead = dead, IsRemoved = true })], true, edit);
            var proposal = DepartureRecord.AddTo(
                await LeavingProposals.ProposeAsync(readOnly, wanted, leaving, switchedOff, cancellationToken),
                names
            );
            return known.Count > 0 && edit is null
                ? proposal with
                {
                    Notes = [$"warning: {source.File} cannot be edited here: {summary} yourself when this command has ended"],
                }
                : proposal;
        };

    /// <summary>'slipway node replace': another machine takes the name and role of a dead one.</summary>
    /// <param name="address">Of the other machine, which is in maintenance mode; null for the address of the dead one.</param>
    /// <param name="switchedOff">An operator has confirmed that the dead machine is switched off.</param>
    /// <param name="fingerprints">Those that an operator has compared with a console, each as <c>node=fingerprint</c>.</param>
    public static Operation Replace(
        SpecSource source,
        string name,
        string? address = null,
        bool switchedOff = false,
        IReadOnlyList<string>? fingerprints = null
    ) =>
        async (readOnly, cancellationToken) =>
        {
            var node = Find(readOnly, name);
            var old = await readOnly.Ports.Fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
            var at = address ?? old.Lease ?? node.Address;
            var seen = await ObserveSuccessorAsync(readOnly.Ports.Fleet, node, old, at, cancellationToken);
            // A blank machine at the node's lease takes over the node's address.
            var final = at == node.MaintenanceAddress && seen.Mode != NodeMode.Configured ? node.Address : at;
            var resumed = DepartureRecord.ListUnfinishedTargets(readOnly, name);
            if (
                old.Mode == NodeMode.Configured
                && NodeIdentityCheck.Mismatches(node, old).Count == 0
                && !DataLossRules.IsCalledOtherwise(node, old)
            )
            {
                var rest =
                    resumed.Count > 0 && final == node.Address
                        ? await DepartureRecord.ProposeRestAsync(readOnly, "node replace", [name], cancellationToken)
                        : null;
                return rest ?? KeepLiving(node, final);
            }

            if (DataLossRules.IsCalledOtherwise(node, seen))
            {
                throw LeavingRun.Refuse(
                    new ChangeRefusal(
                        [name],
                        $"the machine at {at} runs as {seen.Hostname}",
                        "a machine in maintenance mode",
                        seen.Hostname!,
                        "name a blank machine with --with; 'slipway discover' finds one"
                    )
                );
            }

            var conflict = NameRules.FindKnownMachine(readOnly.Desired.Spec, seen, at, except: node)
                ?? ReplacementRefusals.FindTakenAddress(readOnly.Desired.Spec, node, final, readOnly.Facts.Snapshot());
            DataGuard.ThrowIfRefused(conflict, "nothing was changed");
            var hasMoved = seen.Mode == NodeMode.Configured && DataLossRules.FindOtherMachine(readOnly.Desired.Spec, node, seen) is null;
            var keys = NodeDraft
                .ForMachine(readOnly.Desired.Spec, node, at, seen)
                .Where(key => key.Key == "address" ? final == at : !hasMoved);
            var text = NodeStanzas.Changed(source.File, source.Text, name, [.. keys])
                ?? throw Bad(
                    source.File,
                    $"could not change the machine of {name}",
                    "a list 'nodes' with one item for each node",
                    "set address, identity and install of the new machine yourself, then run 'slipway node remove --dead' and 'slipway up'"
                );
            var summary = $"name the machine at {at} as {name}";
            var wanted = await source.Build(source.Read(text));
            var successor = wanted.Spec.Nodes.First(other => other.Name == name);
            var network = wanted.Spec.NetworkOf(successor);
            if (ReplacementRefusals.Find(node, network, final, seen) is { } refusal)
            {
                throw LeavingRun.Refuse(refusal);
            }

            if (NodeEndpoints.IsAddressOf(node, wanted.Spec.Endpoint) && !NodeEndpoints.IsAddressOf(successor, wanted.Spec.Endpoint))
            {
                // A blank machine joins through the endpoint, so that should be a control plane which runs already.
                var observed = await ObserveControlPlanesAsync(readOnly, except: [name], cancellationToken);
                var target = hasMoved ? successor : NodeEndpoints.FindAlternative(wanted.Spec, observed) ?? successor;
                var move = EndpointMove.Create(wanted.Spec, target, observed);
                text = move.Apply(source.File, text)
                    ?? throw Bad(source.File, "could not change the endpoint", "a value without an anchor", $"{move.Summary} yourself");
                summary += $"; {move.Summary}";
                wanted = await source.Build(source.Read(text));
            }

            var departure = new Departure(source.Read(text).Nodes.First(other => other.Name == name))
            {
                IsDead = true,
                Returns = true,
                ResumedTargets = resumed,
            };
            var leaving = new LeavingRun([departure], GoesOn: true, source.Edit(text, summary));
            // A node that has moved may be the only control plane, so etcd must be queried at the new address.
            var before = hasMoved ? readOnly.For(readOnly.Desired.WithNode(node with { Address = final })) : readOnly;
            var proposal = await LeavingProposals.ProposeDayZeroAsync(readOnly.For(wanted), leaving, switchedOff, cancellationToken)
                ?? DepartureRecord.AddTo(
                    await LeavingProposals.ProposeAsync(before, wanted, leaving, switchedOff, cancellationToken),
                    [name]
                );
            return node.Role == NodeRole.ControlPlane && seen is { Mode: NodeMode.Maintenance, Fingerprint: { } fingerprint }
                ? proposal with
                {
                    Notes = [$"The machine at {at} gets all keys of the cluster. Compare its fingerprint with its console: {fingerprint}"],
                    Unconfirmed = FindUnconfirmed(name, at, $"{name}={fingerprint}", fingerprints ?? []) ?? proposal.Unconfirmed,
                }
                : proposal;
        };

    private static async Task<ObservedState> ObserveControlPlanesAsync(
        RunContext readOnly,
        List<string> except,
        CancellationToken cancellationToken
    )
    {
        var nodes = readOnly.Desired.Spec.ControlPlanes.Where(node => !except.Contains(node.Name)).ToList();
        await NodeFacts.For(readOnly).ObserveAsync(nodes, ObservationDepth.Full, cancellationToken);
        await NodeFacts.For(readOnly).ObserveEtcdAsync(nodes, cancellationToken);
        return readOnly.Facts.Snapshot();
    }

    /// <summary>Also what is found when everything was done already.</summary>
    private static Proposal KeepLiving(NodeSpec node, string address) =>
        address == node.Address
            ? new Proposal(new Plan([], []), new RunPhases())
            {
                Notes = [$"{node.Name} answers at {node.Address} and is the machine in the spec: nothing to replace"],
                Unchanged = "To install it anew run 'slipway reprovision'; to take it out of the cluster, 'slipway node remove'.",
            }
            : throw new SlipwayException(FailureReason.Unsafe, $"not dead: it answers at {node.Address}")
            {
                Node = node.Name,
                Expected = $"no answer at {node.Address}",
                Found = "the machine in the spec",
                Step = new(
                    "nothing was changed. If another machine shall take its place, shut it down first; otherwise check it with",
                    AdvisedCommand.Status
                ),
            };

    private static SlipwayException InstalledMeanwhile(string name) =>
        LeavingRun.Refuse(
            new ChangeRefusal(
                [name],
                "somebody has installed the machine since this command began",
                "a machine that need not be wiped",
                "a running node",
                new NextStep("see it with", AdvisedCommand.Status).Append("; only if it shall be wiped, run the same command again")
            ),
            "the machine was not wiped"
        );

    private static SlipwayException? FindUnconfirmed(string name, string address, string confirmation, IReadOnlyList<string> confirmed) =>
        confirmed.Contains(confirmation)
            ? null
            : new(
                FailureReason.Unsafe,
                $"the machine at {address} would get all keys of the cluster, and nobody has confirmed its fingerprint"
            )
            {
                Node = name,
                Expected = "a fingerprint that was compared with the machine's console",
                Found = confirmation,
                Step = NextStep.Do(
                    new ManualStep.Retry($"--trust-fingerprint {confirmation}"),
                    $"nothing was changed. {BlankMachineCheck.KeyRenewal}. If they match, add --trust-fingerprint {confirmation}"
                ),
            };

    /// <summary>Looks at the machine that takes the place of the old one, whatever keys it has by now.</summary>
    private static async Task<NodeObservation> ObserveSuccessorAsync(
        ITalosFleet fleet,
        NodeSpec node,
        NodeObservation old,
        string address,
        CancellationToken cancellationToken
    )
    {
        var machine = node with { Name = address, Address = address, Identity = new NodeIdentity(), MaintenanceFingerprint = null };
        var seen = await fleet.Node(machine with { MaintenanceAddress = null }).ObserveAsync(ObservationDepth.Full, cancellationToken);
        return seen.Mode != NodeMode.Unreachable || old.Mode == NodeMode.Configured
            ? seen
            : throw new SlipwayException(FailureReason.Unreachable, $"no machine answers at {address}")
            {
                Node = node.Name,
                Expected = "a machine in maintenance mode",
                Found = old.OtherAtLease is null ? seen.Failure?.Message : $"a blank machine at {node.MaintenanceAddress} instead",
                Step = SuggestSuccessor(node, seen),
            };
    }

    private static NextStep SuggestSuccessor(NodeSpec node, NodeObservation seen)
    {
        var check =
            seen.Failure?.IsLate == true
                ? $"check the address; {LateAnswer.Hint}"
                : "boot the new machine from a Talos image; 'slipway discover' finds it; name its address with --with";
        var step = NextStep.Do(new ManualStep.Wait(), $"{check}. If an interrupted run has started its install, wait for the reboot");
        return node.Role == NodeRole.ControlPlane
            ? step.Or(new("Without another machine, run", AdvisedCommand.RemoveDeadNode(node.Name, switchedOff: false)), ". ")
            : step;
    }

    /// <summary>A dead member counts for etcd's quorum and adds nothing to it, so it may leave an even number behind.</summary>
    private static void ThrowIfEven(ClusterSpec spec, IReadOnlyList<NodeSpec> leaving, bool dead)
    {
        var left = spec.ControlPlanes.Except(leaving).Count();
        var gone = leaving.Where(node => node.Role == NodeRole.ControlPlane).ToList();
        if (left == 0)
        {
            throw Bad("NAME", "0 control planes would be left", "at least one", "first add other control planes with 'slipway node add'");
        }

        if (gone.Count > 0 && left % 2 == 0 && !dead)
        {
            throw Bad(
                "NAME",
                $"{left} control planes would be left",
                "an odd number",
                $"if {gone[0].Name} is gone for good, add --dead; otherwise first add a control plane, or remove two in one command. "
                    + "To exchange its machine, use 'slipway node reset' and then 'slipway node replace'"
            );
        }
    }

    private static NodeSpec Find(RunContext run, string name) =>
        run.Desired.Spec.Nodes.FirstOrDefault(node => node.Name == name)
        ?? throw Bad("NAME", $"the spec has no node '{name}'", OneOf(run.Desired.Spec));

    private static string OneOf(ClusterSpec spec) => $"one of {string.Join(", ", spec.Nodes.Select(node => node.Name).Take(20))}";

    private static BadInputException Bad(string name, string message, string expected, string? hint = null) =>
        new([Diagnostic.ForFile(name, message, expected, hint)]);
}
