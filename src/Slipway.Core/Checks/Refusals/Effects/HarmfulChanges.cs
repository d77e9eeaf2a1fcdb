using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;

namespace Slipway.Core.Refusals.Effects;

/// <summary>Ends a run before it makes a change that the cluster would not survive.</summary>
internal static class HarmfulChanges
{
    private const int MostHints = 4;

    /// <exception cref="SlipwayException">Unsafe: the first of them; its message has the others too.</exception>
    public static void ThrowIfAny(DesiredState desired, IFacts latest) => ThrowIfAny(ChangeRefusals.Find(desired, latest.Snapshot()));

    /// <inheritdoc cref="ThrowIfAny(DesiredState, IFacts)"/>
    public static void ThrowIfAny(IReadOnlyList<ChangeRefusal> refusals)
    {
        if (refusals.Count == 0)
        {
            return;
        }

        var first = refusals[0];
        throw new SlipwayException(FailureReason.Unsafe, string.Join("; ", refusals))
        {
            Node = first.Nodes.Count > 0 ? first.Nodes[0] : null,
            Expected = first.Expected,
            Found = first.Found,
            // A hint may end with a patch that is to be copied.
            Hint = $"nothing was changed; {string.Join(" And: ", refusals.Select(refusal => refusal.Hint).Distinct().Take(MostHints))}",
        };
    }
}
