using System.ComponentModel;

namespace Slipway.Core.Journal;

/// <summary>Where everything that Slipway keeps of one cluster lies on this machine. The folder has mode 0700.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StateFolder(string path)
{
    public string Path { get; } = System.IO.Path.GetFullPath(path);

    public string Kubeconfig => System.IO.Path.Combine(Path, "kubeconfig");

    public string Talosconfig => System.IO.Path.Combine(Path, "talosconfig");

    /// <summary>One folder a run, named by its start in UTC.</summary>
    public string Runs => System.IO.Path.Combine(Path, "runs");

    /// <summary>helm's caches, kept out of the operator's home.</summary>
    public string HelmHome => System.IO.Path.Combine(Path, "helm");

    /// <summary>Tells this folder from those on other machines.</summary>
    internal string Location => $"{Environment.MachineName}:{Path}";

    internal string BootstrapRecord => System.IO.Path.Combine(Path, "bootstrap.json");

    internal string UpgradeRecord => System.IO.Path.Combine(Path, "upgrades.json");

    internal string ValidatorRecord => System.IO.Path.Combine(Path, "validators.json");

    /// <summary>This file lists the validators that worked until a run stopped them, and were not seen to catch up since.</summary>
    internal string RestartRecord => System.IO.Path.Combine(Path, "restarts.json");

    internal string RestoreRecord => System.IO.Path.Combine(Path, "restore.json");

    internal string ResetRecord => System.IO.Path.Combine(Path, "resets.json");

    /// <summary>Tells this folder's runs from those of others.</summary>
    internal string Id => System.IO.Path.Combine(Path, "id");

    internal string Lock => System.IO.Path.Combine(Path, "lock");
}
