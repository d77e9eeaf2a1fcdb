using System.ComponentModel;
using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using Slipway.Core.Files;

namespace Slipway.Core.Support.Effects;

/// <summary>Writes the items as a tar.gz that only its owner can read.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SupportBundle
{
    private const string Missing = "MISSING.txt";

    /// <returns>The size of the file in bytes.</returns>
    /// <param name="folder">The name of the archive's top-level folder.</param>
    /// <exception cref="SlipwayException">The file cannot be written or already exists (reason LocalState).</exception>
    public static long Write(string path, string folder, IReadOnlyList<SupportItem> items, DateTimeOffset now)
    {
        try
        {
            using var draft = new DraftFile(path);
            using (var zip = new GZipStream(draft.Stream, CompressionLevel.Optimal, leaveOpen: true))
            using (var tar = new TarWriter(zip))
            {
                var missing = string.Concat(items.Where(item => item.Problem is not null).Select(item => $"{item.Path}: {item.Problem}\n"));
                foreach (var (name, text, _) in items.Append(new SupportItem(Missing, missing.Length > 0 ? missing : "nothing\n", null)))
                {
                    if (text is not null)
                    {
                        tar.WriteEntry(
                            new PaxTarEntry(TarEntryType.RegularFile, $"{folder}/{name.TrimStart('/')}")
                            {
                                Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
                                ModificationTime = now,
                                DataStream = new MemoryStream(Encoding.UTF8.GetBytes(text)),
                            }
                        );
                    }
                }
            }

            var length = draft.Stream.Length;
            return ExclusiveRename.TryMove(draft.Close(), path) ? length : throw new IOException("the file already exists");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"cannot write {path}: {error.Message}", error)
            {
                Hint = "choose another file with --to",
            };
        }
    }
}
