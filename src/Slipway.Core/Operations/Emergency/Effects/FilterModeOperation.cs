using System.ComponentModel;
using Slipway.Core.Filter;
using Slipway.Core.Layouts;
using Slipway.Core.Leaving.Effects;

namespace Slipway.Core.Operating;

/// <summary>'slipway xdp mode': writes the mode to the spec and sends the filter's settings. Other changes stay pending.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FilterModeOperation
{
    private const string DaemonGoesOn =
        "a daemon that 'slipway xdp mode' has held goes on after this, and applies what else is new in its spec; 'slipway pause' holds it";

    /// <summary>Creates the spec edit. The runner's desired state must be built from the edited text.</summary>
    /// <exception cref="BadInputException">The mode cannot be written to the spec automatically.</exception>
    public static SpecEdit Edit(SpecSource source, FilterMode mode)
    {
        var line = $"write 'xdp: {{mode: {mode.ToString().ToLowerInvariant()}}}'";
        if (source.Edit(SpecText.WithXdpMode(source.File, source.Text, mode), line) is { } edit)
        {
            return edit;
        }

        if (source.Path is null)
        {
            throw OperationInput.Invalid("-", "cannot be standard input: the new mode is written to the spec", "-f cluster.yaml");
        }

        throw OperationInput.Invalid(
            source.File,
            "could not find where to write the mode",
            "a mapping 'xdp' with the key 'mode'",
            $"{line} yourself, and run 'slipway up'"
        );
    }

    public static Operation Create(SpecSource source, FilterMode mode) =>
        async (readOnly, cancellationToken) =>
        {
            var spec = readOnly.Desired.Spec;
            var name = mode.ToString().ToLowerInvariant();
            ThrowIfImpossible(source.File, spec, mode);
            var nodes = spec.Nodes.Where(node => mode == FilterMode.Off || AgentConfigJson.IsWanted(spec, node)).ToList();
            await FilterModePhase.For(readOnly, nodes).ObserveAsync(cancellationToken);
            var observed = readOnly.Facts.Snapshot();
            ThrowIfIgnored(source.File, spec, mode, nodes, observed);
            ThrowIfPatched(source.File, readOnly.Desired, mode, nodes);
            var seen = nodes.ConvertAll(node => observed.Nodes[node.Name]);
            var withoutFilter =
                mode == FilterMode.Off ? [] : seen.FindAll(one => (one.IsBlank || one.Config is not null) && !one.HasFilterExtension);
            var sent = FilterModePhase.Prepare(nodes, readOnly.Desired, observed).Plan;
            var plan = sent with
            {
                Warnings =
                [
                    .. FilterWarnings.FindWithoutUpgrade(readOnly.Desired, observed),
                    .. sent
                        .Actions.Where(action => MovesFilter(action, observed.Nodes[action.Target]))
                        .Select(action => DescribeMove(action.Target)),
                    .. withoutFilter.Select(one => $"{one.Name} has no filter yet, and gets it with 'slipway up'"),
                ],
            };
            var phases = new RunPhases([
                .. nodes.GroupBy(node => node.Role).OrderBy(role => role.Key).Select(role => Phase([.. role], role.Key)),
            ])
            {
                AlwaysRuns = true,
                Work = new(FormatCommand(mode))
                {
                    AppliesSpec = true,
                    Undoes = [FormatCommand(FilterMode.Observe), FormatCommand(FilterMode.Off)],
                },
            };
            return new Proposal(plan, phases)
            {
                // The spec is written before the run, so every refusal has to come before that.
                Refusal = withoutFilter.Count == nodes.Count ? NoFilter(name) : FindUnsettled(seen, name),
                Begin = Edit(source, mode).Write,
                Unchanged = ObserveSwitch.Unchanged,
                Notes = spec.Daemon.Policy == DaemonPolicy.Observe ? [] : [DaemonGoesOn],
            };
        };

    /// <summary>
    /// Formats the command that sets a mode. The text must not change: when this command pauses the daemon, the pause is stored under it.
    /// </summary>
    internal static string FormatCommand(FilterMode mode) => $"xdp mode {mode.ToString().ToLowerInvariant()}";

    private static PhaseDefinition Phase(IReadOnlyList<NodeSpec> nodes, NodeRole role) =>
        new(
            PhaseIds.ForRole(role),
            $"Send the filter's settings to {(role == NodeRole.Worker ? "workers" : "control planes")}",
            (desired, observed) => FilterModePhase.Prepare(nodes, desired, observed).Plan.Actions,
            run => FilterModePhase.For(run, nodes)
        );

    private static void ThrowIfImpossible(string file, ClusterSpec spec, FilterMode mode)
    {
        if (mode != FilterMode.Off && !spec.Nodes.Any(node => AgentConfigJson.IsWanted(spec, node)))
        {
            throw OperationInput.Invalid(
                file,
                "the spec has no validator node, so no node runs the XDP filter",
                "a node with a validator's profile"
            );
        }
    }

    /// <summary>Refuses a mode that would take effect on no node, because old agents without a stake source keep observing.</summary>
    private static void ThrowIfIgnored(string file, ClusterSpec spec, FilterMode mode, List<NodeSpec> nodes, ObservedState observed)
    {
        var wanted = spec.Xdp with { Mode = mode };
        var filtered = nodes.FindAll(node => observed.Nodes[node.Name].HasFilterExtension);
        var outdated = filtered.FindAll(node => FilterJudge.ExpectMode(wanted, observed.Nodes[node.Name].FilterVersion) != mode);
        if (outdated.Count > 0 && outdated.Count == filtered.Count)
        {
            throw OperationInput.Invalid(
                file,
                $"xdp.mode: {mode.ToString().ToLowerInvariant()} needs a stake source on "
                    + $"{string.Join(", ", outdated.Select(node => node.Name))}: an extension before 0.7.0 only observes without one",
                $"the extension {FilterExtension.Name} 0.7.0 or later, or xdp.stake with 'rpc' or 'file'",
                $"to upgrade the filter, {FilterProtection.SuggestUpgrade(spec, outdated[0])}; or set xdp.stake. Then repeat this command"
            );
        }
    }

    /// <summary>Refuses a mode that a config patch overrides. An import may create such a patch.</summary>
    private static void ThrowIfPatched(string file, DesiredState desired, FilterMode mode, List<NodeSpec> nodes)
    {
        var patched = nodes.FindAll(node => FilterSettings.ReadMode(desired.Configs[node.Name]) is { } rendered && rendered != mode);
        if (patched.Count > 0)
        {
            var line = $"\"mode\": \"{mode.ToString().ToLowerInvariant()}\"";
            throw OperationInput.Invalid(
                file,
                $"a config patch sets another mode for the XDP filter of {ShortList.Names([.. patched.Select(node => node.Name)], 3)}",
                line,
                $"write {line} in the patch that contains {FilterExtension.ConfigFile}, and repeat this command"
            );
        }
    }

    /// <summary>
    /// True if the action changes an active filter's ports or interfaces. These derive from other parts of the spec, which this run does
    /// not apply.
    /// </summary>
    private static bool MovesFilter(PlannedAction action, NodeObservation seen) =>
        FilterSettings.ReadMode(seen.Config!) is not (null or FilterMode.Off)
        && action.Changes.Any(change =>
            change.Path.Contains(".ports", StringComparison.Ordinal) || change.Path.Contains(".interfaces", StringComparison.Ordinal)
        );

    private static string DescribeMove(string node) =>
        $"the filter on {node} moves to the spec's ports and links; if the node does not have those yet, run 'slipway up' first";

    private static SlipwayException NoFilter(string mode) =>
        new(FailureReason.Unsafe, $"no node has the extension {FilterExtension.Name} yet") { Hint = SuggestUp(mode) };

    /// <summary>
    /// Returns a refusal if a node has a config that is staged or applied in try mode. Talos accepts only whole configs, so sending the
    /// filter's settings would activate or discard that config.
    /// </summary>
    private static SlipwayException? FindUnsettled(List<NodeObservation> seen, string mode) =>
        seen.Find(one => one is { HasFilterExtension: true, ActiveConfig: not null }) is { } node
            ? new(FailureReason.Unsafe, "a machine config is staged or being tested") { Node = node.Name, Hint = SuggestUp(mode) }
            : null;

    private static string SuggestUp(string mode) =>
        $"write 'xdp: {{mode: {mode}}}' into the spec; 'slipway plan' shows all changes; 'slipway up' applies them";
}
