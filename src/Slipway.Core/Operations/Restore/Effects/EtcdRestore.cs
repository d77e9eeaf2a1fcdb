using System.ComponentModel;
using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.Guard;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Leaving;

namespace Slipway.Core.Etcd.Effects;

/// <summary>A run that starts etcd again from a snapshot.</summary>
/// <param name="Desired">
/// The cluster, in which dead machines and the blank ones that are installed afterwards are left out.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EtcdRestore(RunPhases Phases, Plan Plan, DesiredState Desired)
{
    /// <summary>True when no control plane is left, so that the restore installs blank ones.</summary>
    internal bool Installs { get; private init; }

    /// <summary>The dead nodes, including those of the interrupted restore that this one resumes.</summary>
    internal IReadOnlyCollection<string> Dead { get; private init; } = [];

    /// <summary>The request resumes a restore that has finished already.</summary>
    internal bool WasFinished { get; private init; }

    /// <summary>Looks at the nodes; changes nothing.</summary>
    /// <param name="dead">Names of nodes that are gone for good.</param>
    /// <exception cref="SlipwayException">
    /// Unsafe: the snapshot is another cluster's, a dead node answers, or no control plane is left.
    /// </exception>
    public static Task<EtcdRestore> PrepareAsync(
        RunContext run,
        EtcdSnapshot snapshot,
        IReadOnlyCollection<string> dead,
        CancellationToken cancellationToken
    ) => PrepareAsync(run, new RestoreRequest(snapshot, dead), cancellationToken);

    /// <inheritdoc cref="PrepareAsync(RunContext, EtcdSnapshot, IReadOnlyCollection{string}, CancellationToken)"/>
    internal static async Task<EtcdRestore> PrepareAsync(RunContext run, RestoreRequest request, CancellationToken cancellationToken)
    {
        RestoreRefusals.ThrowIfOfOther(run.Desired, request.File);
        LocalFacts.For(run).Observe();
        await NodeFacts.For(run).ObserveAsync(run.Wanted.ActiveNodes, ObservationDepth.Full, cancellationToken);
        var progress = RestoreProgress.For(run);
        request = progress.InheritDead(request, run.Desired.Spec, run.Facts.Snapshot());
        var dead = request.Dead;
        var gone = run.Wanted.ActiveNodes.Where(node => dead.Contains(node.Name)).ToList();
        var seen = run.Facts.Snapshot();
        RestoreRefusals.ThrowIfAlive(gone, seen);
        var blank = run.Wanted.ActiveNodes.Except(gone).Where(node => DeparturePlanner.IsBlank(run.Facts.Nodes[node.Name])).ToList();
        var installed = run.Wanted.ActiveControlPlanes.Except([.. gone, .. blank]).Any()
            ? []
            : BlankControlPlanes.Choose(run.Wanted.Spec, request, blank, seen);
        blank.RemoveAll(installed.Contains);
        run.LeaveOut([.. gone, .. blank]);
        RestoreRefusals.ThrowIfSecretsAreRefused(run.Wanted, seen);
        foreach (var node in run.Wanted.ActiveControlPlanes)
        {
            DataGuard.ThrowIfRefused(
                DataLossRules.FindOtherMachine(run.Desired.Spec, node, run.Facts.Nodes[node.Name]),
                "nothing was changed"
            );
        }

        var health = await EtcdSurvey.AskAsync(run.Ports.Fleet, [.. run.Wanted.ActiveControlPlanes], cancellationToken);
        seen = seen with { Cluster = seen.Cluster with { Etcd = health.Members } };
        foreach (var node in blank)
        {
            // The entry may describe another machine than the member of that name, which would keep the old etcd.
            DataGuard.ThrowIfRefused(NameRules.FindHolder(node, seen), "nothing was changed");
        }

        var whole = run.Desired.Spec;
        foreach (
            var name in dead.Except(whole.Nodes.Select(node => node.Name)).Except(health.Members?.Select(member => member.Hostname) ?? [])
        )
        {
            gone.Add(await FindDiscoveredAsync(run, name, cancellationToken));
        }

        // Only where no etcd has a leader: with one, the members that the spec lacks may be what keeps it running.
        if (health.Members is null && health.Up == 0)
        {
            whole = whole with { Nodes = [.. whole.Nodes.UnionBy(gone, node => node.Name)] };
        }

        await DataGuard.For(run, whole).CheckMembersAsync(health, cancellationToken);
        var survivors = await MemberData.FindAsync(run.Ports.Fleet, run.Wanted.ActiveControlPlanes, health, cancellationToken);
        var origin = RestoreOrigin.Choose([.. run.Wanted.ActiveControlPlanes], health, seen);
        var last = seen.Local.Restore;
        var oldMembers = health.Nodes.Where(node => last?.IsOldMember(node) == true).Select(node => node.Node).ToList();
        var mayHaveSavedData = request.File is null && last?.Stage != RestoreStage.Finished;
        request = request with
        {
            Unfinished = mayHaveSavedData ? await RestoreSource.FindUnfinishedAsync(run.Folder, cancellationToken) : null,
            Survivors = [.. survivors.Select(one => one.Node.Name).Except(oldMembers)],
            OldMembers = oldMembers,
            Installed = [.. installed.Select(node => node.Name)],
            StartNode = origin.Name,
            HadQuorum = health.HasQuorum,
        };
        RestoreRefusals.ThrowIfSplit(request, health);
        request = request with { Mode = RestoreModes.Decide(request, last, health) };
        var wasFinished = request.Resumes && last?.Stage == RestoreStage.Finished && !last.IsUndoneBy(health.Nodes);
        List<string> sourceWarnings = wasFinished
            ? ["the last restore has finished: this run restores no data, and only repeats the restarts"]
            : ["etcd runs, so nothing is wiped: this run only finishes the restore"];
        if (request.Mode == RestoreMode.FinishOnly)
        {
            run.LeaveOut([.. run.Wanted.ActiveControlPlanes.Where(node => health.StaleMembers.Contains(node.Name))]);
        }
        else
        {
            request = await progress.InheritSnapshotAsync(request, cancellationToken);
            RestoreRefusals.ThrowIfWithoutSource(request);
            sourceWarnings = [.. ListSourceWarnings(request, health, run.Desired)];
            sourceWarnings.AddRange(survivors.Select(one => last?.FindDataWarning(one.Member)).OfType<string>());
            if (gone.Exists(node => node.Role == NodeRole.ControlPlane) && RestoreOrigin.FindWarning(origin, health, seen) is { } warning)
            {
                sourceWarnings.Add(warning);
            }
        }

        var holders = await RestoredHolders.ReadAsync(run, cancellationToken);
        var ofBlank = blank.ConvertAll(node =>
            $"{node.Name} is in maintenance mode and left as it is; after the restore, {new NodeFixes(whole, node, seen).Reprovision}"
        );
        Plan? shown = null;
        var phases = new RunPhases([
            .. installed.Count > 0 ? BlankControlPlanes.Phases : [],
            new PhaseDefinition(
                RestorePlanner.Phase,
                "Start etcd from the snapshot",
                (desired, observed) => RestorePlanner.Plan(request, desired, observed),
                run => EtcdRestorePhase.For(run, request, DataGuard.For(run, whole, shown))
            ),
            new PhaseDefinition(PhaseIds.Etcd, "etcd members", null, EtcdPhase.For),
            new PhaseDefinition(PhaseIds.ControlPlane, "Kubernetes control plane", null, ControlPlanePhase.For),
            .. holders.Phases,
            new PhaseDefinition("heartbeats", "Kubelets report again", null, HeartbeatsPhase.For),
            new PhaseDefinition("restart-cilium", "Restart Cilium", (_, _) => RestorePlanner.PlanCiliumRestart(), CiliumRestartPhase.For),
            new PhaseDefinition(PhaseIds.Nodes, "Nodes ready", null, RestoredNodesPhase.For),
            new PhaseDefinition("finish-restore", "Record the restore", null, FinishRestorePhase.For),
        ])
        {
            Work = new("etcd restore") { LeavesSpec = true },
            Remaining = (_, _) => new Plan([], ofBlank),
        };
        string[] warnings =
        [
            .. sourceWarnings,
            .. gone.Where(node => node.Role == NodeRole.ControlPlane)
                .Select(node =>
                    $"keep {node.Name} switched off until its disk is wiped: with other old members it would start the old cluster again"
                ),
            .. holders.Warnings,
            .. ofBlank,
            .. run
                .Wanted.ActiveNodes.Where(node => run.Facts.Nodes[node.Name].Mode == NodeMode.Unreachable)
                .Select(node =>
                    $"{node.Name} does not answer, and the run waits for it; "
                    + (
                        run.Facts.Nodes[node.Name].Failure?.IsLate == true
                            ? LateAnswer.Hint
                            : $"if it is gone for good, add --dead {node.Name}"
                    )
                ),
        ];
        shown = new Plan(phases.Plan(run.Wanted, run.Facts.Snapshot()), warnings);
        return new EtcdRestore(phases, shown, run.Wanted)
        {
            Installs = installed.Count > 0,
            Dead = dead,
            WasFinished = wasFinished,
        };
    }

    private static IEnumerable<string> ListSourceWarnings(RestoreRequest request, EtcdHealth health, DesiredState desired)
    {
        if (health.HasQuorum)
        {
            yield return "etcd is well: a restore is for a cluster that lost it, or its data";
        }
        else if (!health.HasLostQuorum && request is { Installed: [], Mode: RestoreMode.Full })
        {
            yield return $"the state of etcd is unknown, and it may be well{(health.IsLate ? $"; {LateAnswer.Hint}" : "")}";
        }

        if (request is { File: not null, HadQuorum: false, Mode: RestoreMode.Full, Survivors: [var survivor, ..] } && !health.IsSplit)
        {
            var fromSurvivors = AdvisedCommand.RestoreEtcd(file: null, request.Dead, blank: null);
            yield return $"{survivor} has data that may be newer than the file; to start from those, run '{fromSurvivors}'";
        }

        if (request.File is { } snapshot && snapshot.IsOf(desired.Kubernetes.Ca) is null)
        {
            yield return $"{snapshot.Path} does not name its cluster: make sure that it is {desired.Spec.Name}";
        }
    }

    /// <summary>
    /// A dead control plane that the spec lacks. Talos' discovery keeps one for 30 minutes, also after it was removed from the cluster.
    /// </summary>
    private static async Task<NodeSpec> FindDiscoveredAsync(RunContext run, string name, CancellationToken cancellationToken)
    {
        var known = run.Desired.Spec.Nodes.Select(node => node.Name).ToList();
        foreach (var witness in run.Wanted.ActiveControlPlanes.Where(node => run.Facts.Nodes[node.Name].Mode == NodeMode.Configured))
        {
            var machine = run.Ports.Fleet.Node(witness);
            known.InsertRange(0, await machine.DiscoveredControlPlanesAsync(cancellationToken));
            if (known.Contains(name))
            {
                var node = witness with
                {
                    Name = name,
                    Identity = new NodeIdentity(),
                    MaintenanceFingerprint = null,
                    MaintenanceAddress = null,
                };
                foreach (var address in await machine.DiscoveredAddressesAsync(name, cancellationToken))
                {
                    node = node with { Address = address };
                    var seen = await run.Ports.Fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
                    if (seen.Mode == NodeMode.Configured && !DataLossRules.IsCalledOtherwise(node, seen))
                    {
                        throw RestoreRefusals.NotDead(node);
                    }
                }

                return node;
            }
        }

        var expected = $"one of {string.Join(", ", known.Distinct().Take(20))}";
        throw new BadInputException([Diagnostic.ForFile("--dead", $"neither the spec nor Talos knows a node '{name}'", expected, null)]);
    }
}
