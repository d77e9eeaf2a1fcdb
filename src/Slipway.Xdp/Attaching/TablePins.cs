using System.Globalization;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Loading;

namespace Slipway.Xdp.Attaching;

/// <summary>
/// Pins the node's tables as a numbered set. A new set is pinned completely before the old one is deleted, and incomplete sets are ignored,
/// so a killed agent leaves either the old or the new set.
/// </summary>
internal sealed class TablePins(string folder)
{
    private const string Prefix = "tables-";

    /// <summary>
    /// Opens the newest complete set, by map name, and deletes all other sets. Returns an empty result if no set is complete.
    /// </summary>
    public IReadOnlyDictionary<string, FileDescriptor> Open()
    {
        Dictionary<string, FileDescriptor> found = [];
        foreach (var set in Sets().OrderDescending())
        {
            if (found.Count > 0 || TryOpen(set) is not { } whole)
            {
                Drop(set);
                continue;
            }

            found = whole;
        }

        return found;
    }

    /// <summary>Pins these maps as a new set and deletes the older sets.</summary>
    public void Keep(IReadOnlyDictionary<string, FileDescriptor> maps)
    {
        var old = Sets();
        var next = old.DefaultIfEmpty().Max() + 1;
        Directory.CreateDirectory(PathOf(next));
        foreach (var name in MapNames.Shared)
        {
            PinFile.Make(maps[name], PinOf(next, name));
        }

        old.ForEach(Drop);
    }

    public void Clear() => Sets().ForEach(Drop);

    private List<int> Sets() =>
        [
            .. Directory
                .EnumerateDirectories(folder, Prefix + "*")
                .Select(path =>
                    int.TryParse(Path.GetFileName(path).AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var set)
                        ? set
                        : 0
                )
                .Where(set => set > 0),
        ];

    private Dictionary<string, FileDescriptor>? TryOpen(int set)
    {
        var found = new Dictionary<string, FileDescriptor>(StringComparer.Ordinal);
        foreach (var name in MapNames.Shared)
        {
            if (Bpf.OpenPin(PinOf(set, name)) is { } map)
            {
                found[name] = map;
            }
        }

        if (found.Count == MapNames.Shared.Count)
        {
            return found;
        }

        foreach (var map in found.Values)
        {
            map.Dispose();
        }

        return null;
    }

    private void Drop(int set)
    {
        foreach (var pin in Directory.GetFiles(PathOf(set)))
        {
            File.Delete(pin);
        }

        Directory.Delete(PathOf(set));
    }

    private string PathOf(int set) => Path.Combine(folder, Prefix + set.ToString(CultureInfo.InvariantCulture));

    private string PinOf(int set, string map) => Path.Combine(PathOf(set), MapNames.PinName(map));
}
