using System.Collections.Concurrent;
using Slipway.Core.Reporting;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Asks every node that is to get a config whether it would take it, and tells all refusals at once. Nothing is changed.
/// A node that will run another Talos by the time it gets its config cannot know, and is not asked. Nor is one whose config in force is
/// not the saved one: if it is on trial, Talos would end the trial at the question, and never go back.
/// </summary>
internal sealed class ConfigDryRun(ITalosFleet fleet, DesiredState desired, IFacts latest, RunLog log, RunClock clock) : IPreflightCheck
{
    public static ConfigDryRun For(RunContext run) => new(run.Ports.Fleet, run.Wanted, run.Facts, run.Log, run.Clock);

    /// <exception cref="SlipwayException">Preflight: at least one node refuses its config.</exception>
    public Task RunAsync(CancellationToken cancellationToken)
    {
        ThrowIfRefused();
        return RunAsync(desired.ActiveNodes, cancellationToken);
    }

    /// <summary>
    /// The question carries the cluster's keys, which a blank machine gets only after the approval.
    /// A node whose network changes is left out too: a plan takes no lock, and another run may be about to begin that trial.
    /// </summary>
    public Task PreviewAsync(Plan plan, CancellationToken cancellationToken)
    {
        ThrowIfRefused();
        return RunAsync([.. desired.ActiveNodes.Where(MayBeAsked)], cancellationToken);

        bool MayBeAsked(NodeSpec node) =>
            latest.Nodes[node.Name].Mode == NodeMode.Configured
            && !plan.Actions.Any(action => action.Target == node.Name && action.Trial is not null);
    }

    /// <summary>Known before the first change, so that no node is changed beside one that is refused.</summary>
    public void ThrowIfRefused() => ThrowIfUntested(ConfigPlanner.Untried(desired, latest.Snapshot()), clock.Options);

    /// <exception cref="SlipwayException">Unsafe: a node's network would change untried, and nobody allowed it.</exception>
    public static void ThrowIfUntested(IEnumerable<PlannedAction> actions, RunOptions options)
    {
        if (FindUntested(actions, options) is { } untested)
        {
            throw untested;
        }
    }

    /// <returns>The refusal of <see cref="ThrowIfUntested"/>.</returns>
    public static SlipwayException? FindUntested(IEnumerable<PlannedAction> actions, RunOptions options) =>
        !options.MayLoseNodes && actions.FirstOrDefault(action => action.Trial is { Refusal: not null }) is { } untested
            ? Untested(untested)
            : null;

    /// <summary>Asks some nodes, whatever way the config will take to them.</summary>
    /// <inheritdoc cref="RunAsync(CancellationToken)"/>
    public async Task RunAsync(IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        var refusals = new ConcurrentDictionary<string, SlipwayException>();
        await Parallel.ForEachAsync(SelectTestable(nodes), clock.Parallel(cancellationToken), async (node, token) =>
        {
            try
            {
                await AskAsync(node, token);
            }
            catch (SlipwayException error) when (error.Reason == FailureReason.Rejected)
            {
                refusals[node.Name] = error;
            }
            catch (SlipwayException error) when (error.Reason != FailureReason.Unsafe)
            {
                // The phase that sends the config waits for the node, and knows what to do when it stays away.
                log.Notice($"{node.Name}: could not test the config on the node: {error.Message}", warning: true);
            }
        });
        if (!refusals.IsEmpty)
        {
            throw Refused([
                .. desired.ActiveNodes.Where(node => refusals.ContainsKey(node.Name)).Select(node => (node, refusals[node.Name])),
            ]);
        }
    }

    /// <summary>Selects the nodes that are to get a config, and that can test it now.</summary>
    private IEnumerable<NodeSpec> SelectTestable(IReadOnlyList<NodeSpec> nodes)
    {
        var observed = latest.Snapshot();
        var gettingConfig = ConfigPlanner
            .ControlPlanes(desired, observed)
            .Concat(ConfigPlanner.Workers(desired, observed))
            .Select(action => action.Target)
            .ToHashSet();
        return nodes.Where(node =>
            gettingConfig.Contains(node.Name)
            && RunsSavedConfig(observed.Nodes[node.Name])
            && RunsTargetVersionOrIsBlank(node, observed.Nodes[node.Name])
        );
    }

    /// <summary>Any other active config may be on trial. A dry run would end that trial, and Talos would never roll it back.</summary>
    private static bool RunsSavedConfig(NodeObservation seen) => seen is { ActiveConfig: null };

    /// <summary>A node that is upgraded first cannot tell whether its next Talos version accepts the config.</summary>
    private bool RunsTargetVersionOrIsBlank(NodeSpec node, NodeObservation seen) =>
        seen.Mode == NodeMode.Maintenance || seen.Talos == desired.Spec.TalosOf(node);

    private async Task AskAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var seen = latest.Nodes[node.Name];
        await fleet
            .Node(node)
            .ApplyConfigurationAsync(
                new ApplyRequest(
                    ConfigPlanner.Wanted(desired, node, seen),
                    ApplyMode.Auto,
                    seen.Mode == NodeMode.Maintenance,
                    DryRun: true,
                    Fingerprint: seen.Fingerprint
                ),
                cancellationToken
            );
    }

    private static SlipwayException Untested(PlannedAction action) =>
        new(FailureReason.Unsafe, $"{action.Target}: this network change cannot be tested first, because {action.Trial!.Refusal}")
        {
            Node = action.Target,
            Expected = "a network change that Talos can revert by itself when the node does not respond",
            Found = string.Join(
                ", ",
                action.Changes.Where(NetworkChanges.Touches).Select(change => $"{change.Document} {change.Path}".TrimEnd()).Take(5)
            ),
            Hint =
                "nothing was sent to the node; "
                + (
                    action.Cost == ActionCost.Install
                        ? $"first apply the change with 'slipway up --node {action.Target}', which tests it, or remove it from the spec"
                        : "apply the network change and the other changes in separate runs"
                )
                + ", or add --allow-untested-network-change if you can reach its console",
        };

    private static SlipwayException Refused(IReadOnlyList<(NodeSpec Node, SlipwayException Error)> refusals)
    {
        var (node, first) = refusals[0];
        var reasons = refusals
            .GroupBy(refusal => refusal.Error.Found ?? refusal.Error.Message, refusal => refusal.Node.Name)
            .Select(same => $"{ShortList.Names([.. same], 5)}: {same.Key}");
        var told = string.Join("; ", reasons);
        return new SlipwayException(
            FailureReason.Preflight,
            $"{refusals.Count} {(refusals.Count == 1 ? "node rejects its" : "nodes reject their")} machine config: {told}",
            first
        )
        {
            Node = node.Name,
            Expected = "every node accepts its config",
            Found = first.Found,
            Hint = $"no node was changed; 'slipway config render --node {node.Name}' prints the config with your patches applied",
        };
    }
}
