using Slipway.Core.Identity;

namespace Slipway.Core.Observing;

/// <summary>
/// Advises what to do when every control plane is in maintenance mode: restore the previous cluster, or create a new cluster. Only the
/// operator knows which of the two is wanted.
/// </summary>
internal static class BlankClusterAdvice
{
    private const string BootstrapOption = "--bootstrap-etcd";
    private const string WithFingerprints = "read the fingerprints on the machines' consoles, then run";

    /// <summary>
    /// True if the state directory records a cluster and all its machines are blank. A worker that is still running, or merely unreachable,
    /// could keep voting at the same time as the new cluster's validator.
    /// </summary>
    public static bool CanStartOver(ClusterSpec spec, ObservedState observed) =>
        HasRecordedCluster(observed) && AreBlank(spec.Nodes, observed);

    /// <summary>Returns the advice for machines that are all blank; null if they are not, or if they never had a cluster.</summary>
    public static NextStep? FindStep(ClusterSpec spec, ObservedState observed)
    {
        if (CanStartOver(spec, observed))
        {
            return OfferBoth(spec, observed, Install(spec, observed, AdvisedCommand.Up.With(BootstrapOption)));
        }

        if (observed.Local is { Bootstrap: null, HasSecrets: true } && AreBlank(spec.Nodes, observed))
        {
            return Install(spec, observed, AdvisedCommand.Up)
                .Or(Restore(spec), "; to restore a cluster that these machines ran before instead, ");
        }

        return null;
    }

    /// <summary>
    /// Returns the 'up' command that installs the blank machines. It confirms all required fingerprints together, because a run cannot skip
    /// any machine before etcd exists.
    /// </summary>
    public static NextStep Install(ClusterSpec spec, ObservedState observed, AdvisedCommand up)
    {
        if (AreConfirmed(spec, observed))
        {
            return NextStep.Run(up);
        }

        // Include machines that are already confirmed: their fingerprints may have come from this run's command line, so the next command
        // needs them again.
        var pinned = spec.Nodes.Where(node => IsBlank(node, observed) && (spec.GetsKeys(node) || node.MaintenanceFingerprint is not null));
        return new(WithFingerprints, pinned.Aggregate(up, (command, node) => command.Trusting(node.Name)));
    }

    /// <summary>Returns the refusal of an 'up' that would install control planes and then wait for an etcd that is gone.</summary>
    public static SlipwayException? FindRefusal(ClusterSpec spec, ObservedState observed)
    {
        if (!HasRecordedCluster(observed) || !AreBlank(spec.ControlPlanes, observed))
        {
            return null;
        }

        return new(FailureReason.Unsafe, "every control plane is in maintenance mode, but the state directory records a cluster")
        {
            Expected = "a control plane that has the cluster's etcd data",
            Found = "only blank control planes",
            Step = SuggestAfterRefusal(spec, observed).After("nothing was changed"),
        };
    }

    private static NextStep SuggestAfterRefusal(ClusterSpec spec, ObservedState observed)
    {
        var remaining = spec.Nodes.Where(node => !IsBlank(node, observed)).Select(node => node.Name).ToList();
        if (remaining.Count > 0)
        {
            return RestoreRecorded(spec, observed)
                .Append($"; to build an empty cluster instead, first reset {string.Join(", ", remaining)} (see docs/how-to/start-over.md)");
        }

        var retry = NextStep.Do(new ManualStep.Retry(BootstrapOption), $"run the same command with {BootstrapOption}");
        return AreConfirmed(spec, observed) ? OfferBoth(spec, observed, retry) : FindStep(spec, observed)!;
    }

    private static NextStep OfferBoth(ClusterSpec spec, ObservedState observed, NextStep startOver) =>
        RestoreRecorded(spec, observed).Or(startOver, "; to build an empty cluster instead, ");

    private static NextStep RestoreRecorded(ClusterSpec spec, ObservedState observed) =>
        observed.Local.HasSecrets
            ? new NodeFixes(spec, spec.ControlPlanes.First(), observed).RestoreEtcd
            : NextStep.Do(new ManualStep.RestoreSecrets(), $"to restore the cluster, first copy {spec.SecretsFile} from a backup");

    private static NextStep Restore(ClusterSpec spec) =>
        new("run", AdvisedCommand.RestoreEtcd("SNAPSHOT", [], spec.ControlPlanes.First().Name));

    private static bool HasRecordedCluster(ObservedState observed) => observed.Local.Bootstrap is { Confirmed: true };

    private static bool AreConfirmed(ClusterSpec spec, ObservedState observed) =>
        BlankMachineCheck.Find(spec, spec.Nodes.Where(node => IsBlank(node, observed)), observed, isBootstrapped: false).Count == 0;

    /// <summary>
    /// True if the nodes are all blank and the Kubernetes API is not ready. A ready API means that the cluster runs on machines that are
    /// missing from an outdated spec.
    /// </summary>
    private static bool AreBlank(IEnumerable<NodeSpec> nodes, ObservedState observed) =>
        !observed.Cluster.ApiReady && nodes.All(node => IsBlank(node, observed));

    private static bool IsBlank(NodeSpec node, ObservedState observed) => observed.Nodes.GetValueOrDefault(node.Name)?.IsBlank == true;
}
