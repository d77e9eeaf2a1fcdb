using Slipway.Core.Access;
using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Operating;
using Slipway.Core.Refusals;
using Slipway.Core.Spec.Editing;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// The edit of the spec that moves the endpoint. The previous endpoints are recorded in the spec, so that every copy of it renders the same
/// machine configs, even if the state directory and all control planes are lost.
/// </summary>
internal sealed record EndpointMove(string Endpoint, IReadOnlyList<string> Previous)
{
    public string Summary => $"set endpoint to {Endpoint} and previousEndpoints to {PreviousYaml}";

    private string PreviousYaml => $"[{string.Join(", ", Previous.Select(endpoint => $"\"{endpoint}\""))}]";

    /// <summary>Plans a move from the spec's endpoint to the address of a control plane.</summary>
    public static EndpointMove Create(ClusterSpec spec, NodeSpec target, ObservedState observed)
    {
        var move = new EndpointMove(
            NodeEndpoints.Format(target),
            [.. spec.PreviousEndpoints, KubernetesAccess.FormatEndpoint(spec.Endpoint)]
        );
        return move with { Previous = ListPrevious(move.Apply(spec), observed) };
    }

    /// <summary>Extends 'up' so that it records the previous endpoint after an operator has edited the endpoint.</summary>
    public static Operation AddTo(Operation up, SpecSource source)
    {
        // A command may plan twice. The second plan must reuse the spec edit that was written after the first plan.
        EditedSpec? edited = null;
        return async (readOnly, cancellationToken) =>
        {
            var proposal = await up(readOnly, cancellationToken);
            edited ??= await RecordPreviousAsync(readOnly, source);
            if (edited is null)
            {
                return proposal;
            }

            proposal = await up(readOnly.For(edited.Desired), cancellationToken);
            return new LeavingRun([], GoesOn: true, edited.Edit).AddEditTo(proposal) with { Desired = edited.Desired };
        };
    }

    /// <summary>Plans the edit that adds missing entries to previousEndpoints. Writes nothing.</summary>
    /// <param name="run">A context that has observed the control planes.</param>
    /// <returns>Null if nothing is missing, or if this run cannot edit the spec.</returns>
    public static async Task<EditedSpec?> RecordPreviousAsync(RunContext run, SpecSource source)
    {
        var desired = run.Desired;
        var observed = run.Facts.Snapshot();
        if (
            desired.Scope is not null
            || EtcdBootstrap.HasHappened(desired.Spec, observed) == false
            || !desired.Spec.ControlPlanes.Any(node => DropsPrevious(desired, node, observed))
        )
        {
            return null;
        }

        var move = new EndpointMove(KubernetesAccess.FormatEndpoint(desired.Spec.Endpoint), ListPrevious(desired.Spec, observed));
        var summary = $"set previousEndpoints to {move.PreviousYaml}, so that service account tokens stay valid";
        if (source.Edit(move.WritePrevious(source.File, source.Text), summary) is not { } edit)
        {
            return null;
        }

        var rebuilt = await source.Build(source.Read(edit.After));
        return new(edit, desired with { Spec = move.Apply(desired.Spec), Configs = rebuilt.Configs, Text = new(edit.After) });
    }

    /// <summary>Observes the control planes to which the endpoint could move.</summary>
    public static async Task<ObservedState> ObserveControlPlanesAsync(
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

    public ClusterSpec Apply(ClusterSpec spec) => spec with { Endpoint = new Uri(Endpoint), PreviousEndpoints = Previous };

    /// <returns>Null if the text cannot be edited safely.</returns>
    public string? Apply(string file, string text) =>
        NodeStanzas.WithClusterKey(file, text, "endpoint", Endpoint) is { } moved ? WritePrevious(file, moved) : null;

    private string? WritePrevious(string file, string text) => NodeStanzas.WithClusterKey(file, text, "previousEndpoints", PreviousYaml);

    private static bool DropsPrevious(DesiredState desired, NodeSpec node, ObservedState observed)
    {
        var wanted = desired.Configs[node.Name];
        return observed.Nodes.GetValueOrDefault(node.Name)?.Config?.Reveal() != wanted.Reveal()
            && EndpointChanges.ReadRunning(desired.Spec, node, observed) is { } running
            && EndpointChanges.DropsPreviousEndpoint(desired.Spec, running, ConfigCredentials.Read(wanted, desired.Spec.TalosOf(node)));
    }

    private static List<string> ListPrevious(ClusterSpec spec, ObservedState observed)
    {
        var running = spec.ControlPlanes.Select(node => EndpointChanges.ReadRunning(spec, node, observed)).OfType<ConfigCredentials>();
        return EndpointChanges.ListPreviousEndpoints(spec, [.. running]);
    }
}

/// <summary>An edit of the spec, and the desired state that results from it.</summary>
internal sealed record EditedSpec(SpecEdit Edit, DesiredState Desired);
