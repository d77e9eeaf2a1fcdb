using Slipway.Core.Configs.Effects;
using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.Guard;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Leaving;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Observes the cluster, refuses an unsafe restore, and builds the plan and the phases of a safe one.</summary>
internal static class RestorePreparation
{
    public static async Task<EtcdRestore> PrepareAsync(RunContext run, RestoreRequest request, CancellationToken cancellationToken)
    {
        RestoreRefusals.ThrowIfFromOtherCluster(run.Desired, request.File);
        LocalFacts.For(run).Observe();
        await NodeFacts.For(run).ObserveAsync(run.Wanted.ActiveNodes, ObservationDepth.Full, cancellationToken);
        var progress = RestoreProgress.For(run);
        request = progress.InheritDead(request, run.Desired.Spec, run.Facts.Snapshot());

        var observed = run.Facts.Snapshot();
        var absent = FindAbsentNodes(run, request, observed);
        run.LeaveOut([.. absent.Dead, .. absent.LeftBlank]);
        RestoreRefusals.ThrowIfSecretsAreRefused(run.Wanted, observed);
        ThrowIfOtherMachine(run);
        if (absent.ToInstall is [var installed, ..] && request.File is { } snapshot)
        {
            await RestoreRefusals.ThrowIfEndpointIsGoneAsync(run.Desired, observed, snapshot, installed, cancellationToken);
        }

        var facts = await SurveyEtcdAsync(run, request, absent, observed, cancellationToken);
        request = await AddSourcesAsync(run, request, facts, cancellationToken);
        RestoreRefusals.ThrowIfSplit(request, facts.Health);
        request = request with { Mode = RestoreModes.Decide(request, facts.LastRestore, facts.Health) };
        if (request.Mode == RestoreMode.FinishOnly)
        {
            run.LeaveOut([.. run.Wanted.ActiveControlPlanes.Where(node => facts.Health.StaleMembers.Contains(node.Name))]);
        }
        else
        {
            request = await progress.InheritSnapshotAsync(request, cancellationToken);
            RestoreRefusals.ThrowIfWithoutSource(request);
        }

        var holders = await RestoredHolders.ReadAsync(run, cancellationToken);
        return CreateRestore(run, request, facts, holders);
    }

    private static AbsentNodes FindAbsentNodes(RunContext run, RestoreRequest request, ObservedState observed)
    {
        var dead = run.Wanted.ActiveNodes.Where(node => request.Dead.Contains(node.Name)).ToList();
        RestoreRefusals.ThrowIfAlive(dead, observed);

        var blank = run.Wanted.ActiveNodes.Except(dead).Where(node => DeparturePlanner.IsBlank(run.Facts.Nodes[node.Name])).ToList();
        var hasControlPlane = run.Wanted.ActiveControlPlanes.Except([.. dead, .. blank]).Any();
        var toInstall = hasControlPlane ? [] : BlankControlPlanes.Choose(run.Wanted.Spec, request, blank, observed);
        return new(dead, LeftBlank: [.. blank.Except(toInstall)], toInstall);
    }

    private static void ThrowIfOtherMachine(RunContext run)
    {
        foreach (var node in run.Wanted.ActiveControlPlanes)
        {
            DataGuard.ThrowIfRefused(
                DataLossRules.FindOtherMachine(run.Desired.Spec, node, run.Facts.Nodes[node.Name]),
                DataGuard.NothingChanged
            );
        }
    }

    /// <summary>Queries etcd, and refuses the restore if a member that would not be wiped could keep the old cluster running.</summary>
    private static async Task<RestoreFacts> SurveyEtcdAsync(
        RunContext run,
        RestoreRequest request,
        AbsentNodes absent,
        ObservedState observed,
        CancellationToken cancellationToken
    )
    {
        var health = await EtcdSurvey.AskAsync(run.Ports.Fleet, [.. run.Wanted.ActiveControlPlanes], cancellationToken);
        observed = observed with { Cluster = observed.Cluster with { Etcd = health.Members } };
        foreach (var node in absent.LeftBlank)
        {
            // The spec may point to a blank machine while the member of that name runs elsewhere.
            DataGuard.ThrowIfRefused(NameRules.FindHolder(node, observed), DataGuard.NothingChanged);
        }

        var spec = run.Desired.Spec;
        var dead = absent.Dead.ToList();
        var memberNames = health.Members?.Select(member => member.Hostname) ?? [];
        var unlisted = request.Dead.Except(spec.Nodes.Select(node => node.Name)).Except(memberNames).ToList();
        if (unlisted.Count > 0)
        {
            var discovered = await DiscoveredControlPlanes.For(run).FindUnknownAsync(cancellationToken);
            dead.AddRange(unlisted.Select(name => FindDead(spec, discovered, name)));
        }

        // Accept dead nodes that are not in the spec only if etcd has no leader. If it has one, those nodes may be alive and providing its
        // quorum.
        if (health.Members is null && health.Up == 0)
        {
            spec = spec with { Nodes = [.. spec.Nodes.UnionBy(dead, node => node.Name)] };
        }

        await DataGuard.For(run, spec).CheckMembersAsync(health, cancellationToken);
        var withData = await MemberData.FindAsync(run.Ports.Fleet, run.Wanted.ActiveControlPlanes, health, cancellationToken);
        return new RestoreFacts
        {
            Spec = spec,
            Observed = observed,
            Health = health,
            Absent = absent with { Dead = dead },
            MembersWithData = [.. withData.Select(found => found.Member)],
            StartNode = RestoreNodeSelector.Choose([.. run.Wanted.ActiveControlPlanes], health, observed),
        };
    }

    /// <summary>Finds a dead control plane that is not in the spec.</summary>
    private static NodeSpec FindDead(ClusterSpec spec, List<UnknownControlPlane> discovered, string name)
    {
        if (discovered.Find(found => found.Node.Name == name) is { } named)
        {
            return named.Responds == true ? throw RestoreRefusals.NotDead(named.Node) : named.Node;
        }

        var known = discovered.Select(found => found.Node).Concat(spec.Nodes).Select(node => node.Name);
        var expected = $"one of {string.Join(", ", known.Take(20))}";
        throw new BadInputException([Diagnostic.ForFile("--dead", $"neither the spec nor Talos knows a node '{name}'", expected, null)]);
    }

    /// <summary>Adds the possible data sources and each control plane's role in the restore to the request.</summary>
    private static async Task<RestoreRequest> AddSourcesAsync(
        RunContext run,
        RestoreRequest request,
        RestoreFacts facts,
        CancellationToken cancellationToken
    )
    {
        var last = facts.LastRestore;
        var oldMembers = facts.Health.Nodes.Where(node => last?.IsOldMember(node) == true).Select(node => node.Node).ToList();
        var mayHaveSavedData = request.File is null && last?.Stage != RestoreStage.Finished;
        return request with
        {
            Unfinished = mayHaveSavedData ? await RestoreSource.FindUnfinishedAsync(run.Folder, cancellationToken) : null,
            Survivors = [.. facts.MembersWithData.Select(member => member.Node).Except(oldMembers)],
            OldMembers = oldMembers,
            Installed = [.. facts.Absent.ToInstall.Select(node => node.Name)],
            StartNode = facts.StartNode.Name,
            HadQuorum = facts.Health.HasQuorum,
        };
    }

    private static EtcdRestore CreateRestore(RunContext run, RestoreRequest request, RestoreFacts facts, RestoredHolders holders)
    {
        var installs = request.Installed.Count > 0;
        var acceptsOldData = request.Mode == RestoreMode.FinishOnly && facts.LastRestore?.IsUndoneBy(facts.Health.Nodes) == true;
        var blankWarnings = RestoreWarnings.ForBlankNodes(facts);

        // The plan is built from the phases, so it is assigned below. DataGuard reads the plan only when its phase runs.
        Plan? plan = null;
        var phases = new RunPhases([
            .. installs ? [BlankControlPlanes.Preflight] : Array.Empty<PhaseDefinition>(),
            // The restore waits for etcd's members and for all kubelets, so no firewall may drop their traffic.
            UpPhases.Phases.Single(phase => phase.Id == PhaseIds.Firewalls) with
            {
                Create = FirewallsPhase.ForRestore,
            },
            .. installs ? BlankControlPlanes.InstallPhases : [],
            new PhaseDefinition(
                RestorePlanner.Phase,
                "Start etcd from the snapshot",
                (desired, observed) => RestorePlanner.Plan(request, desired, observed),
                context => EtcdRestorePhase.For(context, request, DataGuard.For(context, facts.Spec, plan))
            ),
            new PhaseDefinition(PhaseIds.Etcd, "etcd members", null, EtcdPhase.For),
            new PhaseDefinition(PhaseIds.ControlPlane, "Kubernetes control plane", null, ControlPlanePhase.For),
            .. holders.Phases,
            new PhaseDefinition("heartbeats", "Kubelets report again", null, HeartbeatsPhase.For),
            new PhaseDefinition("restart-cilium", "Restart Cilium", (_, _) => RestorePlanner.PlanCiliumRestart(), CiliumRestartPhase.For),
            new PhaseDefinition(PhaseIds.Nodes, "Nodes ready", null, RestoredNodesPhase.For),
            new PhaseDefinition("finish-restore", "Record the restore", null, context => FinishRestorePhase.For(context, acceptsOldData)),
        ])
        {
            Work = new("etcd restore") { LeavesSpec = true },
            Remaining = (_, _) => new Plan([], blankWarnings),
        };
        string[] warnings =
        [
            .. RestoreWarnings.ForData(request, facts, run.Desired),
            .. RestoreWarnings.ForDeadControlPlanes(facts),
            .. acceptsOldData ? [RestoreWarnings.ForReplacedData(facts.LastRestore!.Node)] : Array.Empty<string>(),
            .. holders.Warnings,
            .. blankWarnings,
            .. RestoreWarnings.ForUnreachable(run.Wanted.ActiveNodes.Select(node => run.Facts.Nodes[node.Name])),
        ];
        plan = new Plan(phases.Plan(run.Wanted, run.Facts.Snapshot()), warnings);
        return new EtcdRestore(phases, plan, run.Wanted)
        {
            Installs = installs,
            Dead = request.Dead,
            WasFinished = facts.IsAlreadyFinished(request),
        };
    }
}
