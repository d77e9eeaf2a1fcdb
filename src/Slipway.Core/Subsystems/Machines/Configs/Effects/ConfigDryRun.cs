using System.Collections.Concurrent;
using Slipway.Core.Reporting;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Validates each pending config on its node with a dry run, and reports all rejections at once. It skips nodes that will be upgraded
/// before they get their config. It also skips nodes whose active config differs from the saved config: they may be in Talos' try mode, and
/// a dry run would cancel the automatic rollback.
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
    /// Runs the dry runs for a plan that is not approved yet. It skips blank machines, because the config contains the cluster's keys. It
    /// also skips nodes with a network change: planning takes no lock, so another run may be about to test that change in try mode.
    /// </summary>
    public Task PreviewAsync(Plan plan, CancellationToken cancellationToken)
    {
        ThrowIfRefused();
        return RunAsync([.. desired.ActiveNodes.Where(MayBeAsked)], cancellationToken);

        bool MayBeAsked(NodeSpec node) =>
            latest.Nodes[node.Name].Mode == NodeMode.Configured
            && !plan.Actions.Any(action => action.Target == node.Name && action.Trial is not null);
    }

    /// <summary>
    /// Refuses untestable network changes before the first change, so that a run does not change some nodes and then refuse another.
    /// </summary>
    public void ThrowIfRefused() => ThrowIfUntested(ConfigPlanner.Untried(desired, latest.Snapshot()), clock.Options);

    /// <exception cref="SlipwayException">
    /// Unsafe: a network change cannot be tested first, and the operator has not allowed that.
    /// </exception>
    public static void ThrowIfUntested(IEnumerable<PlannedAction> actions, RunOptions options)
    {
        if (FindUntested(actions, options) is { } untested)
        {
            throw untested;
        }
    }

    /// <returns>The error that <see cref="ThrowIfUntested"/> would throw; null if there is none.</returns>
    public static SlipwayException? FindUntested(IEnumerable<PlannedAction> actions, RunOptions options) =>
        !options.MayLoseNodes && actions.FirstOrDefault(action => action.Trial is { Refusal: not null }) is { } untested
            ? Untested(untested)
            : null;

    /// <summary>Runs the dry run on the given nodes, without checking whether their network changes can be tested.</summary>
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
                // Only warn. The phase that sends the config waits for the node, and handles a node that stays unreachable.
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

    /// <summary>Selects the nodes that will get a config and can run a dry run now.</summary>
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

    /// <summary>
    /// True if the active config is the saved config. Otherwise the node may be in Talos' try mode, where a dry run would cancel the
    /// automatic rollback.
    /// </summary>
    private static bool RunsSavedConfig(NodeObservation seen) => seen is { ActiveConfig: null };

    /// <summary>
    /// True if the node is blank or runs the spec's Talos version. A node that is upgraded first cannot validate a config for its next
    /// version.
    /// </summary>
    private bool RunsTargetVersionOrIsBlank(NodeSpec node, NodeObservation seen) =>
        seen.Mode == NodeMode.Maintenance || seen.Talos == desired.Spec.TalosOf(node);

    private async Task AskAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var seen = latest.Nodes[node.Name];
        await fleet
            .Node(node)
            .ApplyConfigurationAsync(
                new ApplyRequest(
                    ConfigPlanner.Wanted(desired, node, latest.Snapshot()),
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
