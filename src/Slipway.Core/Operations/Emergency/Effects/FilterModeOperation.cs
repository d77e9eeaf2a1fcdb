using System.ComponentModel;
using Slipway.Core.Failures;
using Slipway.Core.Filter;
using Slipway.Core.Layouts;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Core.Operating;

/// <summary>'slipway xdp mode': a run of 'up' for a spec in which only the filter's mode is new.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FilterModeOperation
{
    /// <summary>The change of the spec, from which the runner's desired state is to be built.</summary>
    /// <exception cref="BadInputException">The text has no place for the mode.</exception>
    public static SpecEdit Edit(SpecSource source, FilterMode mode)
    {
        var line = $"write 'xdp: {{mode: {mode.ToString().ToLowerInvariant()}}}'";
        return source.Edit(SpecText.WithXdpMode(source.File, source.Text, mode), line)
            ?? throw (
                source.Path is null
                    ? Bad("-", "cannot be standard input: the new mode is written to the spec", "-f cluster.yaml")
                    : Bad(
                        source.File,
                        "could not find where to write the mode",
                        "a mapping 'xdp' with the key 'mode'",
                        $"{line} yourself, and run 'slipway up'"
                    )
            );
    }

    public static Operation Create(SpecSource source, FilterMode mode) =>
        async (readOnly, cancellationToken) =>
        {
            ThrowIfImpossible(source.File, readOnly.Desired.Spec, mode);
            var up = await UpOperation.Create()(readOnly, cancellationToken);
            // The spec is written before the run, so every refusal has to come before that.
            return up with
            {
                Refusal = FindOtherChange(up.Plan, mode) ?? up.Refusal,
                RunRefusesItself = false,
                Begin = Edit(source, mode).Write,
            };
        };

    private static void ThrowIfImpossible(string file, ClusterSpec spec, FilterMode mode)
    {
        if (mode is FilterMode.Enforce or FilterMode.Guard && spec.Xdp.Stake is null)
        {
            throw Bad(
                file,
                $"xdp.mode: {mode.ToString().ToLowerInvariant()} needs a stake source: without one the filter cannot recognize validators "
                    + "and would drop their packets",
                "xdp.stake with 'rpc' or 'file'",
                "'stake: {rpc: \"http://127.0.0.1:8899\"}' uses the validator on each node, which needs --full-rpc-api"
            );
        }

        if (mode != FilterMode.Off && !spec.Nodes.Any(node => AgentConfigJson.IsWanted(spec, node)))
        {
            throw Bad(file, "no node in the spec is marked as a validator, so no node has the filter", "a node with a validator's profile");
        }
    }

    /// <summary>Changing the filter mode must not trigger other changes, such as a node upgrade.</summary>
    private static SlipwayException? FindOtherChange(Plan plan, FilterMode mode) =>
        plan.Actions.FirstOrDefault(action => !IsAllowed(action)) is { } other
            ? new SlipwayException(FailureReason.Unsafe, "more than the filter's mode would change")
            {
                Expected = "a cluster that matches the spec, except for the mode",
                Found = $"{other.Target}: {other.Summary}",
                Hint =
                    $"write 'xdp: {{mode: {mode.ToString().ToLowerInvariant()}}}' into the spec; 'slipway plan' shows all changes; "
                    + "'slipway up' applies them",
            }
            : null;

    private static bool IsAllowed(PlannedAction action) =>
        action switch
        {
            // Access files are only on this machine.
            { Phase: PhaseIds.Access } => true,
            { Kind: ActionKind.Execute, Summary: FilterSettings.Restart } => true,
            _ => action.Changes.Count > 0 && action.Changes.All(change => change.Document == FilterSettings.Document),
        };

    private static BadInputException Bad(string name, string message, string expected, string? hint = null) =>
        new([Diagnostic.ForFile(name, message, expected, hint)]);
}
