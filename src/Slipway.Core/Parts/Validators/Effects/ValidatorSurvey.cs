using System.ComponentModel;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Validators.Effects;

/// <summary>Asks Kubernetes for the validators' pods, and the validators how they are. Changes nothing.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ValidatorSurvey
{
    /// <summary>Each waits some seconds for slots to pass, and costs little meanwhile.</summary>
    private const int AtOnce = 32;

    /// <returns>A report for each of the nodes that has a validator by the spec, by its label or by a StatefulSet.</returns>
    public static async Task<IReadOnlyList<ValidatorReport>> AskAsync(
        RunContext run,
        IReadOnlyList<NodeSpec> nodes,
        CancellationToken cancellationToken
    )
    {
        if (run.Facts.Cluster is { ApiReady: false, Gaps.Kubernetes: null })
        {
            await KubernetesFacts.For(run).ObserveAsync(cancellationToken);
        }

        var (cluster, sets) = (run.Facts.Cluster, (IReadOnlyList<Manifest>)[]);
        var gap = cluster.Gaps.Kubernetes;
        try
        {
            sets =
                gap is not null ? []
                : cluster.AreStatefulSetsRead ? cluster.StatefulSets
                : await ValidatorFacts.StatefulSetsAsync(run.Kubernetes, cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.Interrupted)
        {
            gap = error.Message;
        }

        List<NodeSpec> chosen = [.. nodes.Where(node => DeployedValidator.MayRunOn(node, cluster, sets))];
        if (gap is not null || chosen.Count == 0)
        {
            return [.. chosen.Select(node => Report(node, new(ValidatorState.Silent, $"cannot be looked up: {gap}")))];
        }

        // Validators mostly share a namespace, whose pods are listed once.
        var pods = sets.Select(set => set.Id.Namespace)
            .Distinct()
            .ToDictionary(
                ns => ns,
                ns => new Lazy<Task<IReadOnlyList<ClusterPod>>>(() => run.Kubernetes.FindPodsAsync(ns, "", cancellationToken))
            );
        return await InParallel.SelectAsync(
            await AgentPods.For(run).FindAsync(chosen, cancellationToken),
            async (pair, token) =>
            {
                var set = DeployedValidator.FindWanted(pair.Node, sets).FirstOrDefault();
                var pod = set is null ? null : await FindPodAsync(pods[set.Id.Namespace], set);
                var rpc = new ValidatorRpc(pair.Agent, run.Desired.Spec.Policies, run.Clock.Time);
                var status = cluster.NodeFor(pair.Node) is null ? ValidatorStatus.Absent : await rpc.AskStatusAsync(token);
                if (status.State == ValidatorState.Absent && pod is not null)
                {
                    status = pod.State == "ready" ? ValidatorStatus.OnOtherPorts : ValidatorStatus.Stopped;
                }

                var outlook = status.Identity is { } key ? await rpc.FindOutlookAsync(key, !status.IsDown, token) : null;
                return Report(pair.Node, status, outlook) with { Pod = pod };
            },
            cancellationToken,
            AtOnce
        );
    }

    internal static ValidatorReport Report(NodeSpec node, ValidatorStatus status, LeaderOutlook? outlook = null)
    {
        var next = outlook?.Schedule.Next(outlook.Slot);
        return new()
        {
            Node = node.Name,
            State = status.State,
            Detail = status.Reason,
            Identity = status.Identity,
            Healthy = status.IsHealthy,
            SlotsBehind = status.SlotsBehind,
            Delinquent = status.IsDelinquent,
            Slot = outlook?.Slot,
            HasLeaderSlots = outlook is null ? null : next is not null,
            NextLeaderSlot = next,
            SecondsToLeaderSlot = (next - outlook?.Slot) * outlook?.SlotTime?.TotalSeconds is { } seconds ? Math.Round(seconds) : null,
        };
    }

    private static async Task<ValidatorPodStatus> FindPodAsync(Lazy<Task<IReadOnlyList<ClusterPod>>> pods, Manifest set)
    {
        var id = DeployedValidator.PodOf(set);
        var name = $"{id.Namespace}/{id.Name}";
        try
        {
            var pod = (await pods.Value).FirstOrDefault(pod => pod.Name == id.Name);
            var state = pod switch
            {
                null => "missing",
                { Ready: true } => "ready",
                { IsRunning: true } => "not ready",
                _ => "pending",
            };

            return new(name, state, pod?.Problem, pod is not null && DeployedValidator.HasOnlyOlderPod(set));
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.Interrupted)
        {
            return new(name, "unknown", error.Message, Outdated: false);
        }
    }
}
