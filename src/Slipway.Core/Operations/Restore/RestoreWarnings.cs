namespace Slipway.Core.Etcd;

/// <summary>The warnings in the plan of a restore.</summary>
internal static class RestoreWarnings
{
    /// <summary>
    /// Warns about a stale API server cache. The API server serves lists from its cache, which does not notice that etcd's data was
    /// replaced.
    /// </summary>
    public static string ForReplacedData(string node) =>
        $"the API server of {node} may list objects that etcd no longer has: afterwards, run 'slipway reboot {node}'";

    /// <summary>Lists the warnings about the data that etcd will have after the restore.</summary>
    public static List<string> ForData(RestoreRequest request, RestoreFacts facts, DesiredState desired)
    {
        if (request.Mode == RestoreMode.FinishOnly)
        {
            return facts.IsAlreadyFinished(request)
                ? ["the last restore has finished: this run restores no data, and only repeats the restarts"]
                : ["etcd runs, so nothing is wiped: this run only finishes the restore"];
        }

        var warnings = ForSource(request, facts.Health, desired).ToList();
        warnings.AddRange(facts.MembersWithData.Select(member => facts.LastRestore?.FindDataWarning(member)).OfType<string>());
        if (
            facts.Absent.DeadControlPlanes.Any()
            && RestoreNodeSelector.FindWarning(facts.StartNode, facts.Health, facts.Observed) is { } warning
        )
        {
            warnings.Add(warning);
        }

        return warnings;
    }

    public static IEnumerable<string> ForDeadControlPlanes(RestoreFacts facts) =>
        facts.Absent.DeadControlPlanes.Select(node =>
            $"keep {node.Name} switched off until its disk is wiped: it could restart the old cluster together with other old members"
        );

    public static List<string> ForBlankNodes(RestoreFacts facts)
    {
        var warnings = new List<string>();
        foreach (var node in facts.Absent.LeftBlank)
        {
            var fix = new NodeFixes(facts.Spec, node, facts.Observed).Reprovision;
            warnings.Add($"{node.Name} is in maintenance mode and left as it is; after the restore, {fix}");
        }

        return warnings;
    }

    public static IEnumerable<string> ForUnreachable(IEnumerable<NodeObservation> nodes)
    {
        foreach (var node in nodes.Where(node => node.Mode == NodeMode.Unreachable))
        {
            var hint = node.Failure?.IsLate == true ? LateAnswer.Hint : $"if it is gone for good, add --dead {node.Name}";
            yield return $"{node.Name} does not respond, and the run waits for it; {hint}";
        }
    }

    private static IEnumerable<string> ForSource(RestoreRequest request, EtcdHealth health, DesiredState desired)
    {
        if (health.HasQuorum)
        {
            yield return "etcd has a quorum; a restore is only needed if etcd has lost its quorum or its data";
        }
        else if (!health.HasLostQuorum && request is { Installed: [], Mode: RestoreMode.Full })
        {
            yield return $"the state of etcd is unknown, and it may be healthy{(health.IsLate ? $"; {LateAnswer.Hint}" : "")}";
        }

        if (request is { File: not null, HadQuorum: false, Mode: RestoreMode.Full, Survivors: [var survivor, ..] } && !health.IsSplit)
        {
            var fromSurvivors = AdvisedCommand.RestoreEtcd(file: null, request.Dead, blank: null);
            yield return $"{survivor} has data that may be newer than the file; to restore that data instead, run '{fromSurvivors}'";
        }

        if (request.File is { } snapshot && snapshot.IsOf(desired.Kubernetes.Ca) is null)
        {
            yield return $"{snapshot.Path} does not name its cluster: make sure that it is {desired.Spec.Name}";
        }
    }
}
