using System.Globalization;
using Slipway.Core.Observing;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Drafting;

/// <summary>
/// Proposes empty disks of workers for a validator's data, as comments: only an operator knows what a disk is for. Talos overwrites no disk
/// that holds something.
/// </summary>
internal static class DraftDisks
{
    /// <summary>Bytes. Snapshots need the least room of a validator's data.</summary>
    private const ulong Smallest = 250_000_000_000;

    /// <summary>The ledger grows most.</summary>
    private static readonly string[] s_volumes = ["ledger", "accounts", "snapshots"];

    /// <param name="mark">The key and value that name a disk and no other; null when there is none.</param>
    public static void Write(DraftLines lines, DraftNode node, Func<DiskObservation, (string Key, string Value)?> mark)
    {
        var system = InstallDiskGuess.Choose(node.Observation.Disks);
        var proposed = node
            .Observation.Disks.Where(disk => disk != system && disk is { ReadOnly: false, Size: >= Smallest, Content: null or "" })
            .OrderByDescending(disk => disk.Size)
            .Select(mark)
            .OfType<(string Key, string Value)>()
            .Zip(s_volumes)
            .ToList();
        if (node.Role != NodeRole.Worker || proposed.Count == 0)
        {
            return;
        }

        lines.Comment(4, "A proposal for the empty disks; to use it, remove the '#' before 'disks:' and the lines below it.");
        lines.Append(4, "#disks:");
        foreach (var ((key, value), volume) in proposed)
        {
            lines.Append(4, string.Create(CultureInfo.InvariantCulture, $"#  {volume}: {{{key}: {YamlScalars.Write(value)}}}"));
        }
    }
}
