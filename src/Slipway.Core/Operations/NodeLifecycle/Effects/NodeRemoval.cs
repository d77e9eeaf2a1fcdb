using Slipway.Core.Operating;
using Slipway.Core.Spec.Editing;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Proposes 'slipway node remove'. <see cref="NodeOperations.Remove"/> describes the parameters.</summary>
internal sealed class NodeRemoval(SpecSource source, IReadOnlyList<string> names, bool dead, bool switchedOff, bool reboots)
{
    public async Task<Proposal> ProposeAsync(RunContext readOnly, CancellationToken cancellationToken)
    {
        var nodes = new List<NodeSpec>();
        foreach (var name in names.Distinct())
        {
            if (await LeavingRun.FindNodeAsync(readOnly, name, cancellationToken) is not { } node)
            {
                return await ResumeAsync(readOnly, name, cancellationToken);
            }

            nodes.Add(node);
        }

        var before = readOnly.Desired.Spec;
        var nodesInSpec = nodes.Where(before.Nodes.Contains).ToList();
        ThrowIfValidatorNode(before, nodes);
        CheckRemainingControlPlanes(before, nodesInSpec);

        var reduced = await DeleteFromSpecAsync(readOnly, nodesInSpec.ConvertAll(node => node.Name), cancellationToken);
        var edit = source.Edit(reduced.Text, reduced.Summary);
        var wanted = await source.Build(reduced.Spec);
        var departures = nodes.ConvertAll(node =>
            dead ? Departure.ForDeadRemoval(node) : Departure.ForRemoval(node) with { PowersOff = !reboots }
        );
        var leaving = new LeavingRun(departures, GoesOn: true, edit);
        var proposal = await LeavingProposals.ProposeAsync(readOnly, wanted, leaving, switchedOff, cancellationToken);
        if (nodesInSpec.Count > 0 && edit is null)
        {
            var warning = $"{source.File} cannot be edited here: {reduced.Summary} yourself when this command has ended";
            proposal = proposal with { Warnings = [warning] };
        }

        return DepartureRecord.AddTo(proposal, names);
    }

    /// <summary>Continues an interrupted run that has already removed the node from both the cluster and the spec.</summary>
    private async Task<Proposal> ResumeAsync(RunContext readOnly, string name, CancellationToken cancellationToken) =>
        await DepartureRecord.ProposeRestAsync(readOnly, "node remove", names, cancellationToken)
        ?? throw OperationInput.Invalid(
            "NAME",
            $"{name} is neither in the spec nor in the cluster",
            OperationInput.DescribeNames(readOnly.Desired.Spec),
            "if an interrupted run removed it already, 'slipway up' does what is left"
        );

    private static void ThrowIfValidatorNode(ClusterSpec spec, List<NodeSpec> leaving)
    {
        var validator = leaving.Select(node => spec.ValidatorOn(node.Name)).FirstOrDefault(found => found is not null);
        if (validator is null)
        {
            return;
        }

        var remainingNode = validator.Nodes.Except(leaving.Select(node => node.Name)).FirstOrDefault();
        var hint = remainingNode is null
            ? $"remove {validator.Name} from the spec, and run 'slipway validator remove {validator.Name}', which ends its votes"
            : "remove the node from that validator's nodes; if it is the holder, first run "
                + $"'slipway validator switch {validator.Name} --to {remainingNode}'";
        throw OperationInput.Invalid(
            "NAME",
            $"the spec runs the validator {validator.Name} on {string.Join(" and ", validator.Nodes)}",
            "a node that no validator of the spec names",
            hint
        );
    }

    /// <summary>
    /// Requires an odd number of remaining control planes. Removing a dead one may leave an even number, because a dead member raises
    /// etcd's quorum but cannot help to reach it.
    /// </summary>
    private void CheckRemainingControlPlanes(ClusterSpec spec, List<NodeSpec> leaving)
    {
        var left = spec.ControlPlanes.Except(leaving).Count();
        var gone = leaving.Where(node => node.Role == NodeRole.ControlPlane).ToList();
        if (left == 0)
        {
            throw OperationInput.Invalid(
                "NAME",
                "0 control planes would be left",
                "at least one",
                "first add other control planes with 'slipway node add'"
            );
        }

        if (gone.Count > 0 && left % 2 == 0 && !dead)
        {
            throw OperationInput.Invalid(
                "NAME",
                $"{left} control planes would be left",
                "an odd number",
                $"if {gone[0].Name} is gone for good, add --dead; otherwise first add a control plane, or remove two in one command. "
                    + "To exchange its machine, use 'slipway node reset' and then 'slipway node replace'"
            );
        }
    }

    /// <summary>Deletes the nodes in a copy of the spec, and moves the endpoint if it is the address of one of them.</summary>
    private async Task<ReducedSpec> DeleteFromSpecAsync(RunContext readOnly, List<string> deleted, CancellationToken cancellationToken)
    {
        var summary = $"delete {string.Join(", ", deleted)} from the 'nodes' list";
        var text = deleted.Count == 0 ? null : NodeStanzas.Without(source.File, source.Text, deleted);
        var spec = source.Read(source.Text);
        spec = spec with { Nodes = [.. spec.Nodes.Where(node => !deleted.Contains(node.Name))] };

        var before = readOnly.Desired.Spec;
        var losesEndpoint = before.ControlPlanes.Any(node =>
            deleted.Contains(node.Name) && NodeEndpoints.IsAddressOf(node, before.Endpoint)
        );
        if (!losesEndpoint)
        {
            return new(spec, text, summary);
        }

        var observed = await EndpointMove.ObserveControlPlanesAsync(readOnly, except: deleted, cancellationToken);
        var target = NodeEndpoints.FindAlternative(spec, observed) ?? spec.ControlPlanes.First();
        var move = EndpointMove.Create(spec, target, observed);
        var movedText = text is null ? null : move.Apply(source.File, text);
        return new(move.Apply(spec), movedText, $"{summary}; {move.Summary}");
    }

    /// <param name="Text">Null if the text does not change, or cannot be edited safely.</param>
    private sealed record ReducedSpec(ClusterSpec Spec, string? Text, string Summary);
}
