using Slipway.Xdp.Loading;

namespace Slipway.Xdp.Attaching;

/// <summary>Where the filter is attached on an interface, and why a better hook was not used.</summary>
/// <param name="Variant">Variant of the filter's program that runs; null where none does.</param>
/// <param name="Owner">
/// The application that occupies the XDP slot. If the filter is chained, this is the application whose program runs after the filter.
/// </param>
/// <param name="Why">The human-readable reason for this hook; empty if it is the best one.</param>
/// <param name="Steps">One human-readable line for each attempt.</param>
public sealed record AttachReport(AttachPlace Place, ProgramVariant? Variant, SlotOwner Owner, string Why, IReadOnlyList<string> Steps)
{
    /// <summary>The program's name; empty where none runs.</summary>
    public string Program => Variant is { } variant ? ProgramNames.ForVariant(variant) : "";
}
