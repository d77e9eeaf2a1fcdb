using System.ComponentModel;
using System.Globalization;

namespace Slipway.Core.Configs;

/// <summary>
/// How a network change of a running node is tested: Talos activates the config for a limited time and reverts it unless it is confirmed.
/// </summary>
/// <param name="Refusal">Why the change cannot be tested, as a sentence fragment; null if it can.</param>
/// <param name="AheadOfReboot">
/// True if the network change is tested and confirmed on its own, before the changes that need a reboot (see <see cref="NetworkFirst"/>).
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NetworkTrial(TimeSpan Length, string? Refusal, bool AheadOfReboot = false)
{
    /// <summary>The default length of a trial, which is the same as in Talos (constants.ConfigTryTimeout).</summary>
    public static TimeSpan Usual { get; } = TimeSpan.FromMinutes(1);

    /// <summary>Returns the trial for these changes, or null if none of them affects the network.</summary>
    /// <param name="canGoFirst">Returns whether the network can be changed separately. Called only if other changes need a reboot.</param>
    public static NetworkTrial? For(IReadOnlyList<ConfigChange> changes, ActionCost cost, ReleaseVersion? talos, Func<bool> canGoFirst)
    {
        if (!changes.Any(NetworkChanges.Touches))
        {
            return null;
        }

        // Talos' try mode accepts only changes that apply immediately. A reboot would end the trial before it could be confirmed.
        if (cost != ActionCost.Reboot || canGoFirst())
        {
            return new NetworkTrial(Usual, null, AheadOfReboot: cost == ActionCost.Reboot);
        }

        var others = changes
            .Where(change => ApplyCost.NeedsReboot(change, talos))
            .Select(change => change.Path.Length > 0 ? change.Path : change.Document)
            .Take(3);
        return new NetworkTrial(Usual, $"it belongs to changes that need a reboot ({string.Join(", ", others)})");
    }

    /// <summary>The note that a plan prints beside each network change.</summary>
    public string Note =>
        Refusal is null
            ? string.Create(CultureInfo.InvariantCulture, $"tested for {Length.TotalMinutes:0.#}m first")
            : "cannot be tested first";
}
