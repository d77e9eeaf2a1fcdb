using System.ComponentModel;

namespace Slipway.Core.Journal;

/// <summary>The paths in the local directory that stores Slipway's state for one cluster. The directory has mode 0700.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StateFolder(string path)
{
    public string Path { get; } = System.IO.Path.GetFullPath(path);

    public string Kubeconfig => System.IO.Path.Combine(Path, "kubeconfig");

    public string Talosconfig => System.IO.Path.Combine(Path, "talosconfig");

    /// <summary>Contains one directory per run, named after the run's start time in UTC.</summary>
    public string Runs => System.IO.Path.Combine(Path, "runs");

    /// <summary>Helm's cache directory, which is kept out of the operator's home directory.</summary>
    public string HelmHome => System.IO.Path.Combine(Path, "helm");

    /// <summary>The machine name and path, which distinguish this directory from those on other machines.</summary>
    internal string Location => $"{Environment.MachineName}:{Path}";

    internal string BootstrapRecord => System.IO.Path.Combine(Path, "bootstrap.json");

    internal string UpgradeRecord => System.IO.Path.Combine(Path, "upgrades.json");

    internal string ValidatorRecord => System.IO.Path.Combine(Path, "validators.json");

    /// <summary>
    /// The file that lists the validators that were healthy until a run stopped them, and have not been seen to catch up since.
    /// </summary>
    internal string RestartRecord => System.IO.Path.Combine(Path, "restarts.json");

    internal string RestoreRecord => System.IO.Path.Combine(Path, "restore.json");

    internal string ResetRecord => System.IO.Path.Combine(Path, "resets.json");

    /// <summary>The file with the ID that distinguishes this directory's runs from those of other state directories.</summary>
    internal string Id => System.IO.Path.Combine(Path, "id");

    internal string Lock => System.IO.Path.Combine(Path, "lock");
}
