using System.Formats.Tar;
using System.IO.Compression;
using System.IO.Pipelines;
using System.Text;
using Grpc.Core;
using Slipway.Core.Failures;
using Slipway.MachineConfig.Yaml;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Api;

/// <summary>Files of a node.</summary>
/// <example>
/// With a connection from <see cref="TalosChannelFactory"/>:
/// <code>
/// Console.Write(await new FilesApi(connection).ReadTextAsync("/proc/version", CancellationToken.None)); // Linux version
/// </code>
/// </example>
public sealed class FilesApi(TalosConnection connection)
{
    /// <summary>The size limit in bytes for a text file. Such files are kept in memory, several at a time. Only logs are larger.</summary>
    private const int LargestText = 16 << 20;

    private readonly Wire.Machine.MachineService.MachineServiceClient _machine = new(connection.Invoker);

    /// <summary>Reads a regular file; needs os:admin.</summary>
    /// <exception cref="SlipwayException">NotFound: the file does not exist.</exception>
    public async Task ReadAsync(string path, Stream target, CancellationToken cancellationToken)
    {
        using var call = _machine.Read(new Wire.Machine.ReadRequest { Path = path }, cancellationToken: cancellationToken);
        await call.CopyToAsync(target, cancellationToken);
    }

    /// <summary>
    /// Downloads a regular file through the Copy call. Copy returns an archive, so a truncated download is detected, unlike with the Read
    /// call.
    /// </summary>
    /// <exception cref="SlipwayException">NotFound; Unknown: the archive is damaged.</exception>
    internal async Task CopyAsync(string path, Stream target, CancellationToken cancellationToken)
    {
        var pipe = new Pipe();
        var receiving = ReceiveAsync();
        try
        {
            await using var archive = new TarReader(new GZipStream(pipe.Reader.AsStream(), CompressionMode.Decompress));
            var file = await archive.GetNextEntryAsync(copyData: false, cancellationToken);
            var content = file?.DataStream ?? throw new InvalidDataException("the archive contains no file");
            await content.CopyToAsync(target, cancellationToken);
            if (content.Position != file.Length)
            {
                throw new InvalidDataException("the archive is truncated");
            }
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException)
        {
            throw new SlipwayException(FailureReason.Unknown, $"{connection.Target}: the copy of {path} is damaged: {error.Message}", error)
            {
                Node = connection.Target.Name,
            };
        }
        finally
        {
            await pipe.Reader.CompleteAsync();
            // Await the call last, because its error is more informative than that of the truncated archive.
            await receiving;
        }

        async Task ReceiveAsync()
        {
            await using var pieces = pipe.Writer.AsStream();
            var request = new Wire.Machine.CopyRequest { RootPath = path };
            using var call = _machine.Copy(request, cancellationToken: cancellationToken);
            await foreach (var piece in call.ResponseStream.ReadAllAsync(cancellationToken))
            {
                // Up to Talos 1.13, the call succeeds and its last message carries the error (v1alpha1_server.go, Copy).
                if (piece.Metadata?.Error is { Length: > 0 } error)
                {
                    var isMissing = error.EndsWith("no such file or directory", StringComparison.Ordinal);
                    throw new SlipwayException(
                        isMissing ? FailureReason.NotFound : FailureReason.Unknown,
                        $"{connection.Target}: {path} was not copied: {Excerpt.Clean(error, 300)}"
                    )
                    {
                        Node = connection.Target.Name,
                    };
                }

                await pieces.WriteAsync(piece.Bytes.Memory, cancellationToken);
            }
        }
    }

    /// <summary>Streams a regular file in chunks; needs os:admin.</summary>
    /// <exception cref="SlipwayException">NotFound: the file does not exist.</exception>
    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadChunksAsync(string path, CancellationToken cancellationToken) =>
        Messages.PiecesAsync(
            () => _machine.Read(new Wire.Machine.ReadRequest { Path = path }, cancellationToken: cancellationToken),
            cancellationToken
        );

    /// <inheritdoc cref="ReadAsync(string, Stream, CancellationToken)"/>
    public async Task<string> ReadTextAsync(string path, CancellationToken cancellationToken)
    {
        using var call = _machine.Read(new Wire.Machine.ReadRequest { Path = path }, cancellationToken: cancellationToken);
        using var buffer = new MemoryStream();
        await foreach (var piece in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            if (buffer.Length + piece.Bytes.Length > LargestText)
            {
                throw new SlipwayException(
                    FailureReason.UntrustedPeer,
                    $"{connection.Target}: reading {path} was stopped: it exceeds {LargestText >> 20} MiB"
                )
                {
                    Node = connection.Target.Name,
                    Hint = "a healthy node has no such file; check the node",
                };
            }

            buffer.Write(piece.Bytes.Span);
        }

        return Encoding.UTF8.GetString(buffer.GetBuffer().AsSpan(0, (int)buffer.Length));
    }

    /// <summary>
    /// Returns true for a file that Talos opened but could not read; Talos then returns no data and no error (pkg/chunker/stream). This
    /// works only under /sys and /proc, where files contain at least a line break. Other files may really be empty.
    /// </summary>
    internal static bool IsFailedRead(string path, string text) =>
        text.Length == 0 && (path.StartsWith("/sys/", StringComparison.Ordinal) || path.StartsWith("/proc/", StringComparison.Ordinal));

    /// <summary>Returns the trimmed text of a file, or null if the file is missing or access is denied.</summary>
    internal async Task<string?> TryReadLineAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            var text = await ReadTextAsync(path, cancellationToken);
            return IsFailedRead(path, text) ? null : text.Trim();
        }
        catch (SlipwayException error)
            when (error.Reason
                    is FailureReason.PermissionDenied
                        or FailureReason.MaintenanceMode
                        or FailureReason.NotSupported
                        or FailureReason.NotFound
            )
        {
            return null;
        }
    }

    /// <param name="depth">1 lists only the folder; 0 is unlimited.</param>
    public async Task<IReadOnlyList<FileEntry>> ListAsync(string root, int depth, CancellationToken cancellationToken)
    {
        var entries = new List<FileEntry>();
        using var call = _machine.List(
            new Wire.Machine.ListRequest
            {
                Root = root,
                Recurse = depth != 1,
                RecursionDepth = depth,
            },
            cancellationToken: cancellationToken
        );
        await foreach (var file in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            entries.Add(
                new FileEntry(
                    file.Name,
                    file.RelativeName,
                    file.Size,
                    file.IsDir,
                    file.Mode,
                    DateTimeOffset.FromUnixTimeSeconds(file.Modified),
                    NullIfEmpty(file.Link),
                    NullIfEmpty(file.Error)
                )
            );
        }

        return entries;
    }

    private static string? NullIfEmpty(string text) => text.Length > 0 ? text : null;
}

/// <param name="Size">Bytes.</param>
/// <param name="Mode">
/// Go's os.FileMode. The lowest nine bits are the Unix permissions; the higher bits are specific to Go and differ from st_mode.
/// </param>
/// <param name="Link">Where a symbolic link points, or null.</param>
/// <param name="Error">Error when the node could not read the entry, or null.</param>
public sealed record FileEntry(
    string Path,
    string RelativePath,
    long Size,
    bool IsFolder,
    uint Mode,
    DateTimeOffset Modified,
    string? Link,
    string? Error
);
