using Slipway.Core.Cilium.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Refusals.Effects;

/// <summary>Preflight check that refuses changes that would break the running cluster.</summary>
internal sealed class HarmfulChangesCheck(
    NodeFacts nodeFacts,
    KubernetesFacts api,
    CiliumFacts cilium,
    PolicyFacts policies,
    ValidatorFacts validators,
    DesiredState desired,
    IFacts latest,
    RunLog log
) : IPreflightCheck
{
    private const int MaxHints = 4;

    public static HarmfulChangesCheck For(RunContext run) =>
        new(
            NodeFacts.For(run),
            KubernetesFacts.For(run),
            CiliumFacts.For(run),
            PolicyFacts.For(run),
            ValidatorFacts.For(run),
            run.Wanted,
            run.Facts,
            run.Log
        );

    /// <summary>
    /// Runs the check after querying etcd, Kubernetes and Helm. Unreachable ones are skipped; the phases that need them query them again.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await nodeFacts.ObserveEtcdAsync(cancellationToken);
        try
        {
            if (desired.Spec.Network.VirtualIp is not null && EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == false)
            {
                await api.ObserveForeignEndpointAsync(cancellationToken);
            }

            await api.ObserveAsync(cancellationToken);
            await cilium.ObserveReleaseAsync(cancellationToken);
            await policies.ObserveAsync(cancellationToken);
            await validators.ObserveAsync(cancellationToken);
        }
        catch (SlipwayException error)
        {
            log.Notice($"could not check the Cilium release and policies: {error.Message}", warning: true);
        }

        ThrowIfRefused();
    }

    /// <summary>Checks without querying, because the plan has already gathered the facts.</summary>
    public Task PreviewAsync(Plan plan, CancellationToken cancellationToken)
    {
        ThrowIfRefused();
        return Task.CompletedTask;
    }

    public void ThrowIfRefused() => ThrowIfAny(desired, latest);

    /// <exception cref="SlipwayException">
    /// A change is refused (reason Unsafe). The details describe the first refusal, and the message lists all of them.
    /// </exception>
    public static void ThrowIfAny(DesiredState desired, IFacts latest)
    {
        var observed = latest.Snapshot();
        var refusals = ChangeRefusals.Find(desired, observed);
        var refused = desired.Spec.Nodes.Where(node => refusals.Any(refusal => refusal.Nodes.Contains(node.Name)));
        var misplaced = NodeCondition.DecideAll(desired.Spec, refused, observed).FirstOrDefault(HasOtherRunningMachine);

        // If another running machine responds at a node's address, report only that. The config differences are a symptom of it.
        ThrowIfAny(misplaced is null ? refusals : [DescribeMisplaced(misplaced)]);

        bool HasOtherRunningMachine(NodeCondition condition) =>
            condition.State is NodeState.Moved or NodeState.Stranger && observed.Nodes[condition.Node.Name].Mode == NodeMode.Configured;
    }

    /// <inheritdoc cref="ThrowIfAny(DesiredState, IFacts)"/>
    public static void ThrowIfAny(IReadOnlyList<ChangeRefusal> refusals)
    {
        if (refusals.Count == 0)
        {
            return;
        }

        var first = refusals[0];
        var steps = refusals.DistinctBy(refusal => refusal.Hint).Take(MaxHints).Select(refusal => refusal.Step);
        throw new SlipwayException(FailureReason.Unsafe, string.Join("; ", refusals))
        {
            Node = first.Nodes.Count > 0 ? first.Nodes[0] : null,
            Expected = first.Expected,
            Found = first.Found,
            // Put the fixed text first, because a hint may end with a patch that the operator copies.
            Step = steps.Aggregate((all, next) => all.Or(next, " And: ")).After("nothing was changed"),
        };
    }

    private static ChangeRefusal DescribeMisplaced(NodeCondition condition) =>
        new([condition.Node.Name], condition.Problem!, $"the machine of {condition.Node.Name}", "another machine", condition.Advice!.Step);
}
