using System.Globalization;
using Slipway.Core.Files;

namespace Slipway.Core.Journal;

/// <summary>Moves a previous cluster's records aside, so that a new cluster neither resumes nor rolls back to its runs.</summary>
internal sealed class StateArchive(StateFolder folder, DateTimeOffset now)
{
    /// <summary>The archive directory, which <see cref="MoveRecords"/> creates.</summary>
    public StateFolder Target { get; } =
        new(Path.Combine(folder.Path, "previous", now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture)));

    public void MoveRecords()
    {
        PrivateFiles.EnsureFolder(Target.Path);
        // Move the bootstrap record last, so that repeating the command finishes an interrupted move.
        string[] records =
        [
            folder.Runs,
            folder.Kubeconfig,
            folder.Talosconfig,
            folder.UpgradeRecord,
            folder.ValidatorRecord,
            folder.RestartRecord,
            folder.ResetRecord,
            folder.RestoreRecord,
            folder.BootstrapRecord,
        ];
        foreach (var path in records.Where(Path.Exists))
        {
            // Directory.Move also moves files.
            PrivateFiles.Guard(path, () => Directory.Move(path, Path.Combine(Target.Path, Path.GetFileName(path))));
        }
    }
}
