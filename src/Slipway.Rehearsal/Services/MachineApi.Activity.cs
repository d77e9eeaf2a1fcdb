using System.Globalization;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Serving;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Services;

/// <content>Memory, load, processes, containers and sockets, for talosctl.</content>
internal sealed partial class MachineApi
{
    public override Task<MemoryResponse> Memory(Empty request, ServerCallContext context)
    {
        var lines = NodeCall.Ask(context, node => NodeFiles.Read(node, "/proc/meminfo") ?? "").Split('\n');
        var memory = new MemInfo
        {
            Memtotal = KiB("MemTotal:"),
            Memfree = KiB("MemFree:"),
            Memavailable = KiB("MemFree:"),
        };
        return Task.FromResult(new MemoryResponse { Messages = { new Memory { Meminfo = memory } } });

        ulong KiB(string name) =>
            lines
                .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .FirstOrDefault(words => words.FirstOrDefault() == name)
                is [_, var text, ..]
            && ulong.TryParse(text, CultureInfo.InvariantCulture, out var size)
                ? size
                : 0;
    }

    public override Task<LoadAvgResponse> LoadAvg(Empty request, ServerCallContext context)
    {
        var load = Activity(context).Processes.Count * NodeProcess.CpuShare;
        return Task.FromResult(
            new LoadAvgResponse
            {
                Messages =
                {
                    new LoadAvg
                    {
                        Load1 = load,
                        Load5 = load,
                        Load15 = load,
                    },
                },
            }
        );
    }

    public override Task<SystemStatResponse> SystemStat(Empty request, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        var (processes, now) = Activity(context);
        var threads = node.Info.Hardware.Threads;
        var used = processes.Sum(process => process.CpuSeconds(now));
        var total = new CPUStat { User = used, Idle = ((now - node.BootedAt).TotalSeconds * threads) - used };
        var stat = new SystemStat
        {
            BootTime = (ulong)node.BootedAt.ToUnixTimeSeconds(),
            CpuTotal = total,
            Cpu = { Enumerable.Repeat(new CPUStat { User = total.User / threads, Idle = total.Idle / threads }, threads) },
        };
        return Task.FromResult(new SystemStatResponse { Messages = { stat } });
    }

    public override Task<ProcessesResponse> Processes(Empty request, ServerCallContext context)
    {
        var (processes, now) = Activity(context);
        var list = processes.Select(process => new ProcessInfo
        {
            Pid = process.Pid,
            Ppid = process.Pid == 1 ? 0 : 1,
            State = "S",
            Threads = 1,
            CpuTime = process.CpuSeconds(now),
            VirtualMemory = NodeProcess.Memory,
            ResidentMemory = NodeProcess.Memory,
            Command = process.Name,
            Executable = "/" + process.Name,
            Args = "/" + process.Name,
        });
        return Task.FromResult(new ProcessesResponse { Messages = { new ProcessList { Processes = { list } } } });
    }

    public override Task<ContainersResponse> Containers(ContainersRequest request, ServerCallContext context)
    {
        var list = Activity(context)
            .Processes.Where(process => process.Namespace == request.Namespace)
            .Select(process => new ContainerInfo
            {
                Namespace = request.Namespace,
                Id = process.Id,
                PodId = process.Id,
                Name = process.Name,
                Image = process.Image,
                Pid = (uint)process.Pid,
                Status = request.Driver == Talos.Wire.Common.ContainerDriver.Cri ? "CONTAINER_RUNNING" : "RUNNING",
            });
        return Task.FromResult(new ContainersResponse { Messages = { new ContainerList { Containers = { list } } } });
    }

    public override Task<StatsResponse> Stats(ContainersRequest request, ServerCallContext context)
    {
        var (processes, now) = Activity(context);
        var list = processes
            .Where(process => process.Namespace == request.Namespace)
            .Select(process => new ContainerStat
            {
                Namespace = request.Namespace,
                Id = process.Id,
                PodId = process.Id,
                Name = process.Name,
                MemoryUsage = NodeProcess.Memory,
                CpuUsage = (ulong)(process.CpuSeconds(now) * 1e9),
            });
        return Task.FromResult(new StatsResponse { Messages = { new ContainerStats { Stats = { list } } } });
    }

    /// <summary>
    /// Lists the listening sockets and the clients of the Talos API. Go listens on IPv4 and IPv6 with a single IPv6 socket, so IPv4 clients
    /// are in the tcp6 table too.
    /// </summary>
    public override Task<NetstatResponse> Netstat(NetstatRequest request, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        var listening = Activity(context)
            .Processes.Where(_ => request.Filter != NetstatRequest.Types.Filter.Connected)
            .SelectMany(process =>
                process.Ports.Select(port => new ConnectRecord
                {
                    L4Proto = "tcp6",
                    Localip = "::",
                    Localport = port,
                    Remoteip = "::",
                    State = ConnectRecord.Types.State.Listen,
                    Process = new ConnectRecord.Types.Process { Pid = (uint)process.Pid, Name = process.Name },
                })
            );
        var connected = node
            .Clients.Keys.Where(_ => request.Filter != NetstatRequest.Types.Filter.Listening)
            .Select(client => new ConnectRecord
            {
                L4Proto = "tcp6",
                Localip = $"{node.Info.Address}",
                Localport = LoopbackBlock.TalosPort,
                Remoteip = $"{client.Address}",
                Remoteport = (uint)client.Port,
                State = ConnectRecord.Types.State.Established,
                Process = new ConnectRecord.Types.Process(),
            });
        var list = request is { L4Proto.Tcp6: true, Netns.Hostnetwork: true } ? listening.Concat(connected) : [];
        return Task.FromResult(new NetstatResponse { Messages = { new Netstat { Connectrecord = { list } } } });
    }

    private static (IReadOnlyList<NodeProcess> Processes, DateTimeOffset Now) Activity(ServerCallContext context) =>
        NodeCall.Ask(context, node => (NodeProcess.List(node), node.Simulation.Clock.GetUtcNow()));
}
