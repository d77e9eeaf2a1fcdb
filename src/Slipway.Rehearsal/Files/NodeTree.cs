using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Files;

/// <summary>
/// The files of a rehearsed node that somebody may ask for: what its config, its image and its hardware make of them. Made when
/// asked for, since nobody looks at most nodes of a large rehearsal.
/// </summary>
internal static class NodeTree
{
    private static readonly string[] EmptyFolders = ["/opt", "/sys/fs/bpf", "/sys/fs/cgroup", "/system", "/usr"];

    /// <summary>Content by absolute path.</summary>
    /// <param name="wanted">The file or folder that is asked for. The many files of /sys are left out where it lies in /proc.</param>
    public static Dictionary<string, string> Render(RehearsedNode node, string wanted)
    {
        var files = new Dictionary<string, string>(StringComparer.Ordinal);
        ProcFiles.Add(node, files);
        if (!wanted.StartsWith("/proc/", StringComparison.Ordinal))
        {
            SysFiles.Add(node, files);
        }

        EtcFiles.Add(node, files);
        FilterFiles.Add(node, files);
        PodLogs.Add(node, files);
        foreach (var fault in node.Simulation.Faults.Where(fault => fault.Strikes(FaultKind.File, node.Info.Name)))
        {
            if (fault.Content is { } content)
            {
                files[fault.Path!] = content + "\n";
            }
            else
            {
                files.Remove(fault.Path!);
            }
        }

        return files;
    }

    /// <summary>A file, or a folder and all below it, each folder before its entries; empty when there is no such path.</summary>
    /// <returns>The content is null for a folder.</returns>
    public static IReadOnlyList<(string Path, string? Content)> Walk(RehearsedNode node, string root)
    {
        var prefix = root.TrimEnd('/') + "/";
        var found = new SortedDictionary<string, string?>(StringComparer.Ordinal);
        var files = Render(node, root).Select(file => (Path: file.Key, Content: (string?)file.Value));
        foreach (var (path, content) in files.Concat(EmptyFolders.Select(path => (Path: path, Content: (string?)null))))
        {
            if (path == root || path.StartsWith(prefix, StringComparison.Ordinal))
            {
                found[path] = content;
                for (var folder = Path.GetDirectoryName(path); folder?.Length >= root.Length; folder = Path.GetDirectoryName(folder))
                {
                    found.TryAdd(folder, null);
                }
            }
        }

        return [.. found.Select(entry => (entry.Key, entry.Value))];
    }
}
