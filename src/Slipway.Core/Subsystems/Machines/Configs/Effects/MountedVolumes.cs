using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Checks that the nodes' user volumes are mounted. Talos reports a node as ready without them, and pods that need one would wait forever.
/// </summary>
internal sealed class MountedVolumes(ITalosFleet fleet, DesiredState desired, IFacts latest, RunClock clock)
{
    /// <summary>
    /// How long a volume may stay failed. Talos retries a failed volume every 30 seconds (Talos: controllers/block/volume_manager.go).
    /// </summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(90);

    public static MountedVolumes For(RunContext run) => new(run.Ports.Fleet, run.Wanted, run.Facts, run.Clock);

    /// <summary>
    /// Creates one condition for each node whose config has user volumes. A run that is limited to selected steps, such as a node
    /// replacement, checks only the machines that it installs.
    /// </summary>
    public IReadOnlyList<Condition> Create() =>
        [
            .. desired
                .NodesInScope.Where(node => desired.Steps is null || latest.IsInstalledNow(node.Name))
                .Select(node => (Node: node, Names: UserVolumes.Names(latest.Nodes.GetValueOrDefault(node.Name))))
                .Where(wanted => wanted.Names.Count > 0)
                .Select(wanted => Create(wanted.Node, wanted.Names)),
        ];

    private Condition Create(NodeSpec node, IReadOnlyList<string> names)
    {
        var failing = new Streak(s_patience);
        return new Condition($"the volumes of {node.Name} are mounted: {string.Join(", ", names)}", node.Name, CheckAsync);

        async Task<Verdict> CheckAsync(CancellationToken cancellationToken)
        {
            var (volumes, asked) = await clock.AskAsync(() => fleet.Node(node).VolumesAsync(cancellationToken));
            if (volumes is null)
            {
                return new Verdict(ConditionState.Skipped, $"unknown: {node.Name} does not report its volumes");
            }

            var problems = names
                .Select(name => UserVolumes.FindProblem(name, volumes) is { } problem ? $"volume {name}: {problem}" : null)
                .OfType<string>()
                .ToList();
            var reason = $"{node.Name}: {string.Join("; ", problems)}";

            var staysFailed = failing.HasHeld(asked, volumes.Any(volume => volume.Phase == "failed"));
            if (problems.Count == 0)
            {
                return Verdict.Met;
            }

            var verdict = staysFailed ? Verdict.Failed(reason, cause: FailureReason.Unfit) : Verdict.Waiting(reason);
            var unmounted = names.Where(name => UserVolumes.FindProblem(name, volumes) is not null);
            return verdict with { Step = SuggestStep(node, unmounted) };
        }
    }

    /// <summary>
    /// Suggests a fix for the first possible cause that applies: a disk in the spec is missing, a volume awaits a config change, or an
    /// unmounted volume has no disk in the spec. Returns null if none applies, or if the node's disks are unknown.
    /// </summary>
    private NextStep? SuggestStep(NodeSpec node, IEnumerable<string> unmounted)
    {
        if (latest.Nodes.GetValueOrDefault(node.Name) is not { Disks.Count: > 0 } seen)
        {
            return null;
        }

        foreach (var (volume, mark) in node.Disks)
        {
            if (InstallDisk.Find(mark, seen.Disks) is null)
            {
                var blank = seen
                    .Disks.Where(disk => disk is { Content: "", ReadOnly: false })
                    .Select(disk => $"{disk.Device} with serial {disk.Serial ?? "unknown"}");
                return NextStep.Do(
                    UserVolumes.SetDisk(node.Name, volume),
                    $"{node.Name} has no disk with {InstallDisk.Describe(mark)} "
                        + $"(blank disks: {string.Join(", ", blank.DefaultIfEmpty("none"))}); "
                        + $"if the disk was replaced, set disks.{volume} of {node.Name} in the spec to the new disk, then run",
                    AdvisedCommand.Up
                );
            }
        }

        var pending = PendingVolumes.ForChange(seen, desired.Configs.GetValueOrDefault(node.Name), reboots: false);
        if (pending.Count > 0)
        {
            return NextStep.Run(AdvisedCommand.Up);
        }

        // A volume that is not listed under the node's disks in the spec comes from a config patch. Only such a volume can be on the system
        // disk, where the EPHEMERAL partition may have left no space for it.
        return unmounted.Except(node.Disks.Keys).Any()
            ? new(
                "if the volume is meant for the system disk, limit EPHEMERAL with a VolumeConfig, which takes effect only with the wipe of",
                AdvisedCommand.Reprovision(node.Name, needsFingerprint: false)
            )
            : null;
    }
}
