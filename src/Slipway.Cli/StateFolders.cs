using Slipway.Cli.Commands;
using Slipway.Core.Journal;

namespace Slipway.Cli;

/// <summary>Folder for journals, logs and access files of a cluster.</summary>
internal static class StateFolders
{
    /// <summary>
    /// Marks a rehearsal's copy of a user's spec. It has the real cluster's name, and so must not share its state folder.
    /// </summary>
    public const string PracticeMark = ".practice";

    private const string Name = ".slipway";

    /// <summary>--state-dir, $SLIPWAY_STATE_DIR, or .slipway beside the spec.</summary>
    public static StateFolder Find(CommandContext context)
    {
        var spec = context.Settings.File is null or "-" ? GlobalOptions.DefaultFile : context.Settings.File;
        var beside = Path.GetDirectoryName(context.FullPath(spec)) ?? context.Environment.WorkingFolder;
        return context.Settings.StateFolder is { } given && !File.Exists(Path.Combine(beside, PracticeMark))
            ? new StateFolder(context.FullPath(given))
            : new StateFolder(Path.Combine(beside, Name));
    }
}
