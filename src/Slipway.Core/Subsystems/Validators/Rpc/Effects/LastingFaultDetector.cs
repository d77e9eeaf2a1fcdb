using System.Collections.Concurrent;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>Detects, for a gate or a switch, that a validator is down and will not recover by itself.</summary>
internal sealed class LastingFaultDetector(ICluster kubernetes)
{
    /// <summary>
    /// How long a problem must persist. The kubelet retries a failed pull or start after 10 seconds, and a pod's status may predate its
    /// node's boot.
    /// </summary>
    private static readonly TimeSpan s_confirmationDelay = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<(string Node, string Hint), Streak> _troubles = [];

    private readonly ConcurrentDictionary<string, Streak> _halts = [];

    public static LastingFaultDetector For(RunContext run) => new(run.Kubernetes);

    /// <summary>
    /// True if a problem is intentional, or is seen again after a delay. The problem need not be visible in between, because a crash loop
    /// comes and goes.
    /// </summary>
    public bool Lasts(string node, Advice trouble, RequestTime asked) =>
        trouble.IsIntentional || _troubles.GetOrAdd((node, trouble.Hint), _ => new(s_confirmationDelay)).HasHeld(asked);

    /// <summary>True if a halt is confirmed. A client that has just started may look halted until it receives shreds.</summary>
    public bool HaltLasts(string node, ValidatorStatus status, RequestTime asked) =>
        status.Halt == HaltEvidence.Supermajority
        || _halts.GetOrAdd(node, _ => new(ChainHalt.MinDuration)).HasHeld(asked, status.Halt is not null);

    /// <returns>Null if no problem is visible, or the Kubernetes API is unreachable.</returns>
    public async Task<Advice?> FindAsync(string node, CancellationToken cancellationToken)
    {
        try
        {
            var sets = await kubernetes.ValidatorsAsync(cancellationToken);
            if (sets.FirstOrDefault(one => one.Node == node) is not { } set)
            {
                return null;
            }

            if (set.IsStoppedOnPurpose)
            {
                return new(StopMarks.Reason, StopMarks.StartHint(node)) { IsIntentional = true };
            }

            var pod = await kubernetes.FindPodAsync(set.PodId, cancellationToken);
            var shown = PodProblemFinder.Find(pod);
            if (shown is not null || pod?.Phase != PodPhase.Pending)
            {
                return shown;
            }

            if (await kubernetes.FindMissingSecretAsync(set, cancellationToken) is { } secret)
            {
                return new($"its Secret {secret.Name} does not exist", $"create that Secret in the namespace {secret.Namespace}");
            }

            var seen = (await kubernetes.NodesAsync(cancellationToken)).FirstOrDefault(known => known.Name == node);
            return pod.Node is null && seen is not null ? PodProblemFinder.FindOnNode(set, seen) : null;
        }
        catch (SlipwayException)
        {
            return null;
        }
    }
}
