using System.Formats.Tar;
using Slipway.Extension.Checking;

namespace Slipway.Extension.Oci;

/// <summary>
/// Writes reproducible tar archives: no times or owners, entries sorted by name, Ustar format (.NET's Pax format contains the process id).
/// </summary>
internal static class ReproducibleTar
{
    private const UnixFileMode FileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode Executable = FileMode | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    public static void Write(Stream target, IEnumerable<TarFile> files)
    {
        var all = files.ToList();
        using var writer = new TarWriter(target, TarEntryFormat.Ustar, leaveOpen: true);
        foreach (
            var folder in all.SelectMany(file => TarNames.Above(file.Path))
                .Concat(all.Where(file => file.IsFolder).Select(file => file.Path))
                .Distinct()
                .Order(StringComparer.Ordinal)
        )
        {
            writer.WriteEntry(Plain(new UstarTarEntry(TarEntryType.Directory, folder + "/"), Executable));
        }

        foreach (var file in all.Where(file => !file.IsFolder).OrderBy(file => file.Path, StringComparer.Ordinal))
        {
            var entry = Plain(new UstarTarEntry(TarEntryType.RegularFile, file.Path), file.IsExecutable ? Executable : FileMode);
            using var content = new ReadOnlyMemoryStream(file.Content);
            entry.DataStream = content;
            writer.WriteEntry(entry);
        }
    }

    private static UstarTarEntry Plain(UstarTarEntry entry, UnixFileMode mode)
    {
        entry.Mode = mode;
        entry.ModificationTime = DateTimeOffset.UnixEpoch;
        entry.Uid = 0;
        entry.Gid = 0;
        entry.UserName = "";
        entry.GroupName = "";
        return entry;
    }
}
