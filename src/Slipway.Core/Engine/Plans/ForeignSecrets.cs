using System.ComponentModel;

namespace Slipway.Core.Secrets;

/// <summary>Detects secrets that are missing or belong to another cluster. Every node then denies access for that one reason.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ForeignSecrets
{
    /// <summary>Returns the problem and its fix, or null if the secrets match the nodes or no node reveals a mismatch.</summary>
    public static string? Problem(DesiredState desired, ObservedState observed) =>
        Advise(desired, observed) is { } advice ? $"{advice.Cause}; {advice.Step}" : null;

    /// <inheritdoc cref="Problem"/>
    internal static Advice? Advise(DesiredState desired, ObservedState observed)
    {
        var seen = desired.ActiveNodes.Select(node => observed.Nodes.GetValueOrDefault(node.Name)).OfType<NodeObservation>().ToList();
        var foreign = seen.Where(IsForeign).ToList();
        if (foreign.Count == 0 || (observed.Local.HasSecrets && seen.Any(node => node.Mode != NodeMode.Unreachable)))
        {
            return null;
        }

        var names = ShortList.Names([.. foreign.Select(node => node.Name)], 5);
        var belong = foreign.Count == 1 ? "belongs" : "belong";
        if (!observed.Local.HasSecrets)
        {
            return new($"{desired.Spec.SecretsFile} does not exist, but {names} {belong} to a cluster", MissingSecrets.Step);
        }

        return new(
            $"{desired.Spec.SecretsFile} does not match the cluster of {names}",
            NextStep.Do(
                new ManualStep.RestoreSecrets(),
                $"use the secrets of that cluster, or correct the nodes' addresses; {CaRotation.WayOn}"
            )
        );
    }

    internal static bool IsForeign(NodeObservation? seen) => seen?.Failure is { IsOfOtherCluster: true };
}
