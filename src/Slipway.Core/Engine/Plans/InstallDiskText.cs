namespace Slipway.Core.Planning;

/// <summary>
/// The parts of an install action's summary and consequences that name the install disk. Journals and JSON output keep these parts, but a
/// printed plan omits them if it already shows the disk.
/// </summary>
/// <param name="InSummary">The part of <see cref="PlannedAction.Summary"/> that names the disk.</param>
/// <param name="Consequence">The entry of <see cref="PlannedAction.Consequences"/> that says what happens to the disk.</param>
/// <param name="IsOverwritten">False if the disk already has Talos.</param>
internal sealed record InstallDiskText(string InSummary, string Consequence, bool IsOverwritten);
