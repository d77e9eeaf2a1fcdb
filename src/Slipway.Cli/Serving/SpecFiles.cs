using System.Collections.Concurrent;
using Slipway.Core.Files;

namespace Slipway.Cli.Serving;

/// <summary>
/// Detects changes to the files that a spec load read or found missing. It polls by path, because inotify misses renames, the symlink swap
/// with which Kubernetes updates a ConfigMap, and changes on network file systems.
/// </summary>
internal sealed class SpecFiles
{
    private readonly ConcurrentDictionary<string, string> _stamps = [];

    /// <summary>Starts tracking a file. Call this before reading the file, or a write in between would be missed.</summary>
    public void Add(string path) => _stamps.GetOrAdd(path, FileStatus.ReadStamp);

    public bool HaveChanged() => _stamps.Any(file => FileStatus.ReadStamp(file.Key) != file.Value);
}
