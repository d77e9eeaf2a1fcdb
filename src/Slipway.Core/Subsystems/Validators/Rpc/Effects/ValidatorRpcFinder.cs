using Slipway.Core.Evidence.Effects;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Finds the RPC of a node's validator. The pair's other node becomes its witness, whose slots serve as a reference. Kubernetes errors
/// appear in the query results instead of being thrown.
/// </summary>
internal sealed class ValidatorRpcFinder(ClusterSpec spec, ICluster kubernetes, AgentPods agents, TimeProvider time)
{
    public static ValidatorRpcFinder For(RunContext run) => new(run.Desired.Spec, run.Kubernetes, AgentPods.For(run), run.Ports.Time);

    /// <summary>Finds the RPC from the pods of an existing observation, without querying Kubernetes again.</summary>
    public ValidatorRpc Find(PairObservation pair, string node)
    {
        var member = pair.On(node);
        var witness = pair.Members.FirstOrDefault(other =>
            other.Node != node && other.Identity is not null && other.Pod?.Genesis == member?.Pod?.Genesis
        );
        var other = witness is null ? null : new ValidatorRpc(ClientShell.ForWitness(kubernetes, witness.Set), spec.Policies, time);
        return new(new(kubernetes, member?.Set, findAgent: null) { Pod = member?.Pod }, spec.Policies, time, _ => Task.FromResult(other));
    }

    /// <summary>Returns the member's RPC with a timeout of 3 seconds, for callers that cannot wait for a client that hangs.</summary>
    public ValidatorRpc FindBriefly(PairMember member) =>
        new(ClientShell.ForWitness(kubernetes, member.Set, seconds: 3), spec.Policies, time);

    public async Task<ValidatorRpc> FindAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        IReadOnlyList<StatefulSetView> sets;
        try
        {
            sets = await kubernetes.ValidatorsAsync(cancellationToken);
        }
        catch (SlipwayException)
        {
            sets = [];
        }

        return await FindAsync(node, sets, cancellationToken);
    }

    /// <param name="sets">All validators of the cluster.</param>
    public async Task<ValidatorRpc> FindAsync(NodeSpec node, IReadOnlyList<StatefulSetView> sets, CancellationToken cancellationToken)
    {
        var set = sets.WantedOn(node).FirstOrDefault();
        var shell = new ClientShell(kubernetes, set, async token => (await agents.FindAsync([node], token))[0].Agent);
        await shell.ReadPodAsync(cancellationToken);
        var isDeployedBySlipway = set is not null || sets.Any(other => other.Node == node.Name && other.IsStoppedOnPurpose);
        return new(shell, spec.Policies, time, FindWitnessAsync, isDeployedBySlipway ? null : token => CheckOtherPodsAsync(node, token));

        async Task<ValidatorRpc?> FindWitnessAsync(CancellationToken token)
        {
            foreach (var other in sets.Where(other => set?.Pair is { } pair && other.Pair == pair && other.Id != set.Id))
            {
                var witness = ClientShell.ForWitness(kubernetes, other);
                await witness.ReadPodAsync(token);

                // While a pair moves to another Solana cluster, the slots of its two nodes cannot be compared.
                if (!witness.IsStopped && witness.Pod?.Genesis == shell.Pod?.Genesis)
                {
                    return new(witness, spec.Policies, time);
                }
            }

            return null;
        }
    }

    private async Task<ValidatorStatus> CheckOtherPodsAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            var registered = new ClusterObservation { Nodes = await kubernetes.NodesAsync(cancellationToken) }.NodeFor(node);
            var pods = await kubernetes.PodsAsync(registered?.Name ?? node.Name, cancellationToken);
            return OperatorPods.FindPossibleValidator(pods, spec.Policies) is { } pod
                ? ValidatorStatus.Unreachable($"{pod}", OperatorPods.Advise(pod, spec.Policies))
                : ValidatorStatus.Absent;
        }
        catch (SlipwayException error)
        {
            return new(ValidatorState.Silent, $"cannot be looked up: {error.Message}");
        }
    }
}
