using Slipway.Core.Identity;

namespace Slipway.Core.Daemon;

/// <summary>Finds the reasons that prevent the daemon from making any change.</summary>
internal static class RepairBlocks
{
    /// <summary>The advice that tells an operator how to let the daemon resume its repairs.</summary>
    private const string Remedy = "'slipway up' ends this hold, and so does 'slipway resume --all'";

    /// <returns>The reason for the hold; null unless an operator has paused the daemon or run a command that puts it on hold.</returns>
    public static string? FindHold(DaemonRecord record, string checksum) =>
        record switch
        {
            { Pause: { } pause } => $"paused: {pause}; 'slipway resume' ends the pause",
            { Holds: [var hold, ..] } => $"{hold}; {Remedy}",
            { Applied: { } applied } when applied.Checksum != checksum =>
                $"{applied.Hold}; give the daemon that spec, or run 'slipway resume --all' to go back to its own",
            _ => null,
        };

    /// <summary>
    /// Finds a reason why too little is known to repair anything. Missing nodes that a run can skip do not count, because they block only
    /// the actions that need them.
    /// </summary>
    public static string? FindGap(DesiredState desired, Plan plan, ObservedState observed)
    {
        if (EtcdProblems.FindSplit(desired.Spec, observed) is { } split)
        {
            return split.ToString();
        }

        var spared = NodeCondition.DecideAll(desired, observed).Where(one => one.CanBeSpared).Select(one => one.Node.Name).ToHashSet();
        return FindGap(plan with { Unknown = [.. plan.Unknown.Where(part => !spared.Contains(part.Node ?? ""))] }, observed);
    }

    /// <returns>Null if the whole cluster was observed and the spec lists all of its nodes.</returns>
    private static string? FindGap(Plan plan, ObservedState observed)
    {
        if (!observed.Local.HasSecrets)
        {
            return "the secrets file does not exist; the daemon never makes new secrets";
        }

        if (plan.HasBlockingUnknown)
        {
            return $"part of the cluster is unknown: {BlankMachineCheck.HideFingerprints(string.Join("; ", plan.Unknown.Take(3)))}";
        }

        if (!observed.Cluster.ApiReady)
        {
            return "there is no Kubernetes yet; 'slipway up' creates the cluster";
        }

        // The spec's firewalls, network policies and packet filters would lock out the nodes that are missing from it.
        if (plan.Leftovers.Count > 0)
        {
            return $"the spec lacks {ShortList.Names([.. plan.LeftoverNames.Values.Distinct()], 3)}, so it may be old or cut short; "
                + "'slipway plan' says how to remove nodes that are gone";
        }

        return null;
    }
}
