using Slipway.Core.Etcd;

namespace Slipway.Core.Identity.Effects;

/// <summary>Stops a run before it sends a config to a blank machine whose fingerprint still needs an operator's confirmation.</summary>
internal sealed class FingerprintGate(KubernetesFacts facts, DesiredState desired, IFacts latest)
{
    public static FingerprintGate For(RunContext run) => new(KubernetesFacts.For(run), run.Wanted, run.Facts);

    /// <summary>
    /// Like <see cref="ThrowIfUnproven"/>, but first queries Kubernetes to find out whether a blank worker was a node before.
    /// </summary>
    public async Task ThrowIfUnprovenAsync(IReadOnlyCollection<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        if (
            nodes.Any(node =>
                node is { Role: NodeRole.Worker, MaintenanceFingerprint: null } && latest.Nodes[node.Name].Mode == NodeMode.Maintenance
            )
            && EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == true
        )
        {
            await facts.ObserveAsync(cancellationToken);
        }

        ThrowIfUnproven(nodes);
    }

    /// <exception cref="SlipwayException">The refusal that <see cref="FindRefusal"/> returns.</exception>
    public void ThrowIfUnproven(IReadOnlyCollection<NodeSpec> nodes)
    {
        if (FindRefusal(nodes) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <returns>
    /// An Unsafe error that lists the fingerprints and explains how to confirm them, or null if every machine may receive its config.
    /// </returns>
    public SlipwayException? FindRefusal(IReadOnlyCollection<NodeSpec> nodes)
    {
        var observed = latest.Snapshot();
        var unproven = BlankMachineCheck.Find(desired.Spec, nodes, observed);
        if (unproven.Count == 0)
        {
            return null;
        }

        var conditions = NodeCondition.DecideAll(desired.Spec, unproven.Select(machine => machine.Node), observed);
        if (conditions.FirstOrDefault(condition => condition.State is NodeState.Stranger or NodeState.Moved) is { } other)
        {
            return new SlipwayException(FailureReason.Unsafe, other.Problem!)
            {
                Node = other.Node.Name,
                Expected = $"the machine of {other.Node.Name}",
                Found = "another machine in maintenance mode",
                Step = other.Advice!.Step.After("nothing was sent to the machine"),
            };
        }

        var names = string.Join(", ", unproven.Select(machine => machine.Node.Name));
        var reasons = unproven.GroupBy(machine => machine.Reason, machine => $"{machine.Node.Name} ({machine.Address})");
        return new SlipwayException(
            FailureReason.Unsafe,
            string.Join("; ", reasons.Select(group => $"{string.Join(", ", group)}: in maintenance mode, and {group.Key}"))
        )
        {
            IsPlannedStop = conditions.All(condition => IsConfirmationExpected(condition, observed)),
            Node = unproven[0].Node.Name,
            Expected = "a fingerprint that was compared with the machine's console",
            Found = string.Join(", ", unproven.Select(machine => $"{machine.Node.Name}={machine.Fingerprint}")),
            Step = SuggestConfirmation(
                unproven,
                conditions,
                $"nothing was sent to {names}. Compare the fingerprint with the one on the machine's console. "
                    + $"{BlankMachineCheck.KeyRenewal}. If they match, set it as the node's maintenanceFingerprint in the spec, or run"
            ),
        };
    }

    /// <summary>
    /// True if it is normal that the machine needs a confirmation: Slipway has wiped it, or it is a new node without a fingerprint
    /// in the spec. In any other case, another machine may have taken the node's address.
    /// </summary>
    private bool IsConfirmationExpected(NodeCondition condition, ObservedState observed) =>
        observed.Local.Wiped.Contains(condition.Node.Name)
        || (condition is { State: NodeState.New, Node.MaintenanceFingerprint: null } && desired.Spec.GetsKeys(condition.Node));

    private NextStep SuggestConfirmation(IReadOnlyList<UnprovenMachine> unproven, IReadOnlyList<NodeCondition> conditions, string text)
    {
        var options = string.Join(' ', unproven.Select(machine => machine.TrustOption));
        if (conditions is [{ State: NodeState.Wiped, CanBeSpared: true } wiped])
        {
            // Only 'slipway reprovision' removes a wiped control plane's previous member from etcd.
            return new(text, AdvisedCommand.Reprovision(wiped.Node.Name, needsFingerprint: false).With(options));
        }

        // If a machine is already confirmed, suggest repeating the same command. Its confirmation may be on this command line, and a new
        // command would lack it.
        return desired.ActiveNodes.Any(IsConfirmed)
            ? NextStep.Do(new ManualStep.Retry(options), $"{text} the same command with {options}")
            : new(text, AdvisedCommand.Up.With(options));
    }

    private bool IsConfirmed(NodeSpec node) =>
        latest.Nodes.GetValueOrDefault(node.Name) is { IsBlank: true, Fingerprint: { } found } && found == node.MaintenanceFingerprint;
}
