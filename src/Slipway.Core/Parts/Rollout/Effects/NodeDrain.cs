using Slipway.Core.Etcd;
using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Draining.Effects;

/// <summary>
/// Takes Kubernetes' work off a node before it goes down and gives the node back afterwards, as kubectl cordon, drain and uncordon
/// do. Where there is no Kubernetes yet nothing is done. A node that Kubernetes does not know is not taken down: what runs on it cannot be
/// found.
/// </summary>
internal sealed class NodeDrain(
    RegisteredName names,
    KubernetesDrain kubernetes,
    ValidatorGate validators,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunOptions options
)
{
    public static NodeDrain For(RunContext run) =>
        new(RegisteredName.For(run), KubernetesDrain.For(run), ValidatorGate.For(run), run.Wanted, run.Facts, run.Effects, run.Options);

    /// <summary>False while there is no Kubernetes, and where the operator said so.</summary>
    private bool IsWanted => !options.Drain.Skip && EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == true;

    /// <summary>Refuses, before any of the nodes is touched, when a pod must not be evicted without the operator's word.</summary>
    /// <exception cref="SlipwayException">Unsafe.</exception>
    public async Task CheckAsync(IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        if (nodes.Count == 0 || !IsWanted)
        {
            return;
        }

        var known = new List<(NodeSpec, string)>();
        foreach (var node in nodes)
        {
            if (await names.FindAsync(node, cancellationToken) is { } name)
            {
                known.Add((node, name));
            }
        }

        await kubernetes.CheckAsync(known, cancellationToken);
    }

    /// <summary>For a node that drains itself: returns when its validator, if it has one, may be stopped.</summary>
    public Task AwaitValidatorAsync(NodeSpec node, CancellationToken cancellationToken) => validators.WaitAsync(node, cancellationToken);

    /// <summary>Returns when every pod that can run elsewhere has left. A validator is not stopped before it is idle.</summary>
    public async Task DrainAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        await validators.WaitAsync(node, cancellationToken);
        if (!IsWanted || await names.FindAsync(node, cancellationToken) is not { } name)
        {
            return;
        }

        var isThere = false;
        await effects.StepAsync(node.Name, "cordon the node in Kubernetes", async () =>
            isThere = await kubernetes.CordonAsync(node, name, cancellationToken)
        );
        if (isThere)
        {
            await effects.StepAsync(node.Name, "evict the node's pods", () => kubernetes.EvictAsync(node, name, cancellationToken));
        }
    }

    /// <summary>After the reboot. Only what carries our mark is uncordoned.</summary>
    public Task UncordonAsync(NodeSpec node, CancellationToken cancellationToken) =>
        IsWanted
            ? effects.StepAsync(node.Name, "uncordon the node, if Slipway cordoned it", () =>
                kubernetes.UncordonAsync(node, cancellationToken)
            )
            : Task.CompletedTask;
}
