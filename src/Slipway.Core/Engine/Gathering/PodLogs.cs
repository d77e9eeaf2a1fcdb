using System.Globalization;

namespace Slipway.Core.Observing.Effects;

/// <summary>Reads the logs that kubelet keeps for pods through the Talos API, which works while Kubernetes does not.</summary>
internal static class PodLogs
{
    public const string Folder = "/var/log/pods";

    /// <summary>Returns the paths of the log files of a container's last two starts, newest first.</summary>
    /// <param name="names">The files in the container's folder.</param>
    public static List<string> SelectLastStarts(string folder, IReadOnlyList<string> names) =>
        [.. names.Where(name => NumberOf(name) >= 0).OrderByDescending(NumberOf).Take(2).Select(name => $"{folder}/{name}")];

    /// <summary>Returns the last message of a control plane pod, or null if there is none or it cannot be read.</summary>
    public static async Task<string?> ReadLastMessageAsync(ITalosNode node, string component, CancellationToken cancellationToken)
    {
        var newest = "";
        try
        {
            var pods = (await node.ListFoldersAsync([Folder], cancellationToken)).GetValueOrDefault(Folder) ?? [];
            var own = pods.Where(name => name.StartsWith($"kube-system_{component}-", StringComparison.Ordinal));
            var containers = await node.ListFoldersAsync([.. own.Select(pod => $"{Folder}/{pod}/{component}")], cancellationToken);
            foreach (var path in containers.SelectMany(container => SelectLastStarts(container.Key, container.Value).Take(1)))
            {
                await node.ReadLinesAsync(path, KeepIfNewer, cancellationToken);
            }
        }
        catch (SlipwayException)
        {
            return null;
        }

        return newest.Split(' ', 4) is [_, _, _, var message] ? message : null;

        // Each line is "TIME STREAM TAG MESSAGE", so the newest line of several pods sorts last.
        void KeepIfNewer(string line)
        {
            if (string.CompareOrdinal(line, newest) > 0)
            {
                newest = line;
            }
        }
    }

    /// <summary>Returns the container restart count that kubelet uses as the log file's name, or -1 for a rotated file.</summary>
    private static int NumberOf(string name) =>
        name.EndsWith(".log", StringComparison.Ordinal)
        && int.TryParse(name.AsSpan(0, name.Length - ".log".Length), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : -1;
}
