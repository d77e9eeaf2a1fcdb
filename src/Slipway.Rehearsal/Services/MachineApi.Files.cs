using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Slipway.Rehearsal.Agents;
using Slipway.Rehearsal.Files;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Serving;
using Slipway.Talos.Wire.Common;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Services;

/// <content>Files and the kubeconfig.</content>
internal sealed partial class MachineApi
{
    private const string EtcdFolder = "/var/lib/etcd/member/snap";
    private const string EtcdDatabase = $"{EtcdFolder}/db";

    public override async Task Read(ReadRequest request, IServerStreamWriter<Data> responseStream, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        // Do not hold the simulation lock here: Kubernetes has its own lock, and a real agent may be slow to respond.
        if (NodeAgent.Owns(request.Path))
        {
            node.HasValidator = node.Simulation.Validators?.Listens(node.Hostname) == true;
        }

        var own =
            NodeAgent.Owns(request.Path) && node.Simulation.Agents?.Find(node.Info.Name) is { } agent
                ? await agent.ReadAsync(request.Path, node.Simulation.Clock.GetUtcNow() + node.ClockError, context.CancellationToken)
                : null;
        var text = own
            ?? NodeCall.Ask(context, _ => NodeFiles.Read(node, request.Path))
            ?? node.Simulation.ReadVolumeFile?.Invoke(node, request.Path)
            ?? ValidatorContainers.ReadRecord(node.Simulation.Identities, request.Path)
            ?? throw new SimulatedRpcException(RefusalCode.NotFound, $"stat {request.Path}: no such file or directory");

        await responseStream.WriteAsync(new Data { Bytes = ByteString.CopyFromUtf8(text) }, context.CancellationToken);
    }

    public override async Task List(
        ListRequest request,
        IServerStreamWriter<Talos.Wire.Machine.FileInfo> responseStream,
        ServerCallContext context
    )
    {
        var node = NodeCall.Create(context).Node;
        var depth =
            !request.Recurse ? 1
            : request.RecursionDepth > 0 ? request.RecursionDepth
            : int.MaxValue;
        foreach (var entry in Walk(node, request.Root).Where(entry => entry.Depth <= depth))
        {
            var type = entry.Content is null ? ListRequest.Types.Type.Directory : ListRequest.Types.Type.Regular;
            if (request.Types_.Count == 0 || request.Types_.Contains(type))
            {
                await responseStream.WriteAsync(
                    new Talos.Wire.Machine.FileInfo
                    {
                        Name = entry.Path,
                        RelativeName = entry.Name,
                        IsDir = entry.Content is null,
                        Mode = entry.Content is null ? 0x800001EDu : 0x1A4u,
                        Size = entry.Size,
                        Modified = node.BootedAt.ToUnixTimeSeconds(),
                    },
                    context.CancellationToken
                );
            }
        }
    }

    public override async Task DiskUsage(
        DiskUsageRequest request,
        IServerStreamWriter<DiskUsageInfo> responseStream,
        ServerCallContext context
    )
    {
        foreach (var entries in request.Paths.Select(path => Walk(NodeCall.Create(context).Node, path)))
        {
            var depth = request.RecursionDepth > 0 ? request.RecursionDepth : int.MaxValue;
            foreach (
                var entry in entries
                    .Where(entry => entry.Depth == 0 || (entry.Depth < depth && (request.All || entry.Content is null)))
                    .Reverse()
            )
            {
                var folder = entry.Path.TrimEnd('/') + "/";
                var size =
                    entry.Size + entries.Where(below => below.Path.StartsWith(folder, StringComparison.Ordinal)).Sum(below => below.Size);
                if (request.Threshold < 0 ? size <= -request.Threshold : size >= request.Threshold)
                {
                    await responseStream.WriteAsync(
                        new DiskUsageInfo
                        {
                            Name = entry.Path,
                            RelativeName = entry.Name,
                            Size = size,
                        },
                        context.CancellationToken
                    );
                }
            }
        }
    }

    /// <summary>Streams a tar.gz archive of a file or a directory's content.</summary>
    public override async Task Copy(CopyRequest request, IServerStreamWriter<Data> responseStream, ServerCallContext context)
    {
        List<WalkedFile> files;
        try
        {
            files = Walk(NodeCall.Create(context).Node, request.RootPath);
        }
        catch (SimulatedRpcException missing) when (!NodeCall.Create(context).Node.Traits.Version.IsAtLeast(1, 14))
        {
            // Up to Talos 1.13, the call succeeds and its last message carries the error (v1alpha1_server.go).
            await responseStream.WriteAsync(new Data { Metadata = new() { Error = missing.Message } }, context.CancellationToken);
            return;
        }

        using var archive = new MemoryStream();
        await using (var tar = new TarWriter(new GZipStream(archive, CompressionLevel.Fastest, leaveOpen: true)))
        {
            foreach (var entry in files.Where(entry => entry.Name != "."))
            {
                using var content = new MemoryStream(
                    entry.Path == EtcdDatabase
                        ? NodeCall.Create(context).Node.CopyEtcdDatabase()
                        : Encoding.UTF8.GetBytes(entry.Content ?? "")
                );
                await tar.WriteEntryAsync(
                    entry.Content is null
                        ? new PaxTarEntry(TarEntryType.Directory, entry.Name)
                        : new PaxTarEntry(TarEntryType.RegularFile, entry.Name) { DataStream = content },
                    context.CancellationToken
                );
            }
        }

        await responseStream.WriteAsync(new Data { Bytes = ByteString.CopyFrom(archive.ToArray()) }, context.CancellationToken);
    }

    public override async Task Kubeconfig(
        Google.Protobuf.WellKnownTypes.Empty request,
        IServerStreamWriter<Data> responseStream,
        ServerCallContext context
    )
    {
        var archive = NodeCall.Ask(context, NodeKubeconfig.Archive);

        // Send two chunks, to expose clients that read only the first message.
        var half = archive.Length / 2;
        await SendAsync(context, responseStream, [archive[..half], archive[half..]]);
    }

    private static Task SendAsync(ServerCallContext context, IServerStreamWriter<Data> stream, IEnumerable<byte[]> pieces) =>
        NodeCall.SendAsync(context, stream, pieces.Select(piece => new Data { Bytes = ByteString.CopyFrom(piece) }));

    /// <summary>
    /// Lists a file tree. Unlike Read, the calls that use it return Go's error without a gRPC status code (Talos: v1alpha1_server.go).
    /// </summary>
    private static List<WalkedFile> Walk(RehearsedNode node, string path)
    {
        var root = "/" + path.Trim('/');
        lock (node.Simulation.Gate)
        {
            if (node.Disk.EtcdData && root is EtcdFolder or EtcdDatabase)
            {
                return root == EtcdFolder ? [new(root, root, null), new(root, EtcdDatabase, "")] : [new(root, root, "")];
            }

            return NodeTree.Walk(node, root) is { Count: > 0 } found
                ? [.. found.Select(entry => new WalkedFile(root, entry.Path, entry.Content))]
                : throw new SimulatedRpcException(RefusalCode.Unknown, $"lstat {root}: no such file or directory");
        }
    }

    /// <param name="Content">Null for a folder.</param>
    private sealed record WalkedFile(string Root, string Path, string? Content)
    {
        /// <summary>The path relative to the root, or the file name if the root is this file.</summary>
        public string Name =>
            Path == Root && Content is not null ? System.IO.Path.GetFileName(Path) : System.IO.Path.GetRelativePath(Root, Path);

        public int Depth => Path == Root ? 0 : Name.AsSpan().Count('/') + 1;

        public long Size => Encoding.UTF8.GetByteCount(Content ?? "");
    }
}
