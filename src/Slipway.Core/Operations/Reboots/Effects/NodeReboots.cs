using System.ComponentModel;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Reboots.Effects;

/// <summary>A run that reboots nodes and changes nothing else.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeReboots(RunPhases Phases, Plan Plan)
{
    /// <summary>Observes the nodes and plans their reboots. Changes nothing.</summary>
    /// <exception cref="SlipwayException">Unreachable: one of the nodes cannot receive a reboot request.</exception>
    public static async Task<NodeReboots> PrepareAsync(RunContext run, IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        await ObserveAsync(run, nodes, cancellationToken);
        return await CreateAsync(run, nodes, entry: null, cancellationToken);
    }

    /// <summary>Plans a reboot into the system that a node ran before its last upgrade.</summary>
    /// <exception cref="SlipwayException">Unsafe: that system has failed, or cannot read the node's config or etcd's data.</exception>
    public static async Task<NodeReboots> PrepareOtherEntryAsync(RunContext run, NodeSpec node, CancellationToken cancellationToken)
    {
        await ObserveAsync(run, [node], cancellationToken);
        LocalFacts.For(run).Observe();
        await KubernetesFacts.For(run).ObserveAsync(cancellationToken);
        var seen = run.Facts.Nodes[node.Name];
        var other = BootRollback.FindOther(node, seen, run.Facts.Local, FindPreviousTalos(run.Folder, node, seen));
        if (other.Talos is { } former)
        {
            if (BootRollback.HasOlderEtcd(node, seen, other) == true)
            {
                var members = run.Wanted.ActiveControlPlanes.Where(member => member.Name != node.Name).ToList();
                await NodeFacts.For(run).ObserveAsync(members, ObservationDepth.Full, cancellationToken);
                BootRollback.ThrowIfEtcdMoved(node, seen, former, members.Select(member => run.Facts.Nodes[member.Name]));
            }

            BootRollback.ThrowIfUnreadable(node, seen, former);
        }

        return await CreateAsync(run, [node], other, cancellationToken);
    }

    /// <summary>Finds the Talos version before the last upgrade; null if no journal has it, or if the node already runs it.</summary>
    private static ReleaseVersion? FindPreviousTalos(StateFolder folder, NodeSpec node, NodeObservation seen)
    {
        var previous = JournalReader
            .Runs(folder)
            .Reverse()
            .Select(run => FormerFiles.Read(run).Talos.GetValueOrDefault(node.Name))
            .FirstOrDefault(talos => talos is not null);
        return previous == seen.Talos ? null : previous;
    }

    private static async Task ObserveAsync(RunContext run, IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        await NodeFacts.For(run).ObserveAsync(nodes, ObservationDepth.Full, cancellationToken);
        var unavailable = nodes.Select(node => run.Facts.Nodes[node.Name]).Where(seen => seen.Mode != NodeMode.Configured).ToList();
        if (unavailable.Count > 0)
        {
            var first = nodes.Where(node => node.Name == unavailable[0].Name).ToList();
            var condition = (await NodeOverview.ObserveConditionsAsync(run, first, cancellationToken))[0];
            throw new SlipwayException(
                unavailable[0].Failure?.Reason ?? FailureReason.MaintenanceMode,
                $"no node was rebooted: {string.Join(", ", unavailable.Select(seen => seen.Name))} cannot be asked to"
            )
            {
                Node = unavailable[0].Name,
                Expected = "nodes that respond and have their config",
                Found = condition.State == NodeState.Unknown ? unavailable[0].Failure?.Message : condition.Problem,
                Step = condition.Advice?.Step,
            };
        }

        await NodeConnector.For(run).ThrowIfAnyIsOtherAsync(nodes, cancellationToken);
    }

    private static async Task<NodeReboots> CreateAsync(
        RunContext run,
        IReadOnlyList<NodeSpec> nodes,
        OtherBootEntry? entry,
        CancellationToken cancellationToken
    )
    {
        var names = nodes.Select(node => node.Name).ToHashSet();
        var phases = new RunPhases(
            new PhaseDefinition(
                RebootPlanner.Phase,
                entry is null ? "Reboot nodes" : "Boot the previous system",
                (desired, observed) => RebootPlanner.Plan(names, entry, !run.Options.Drain.Skip, desired, observed),
                run => RebootPhase.For(run, names, entry)
            )
        )
        {
            Work = entry is null ? new("reboot") : new("rollback --boot") { LeavesSpec = true },
        };
        var facts = await SpareFacts.ObserveAsync(run, names, cancellationToken);
        return new NodeReboots(phases, new Plan(phases.Plan(run.Wanted, facts), []));
    }
}
