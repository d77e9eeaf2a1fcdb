using Slipway.Cli.Commands;
using Slipway.Core.Journal;

namespace Slipway.Cli;

/// <summary>Finds the folder for a cluster's journals, logs and access files.</summary>
internal static class StateFolders
{
    /// <summary>
    /// Name of the file that marks a rehearsal's copy of a spec. The copy has the real cluster's name, so it must not use the same state
    /// folder.
    /// </summary>
    public const string PracticeMark = ".practice";

    private const string Name = ".slipway";

    /// <summary>
    /// Returns the folder from --state-dir or $SLIPWAY_STATE_DIR, or else .slipway next to the spec. A rehearsal's spec always uses
    /// .slipway.
    /// </summary>
    public static StateFolder Find(CommandContext context)
    {
        var spec = context.Settings.File is null or "-" ? GlobalOptions.DefaultFile : context.Settings.File;
        var beside = Path.GetDirectoryName(context.FullPath(spec)) ?? context.Environment.WorkingFolder;
        return context.Settings.StateFolder is { } given && !File.Exists(Path.Combine(beside, PracticeMark))
            ? new StateFolder(context.FullPath(given))
            : new StateFolder(Path.Combine(beside, Name));
    }
}
