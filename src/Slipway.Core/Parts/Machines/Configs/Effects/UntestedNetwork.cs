using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Configs.Effects;

/// <summary>The refusal of a network change that Talos cannot try.</summary>
internal static class UntestedNetwork
{
    /// <summary>Known before the first change, so that no node is changed beside one that is refused.</summary>
    /// <exception cref="SlipwayException">Unsafe: a node's network would change untried, and nobody allowed it.</exception>
    public static void ThrowIfAny(DesiredState desired, IFacts latest, RunOptions options)
    {
        if (!options.MayLoseNodes && ConfigPlanner.Untried(desired, latest.Snapshot()).FirstOrDefault() is { } action)
        {
            throw Refuse(action);
        }
    }

    public static SlipwayException Refuse(PlannedAction action) =>
        new(FailureReason.Unsafe, $"{action.Target}: this network change cannot be tested first, because {action.Trial!.Refusal}")
        {
            Node = action.Target,
            Expected = "a network change that Talos can revert by itself when the node does not answer",
            Found = string.Join(
                ", ",
                action.Changes.Where(NetworkChanges.Touches).Select(change => $"{change.Document} {change.Path}".TrimEnd()).Take(5)
            ),
            Hint =
                "nothing was sent to the node; apply the network change and the other changes in separate runs, or add "
                + "--allow-untested-network-change if you can reach its console",
        };
}
