using System.Globalization;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Slipway.Core.Doctor;
using Slipway.Rehearsal.Serving;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Services;

/// <content>Calls about the machine's resources and activity.</content>
internal sealed partial class MachineApi
{
    public override Task<HostnameResponse> Hostname(Empty request, ServerCallContext context) =>
        Task.FromResult(new HostnameResponse { Messages = { new Hostname { Hostname_ = NodeCall.Create(context).Node.Hostname } } });

    public override Task<MountsResponse> Mounts(Empty request, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        var mounts = new Mounts
        {
            Stats =
            {
                new MountStat
                {
                    Filesystem = "devtmpfs",
                    Size = 400_000_000_000,
                    Available = 400_000_000_000,
                    MountedOn = "/dev",
                },
                new MountStat { Filesystem = "bpffs", MountedOn = "/sys/fs/bpf" },
                new MountStat { Filesystem = "cgroup2", MountedOn = "/sys/fs/cgroup" },
            },
        };
        if (node.Disk.System is { } disk)
        {
            mounts.Stats.Add(
                new MountStat
                {
                    Filesystem = $"{disk.Path}p3",
                    Size = 100_663_296,
                    Available = 90_000_000,
                    MountedOn = "/system/state",
                }
            );
            mounts.Stats.Add(
                new MountStat
                {
                    Filesystem = $"{disk.Path}p4",
                    Size = (ulong)disk.Size - 4_000_000_000,
                    Available = (ulong)disk.Size - 24_000_000_000,
                    MountedOn = "/var",
                }
            );
        }

        mounts.Stats.Add(
            from volume in node.Volumes.UserVolumes
            where !node.Has(Misconfiguration.VolumeFails)
            select new MountStat
            {
                Filesystem = node.GetPartitionPath(volume),
                Size = (ulong)volume.Size,
                Available = (ulong)volume.Size / 4 * 3,
                MountedOn = $"/var/mnt/{volume.Label[2..]}",
            }
        );
        return Task.FromResult(new MountsResponse { Messages = { mounts } });
    }

    /// <summary>Returns NIC counters that grow with virtual time, as on a machine with light background traffic.</summary>
    public override Task<NetworkDeviceStatsResponse> NetworkDeviceStats(Empty request, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        var seconds = (ulong)(node.Simulation.Clock.GetUtcNow() - node.BootedAt).TotalSeconds;
        var stats = new NetworkDeviceStats { Total = new NetDev { Name = "total" } };
        foreach (var (link, index) in node.Info.Hardware.Links.Select((link, index) => (link, index)))
        {
            var packets = index == 0 ? seconds * 120 : 0;
            var bad = node.Has(Misconfiguration.LinkErrors) ? 1 + (packets / 1000) : 0;
            var overruns = bad * 50;
            var counter = node.DriverOf(link).FullRing;
            stats.Devices.Add(
                new NetDev
                {
                    Name = link.Name,
                    RxPackets = packets,
                    RxBytes = packets * 600,
                    RxErrors = bad,
                    // A switch sends LLDP twice a minute, which the kernel counts as dropped.
                    RxDropped = (packets > 0 ? seconds / 30 : 0) + (counter == LossCounter.Drop ? overruns : 0),
                    RxFifo = counter == LossCounter.Fifo ? overruns : 0,
                    TxPackets = packets,
                    TxBytes = packets * 400,
                }
            );
            stats.Total.RxPackets += packets;
            stats.Total.RxBytes += packets * 600;
            stats.Total.TxPackets += packets;
            stats.Total.TxBytes += packets * 400;
        }

        return Task.FromResult(new NetworkDeviceStatsResponse { Messages = { stats } });
    }

    public override Task<CPUInfoResponse> CPUInfo(Empty request, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        var hardware = node.Info.Hardware;
        var weak = node.Has(Misconfiguration.WeakCpu);
        var all = new CPUsInfo();
        for (var thread = 0; thread < (weak ? 8 : hardware.Threads); thread++)
        {
            all.CpuInfo.Add(
                new CPUInfo
                {
                    Processor = (uint)thread,
                    VendorId = "AuthenticAMD",
                    CpuFamily = "25",
                    Model = "17",
                    ModelName = hardware.Processor,
                    Stepping = "1",
                    Microcode = "0xa101148",
                    CpuMhz = 3850,
                    CacheSize = "1024 KB",
                    PhysicalId = "0",
                    Siblings = (uint)hardware.Threads,
                    CoreId = (thread % hardware.Cores).ToString(CultureInfo.InvariantCulture),
                    CpuCores = (uint)hardware.Cores,
                    Flags = { "fpu", "aes", "avx", "avx2", "avx512f", "constant_tsc" },
                }
            );
            if (!weak)
            {
                all.CpuInfo[^1].Flags.Add("sha_ni");
            }
        }

        return Task.FromResult(new CPUInfoResponse { Messages = { all } });
    }

    public override async Task ImageList(
        ImageListRequest request,
        IServerStreamWriter<ImageListResponse> responseStream,
        ServerCallContext context
    )
    {
        var images = NodeCall.Create(context).Node.ImageNames(request.Namespace == Talos.Wire.Common.ContainerdNamespace.NsCri);
        var list = images.Select(image => new ImageListResponse
        {
            Name = image,
            Digest = ImageApi.DigestOf(image),
            Size = ImageApi.Size,
        });
        await NodeCall.SendAsync(context, responseStream, list);
    }

    /// <summary>Pulls an image unless the node already has it (v1alpha1_images.go, WithSkipIfAlreadyPulled).</summary>
    public override async Task<ImagePullResponse> ImagePull(ImagePullRequest request, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        var isForPods = request.Namespace == Talos.Wire.Common.ContainerdNamespace.NsCri;
        if (!node.HasImage(request.Reference, isForPods))
        {
            await Task.Delay(TimeSpan.FromSeconds(5), node.Simulation.Clock, context.CancellationToken);
            node.Prefetch(request.Reference, isForPods);
        }

        return new ImagePullResponse { Messages = { new ImagePull() } };
    }
}
