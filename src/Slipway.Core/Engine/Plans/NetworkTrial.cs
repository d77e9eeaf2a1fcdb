using System.ComponentModel;
using System.Globalization;

namespace Slipway.Core.Configs;

/// <summary>
/// How a network change of a running node is tested: Talos activates the config for a limited time and reverts it unless it is confirmed.
/// </summary>
/// <param name="Refusal">Why it cannot be tried, as a half sentence; null when it can.</param>
/// <param name="AheadOfReboot">True when the new network is tried and kept by itself, and what needs a reboot follows (see
/// <see cref="NetworkFirst"/>).</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NetworkTrial(TimeSpan Length, string? Refusal, bool AheadOfReboot = false)
{
    /// <summary>Talos' own default (constants.ConfigTryTimeout).</summary>
    public static TimeSpan Usual { get; } = TimeSpan.FromMinutes(1);

    /// <summary>Null when no change touches the network.</summary>
    /// <param name="canGoFirst">Asked when other changes need a reboot: whether the network can be changed without them.</param>
    public static NetworkTrial? For(IReadOnlyList<ConfigChange> changes, ActionCost cost, ReleaseVersion? talos, Func<bool> canGoFirst)
    {
        if (!changes.Any(NetworkChanges.Touches))
        {
            return null;
        }

        // Talos tries nothing that it cannot apply at once; a reboot would end the trial before anybody could answer.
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
