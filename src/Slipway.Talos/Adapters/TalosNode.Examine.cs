using System.Collections.Concurrent;
using System.Net;
using Slipway.Core.Doctor;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;
using Slipway.Talos.Cosi;

namespace Slipway.Talos.Adapters;

/// <content>Reads data for 'doctor'.</content>
internal sealed partial class TalosNode
{
    /// <summary>Number of files that are read in parallel over one connection.</summary>
    private const int FilesAtOnce = 8;

    public async Task<IReadOnlyDictionary<string, (long Size, long Free)>?> DiskSpaceAsync(CancellationToken cancellationToken)
    {
        var mounts = await QueryAsync(false, connection => new HardwareApi(connection).MountsAsync(cancellationToken), cancellationToken);
        var disks = new SortedDictionary<string, (long Size, long Free)>(StringComparer.Ordinal);
        foreach (var mount in mounts.Where(mount => mount.Size is > 0 and <= long.MaxValue))
        {
            var name = mount.MountedOn.Split('/')[^1];
            if (mount.MountedOn == $"{DataDiskSpec.MountPoint}/{name}")
            {
                disks[name] = ((long)mount.Size, (long)Math.Min(mount.Available, mount.Size));
            }
        }

        return disks;
    }

    public async Task<IReadOnlyList<IPAddress>> SourceAddressesAsync(CancellationToken cancellationToken)
    {
        var route = await LocalRoute.FindAsync(connections.Lease ?? Spec.Address, Spec.Port, connections.Proxy, cancellationToken);
        var clients = await QueryAsync(
            connections.LastWasMaintenance,
            connection => OrNull(async () => await new SystemApi(connection).ClientsAsync(cancellationToken)),
            cancellationToken
        );
        if (clients is [_, ..])
        {
            return route is not null && clients.Contains(route.Source) ? [route.Source] : clients;
        }

        // Another port, or an address of this computer, is the near end of a port forward, which hides the source address like NAT.
        return route is { HasNat: false } && Spec.Port == TalosTarget.DefaultPort && !route.Source.Equals(route.Target)
            ? [route.Source]
            : [];
    }

    public Task<NodeDetail> DetailAsync(CancellationToken cancellationToken) =>
        QueryAsync(
            connections.LastWasMaintenance,
            async connection =>
            {
                var facts = new NodeResources(new ResourceState(connection));
                var hardware = new HardwareApi(connection);
                var services = OrNull(async () => await ServicesAsync(connection, cancellationToken));
                var clock = ClockAsync(connection, cancellationToken);
                var processors = OrNull(async () => Processor(await hardware.ProcessorsAsync(cancellationToken)));
                var counters = OrNull(async () =>
                    (IReadOnlyList<CounterObservation>)
                        [
                            .. (await hardware.NetworkCountersAsync(cancellationToken)).Select(device => new CounterObservation(
                                device.Name,
                                device.RxPackets,
                                device.RxErrors,
                                device.RxDropped,
                                device.RxFifo,
                                device.TxErrors
                            )),
                        ]
                );
                return new NodeDetail
                {
                    Services = await services ?? [],
                    Clock = await clock,
                    Processor = await processors,
                    Counters = await counters ?? [],
                    Volumes = await facts.UserVolumesAsync(cancellationToken),
                    MemoryMib = await facts.MemoryAsync(cancellationToken),
                    Extensions = await facts.ExtensionsAsync(cancellationToken),
                    Ethernets = await facts.EthernetsAsync(cancellationToken),
                    Routes = await facts.RoutesAsync(cancellationToken),
                    StaticAddresses = await facts.StaticAddressesAsync(cancellationToken),
                    KubePrism = await facts.KubePrismAsync(cancellationToken),
                    KubernetesLabels = await facts.KubernetesLabelsAsync(cancellationToken),
                    Chains = await facts.ChainsAsync(cancellationToken),
                    Security = await facts.SecurityAsync(cancellationToken),
                    BootedImage = connection.IsMaintenance ? await new BootFacts(connection).ReadAsync(cancellationToken) : null,
                };
            },
            cancellationToken
        );

    /// <summary>
    /// Reads the node's time from its CPU statistics, which are updated every 30 seconds (Talos: controllers/perf, updateInterval). The
    /// Time call is unreliable: it fails if the NTP server is unreachable, and in maintenance mode up to Talos 1.12.
    /// </summary>
    public Task<ClockReading?> ClockAsync(CancellationToken cancellationToken) =>
        QueryAsync(connections.LastWasMaintenance, connection => ReadClockAsync(connection, cancellationToken), cancellationToken);

    private static async Task<ClockReading?> ReadClockAsync(TalosConnection connection, CancellationToken cancellationToken) =>
        await new ResourceState(connection).FindAsync(CosiKinds.CpuStatistics, cancellationToken) is { } statistics
        && statistics.Updated != default
            ? new ClockReading(statistics.Updated, statistics.Updated + TimeSpan.FromSeconds(30))
            : null;

    private static Task<ClockObservation?> ClockAsync(TalosConnection connection, CancellationToken cancellationToken) =>
        OrNull(async () =>
            await new SystemApi(connection).ClockAsync(cancellationToken) is { } read
                ? new ClockObservation(read.Server, read.Local, read.Reference)
                : null
        );

    public async Task<IReadOnlyDictionary<string, IReadOnlyList<string>>> ListFoldersAsync(
        IReadOnlyCollection<string> folders,
        CancellationToken cancellationToken
    )
    {
        var found = new ConcurrentDictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        await EachAsync(
            folders,
            async (files, path, token) =>
            {
                if (await OrNull(async () => await files.ListAsync(path, depth: 1, token)) is { } entries)
                {
                    found[path] =
                    [
                        .. entries.Where(entry => entry.RelativePath != "." && entry.Error is null).Select(entry => entry.RelativePath),
                    ];
                }
            },
            cancellationToken
        );
        return found;
    }

    public async Task<IReadOnlyDictionary<string, FileContent>> ReadFilesAsync(
        IReadOnlyCollection<string> paths,
        CancellationToken cancellationToken
    )
    {
        var found = new ConcurrentDictionary<string, FileContent>(StringComparer.Ordinal);
        await EachAsync(paths, async (files, path, token) => found[path] = await ReadAsync(files, path, token), cancellationToken);
        return found;
    }

    public Task ReadLinesAsync(string path, Action<string> read, CancellationToken cancellationToken) =>
        CallAsync(
            connections.LastWasMaintenance,
            async connection =>
            {
                var chunks = new FilesApi(connection).ReadChunksAsync(path, cancellationToken);
                await foreach (var line in TextLines.ReadAsync(chunks, cancellationToken))
                {
                    read(line);
                }

                return true;
            },
            cancellationToken
        );

    private static async Task<FileContent> ReadAsync(FilesApi files, string path, CancellationToken cancellationToken)
    {
        try
        {
            var text = await files.ReadTextAsync(path, cancellationToken);
            return FilesApi.IsFailedRead(path, text)
                ? FileContent.Unreadable("the kernel returned no content")
                : FileContent.FromText(text);
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.NotFound)
        {
            return FileContent.Absent;
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.PermissionDenied && RpcFailures.TlsReason(error) is null)
        {
            return FileContent.Unreadable("reading files needs the role os:admin");
        }
        catch (SlipwayException error)
            when (error.Reason is not (FailureReason.Unreachable or FailureReason.TimedOut or FailureReason.UntrustedPeer))
        {
            // For example, the path is a directory or a write-only file.
            return FileContent.Unreadable(error.Found ?? error.Message);
        }
    }

    private Task<bool> EachAsync(
        IReadOnlyCollection<string> paths,
        Func<FilesApi, string, CancellationToken, Task> read,
        CancellationToken cancellationToken
    ) =>
        QueryAsync(
            connections.LastWasMaintenance,
            async connection =>
            {
                var files = new FilesApi(connection);
                var parallel = new ParallelOptions { MaxDegreeOfParallelism = FilesAtOnce, CancellationToken = cancellationToken };
                await Parallel.ForEachAsync(paths, parallel, async (path, token) => await read(files, path, token));
                return true;
            },
            cancellationToken
        );

    private static ProcessorObservation? Processor(IReadOnlyList<Wire.Machine.CPUInfo> processors) =>
        processors is [var first, ..] ? new ProcessorObservation(processors.Count, first.ModelName, [.. first.Flags]) : null;

    /// <summary>
    /// Returns null if the call fails, for example because the node does not support it or the client's role is not allowed to make it.
    /// Errors for an unreachable or untrusted node, and TLS errors, are still thrown.
    /// </summary>
    private static async Task<T?> OrNull<T>(Func<Task<T?>> ask)
        where T : class
    {
        try
        {
            return await ask();
        }
        catch (SlipwayException error)
            when (error.Reason is not (FailureReason.Unreachable or FailureReason.UntrustedPeer) && RpcFailures.TlsReason(error) is null)
        {
            return null;
        }
    }
}
