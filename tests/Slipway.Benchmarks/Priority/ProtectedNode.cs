using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Agent.Guarding;
using Slipway.Benchmarks.Xdp;
using Slipway.Core.Layouts;
using Slipway.Kernel.Tests.Machine;
using Slipway.Xdp;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Loading;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Status;
using Libc = Slipway.Kernel.Tests.Machine.Libc;

namespace Slipway.Benchmarks.Priority;

internal enum Protection
{
    None,
    Nft,
    Guard,
    Enforce,
    Quarantine,
    Ideal,
}

/// <summary>This node tracks connections, as every Kubernetes node does, and guards its ports by the agent's defaults.</summary>
internal sealed class ProtectedNode : IDisposable
{
    private const uint DriverMode = 4; // XDP_FLAGS_DRV_MODE

    private static readonly QuarantineConfig s_lane = new() { Cpus = [0], PacketsPerSecond = NodeQuarantine.PacketsPerSecond };

    private readonly ushort _port;
    private readonly PortRole _role;
    private readonly XdpFilter _filter;
    private readonly FileDescriptor _link;
    private readonly FileDescriptor _ideal;
    private FileDescriptor _attached;

    public ProtectedNode(string filterObject, BpfObject programs, FloodKind flood)
    {
        (_port, _role) = (flood.Port, flood.Port == Packets.Gossip ? PortRole.Gossip : PortRole.TpuQuic);
        Wire.Node.Ip("route", "add", "default", "via", $"{FilterUnderTest.Stakeholder}");
        Nft("add table ip node");
        Nft("add chain ip node in { type filter hook input priority filter; ct state established,related accept; }");
        Nft("add chain ip node early { type filter hook prerouting priority raw; }");
        Nft("add set ip node sources { type ipv4_addr; size 65536; flags dynamic; timeout 10s; }");
        _filter = XdpFilter.Load(FilterObject.FromFile(filterObject), [ProgramVariant.Frags], FilterSizes.Default);
        _filter.SetPorts(new PortRoles { Udp = new Dictionary<ushort, PortRole> { [_port] = _role } });
        _filter.SetPeers(new PlannedPeers([], HonestSenders.Stakes.Stakes).ForTable());
        (_attached, _ideal) = (_filter.Program(ProgramVariant.Frags), programs.Program("ideal"));
        var nic = (uint)Wire.Nic.Index;
        _link = Wire.Node.Inside(() =>
        {
            CheckAttached(Bpf.TryLinkXdp(_attached, nic, DriverMode, out var link));
            return link!;
        });
    }

    public VethPair Wire { get; } = new();

    /// <summary>Floods the node for one round. The agent's own guard watches the ring meanwhile, from the other CPU.</summary>
    public void Flood(Protection protection, FloodedQueue queue, int perSecond, Round round, Tallies tallies)
    {
        var mode = protection switch
        {
            Protection.Guard or Protection.Quarantine => FilterMode.Guard,
            Protection.Enforce => FilterMode.Enforce,
            // A veth takes XDP frames only while it has a program. One that is off returns at once.
            _ => FilterMode.Off,
        };
        var limits = Protect(protection);
        Arming.None.ApplyTo(_filter, mode);
        queue.TakeMissed();
        using var end = new ManualResetEventSlim();
        var agent = new Thread(Watch);
        agent.Start();
        queue.Flood(perSecond, round, tallies);
        end.Set();
        agent.Join();

        void Watch()
        {
            Libc.StayOn(0);
            var guard = new FloodGuard(_ => { }, TimeProvider.System);
            for (var reading = 0; mode != FilterMode.Off && !end.IsSet; reading++, end.Wait(FloodGuard.Interval))
            {
                guard.Update(mode, queue.TakeMissed() is > 0 and var missed ? new LossStatus { NicMissed = missed } : null, obstacle: null);
                guard.Arming.ApplyTo(_filter, mode);
                if (reading % (int)(TimeSpan.FromSeconds(1) / FloodGuard.Interval) == 0)
                {
                    guard.Count(KernelDataplane.ReadCounters(_filter), limits);
                }
            }
        }
    }

    private IReadOnlyList<LimitStatus> Protect(Protection protection)
    {
        var config = AgentConfig.Default with
        {
            OwnAddresses = [FilterUnderTest.Node],
            Quarantine = protection == Protection.Quarantine ? s_lane : null,
        };
        var plan = FilterPlan.Create(config, HonestSenders.Stakes, []);
        _filter.SetPolicy(PlannedPolicy.Create(plan, config));
        var program = protection == Protection.Ideal ? _ideal : _filter.Program(ProgramVariant.Frags);
        CheckAttached(Bpf.TryLinkReplace(_link, program, _attached));
        _attached = program;
        Nft("flush chain ip node early");
        if (protection == Protection.Nft)
        {
            var limit = plan.Limits.Single(limit => limit.Role == _role && limit.Group == PeerGroup.Unknown);
            Nft(
                $"add rule ip node early ip saddr != {FilterUnderTest.Stakeholder} udp dport {_port} update @sources "
                    + $"{{ ip saddr limit rate over {limit.SourceRate}/second burst {limit.SourceBurst} packets }} drop"
            );
        }

        return plan.Limits;
    }

    public void Dispose()
    {
        _link.Dispose();
        _ideal.Dispose();
        _filter.Dispose();
        Wire.Dispose();
    }

    private static void CheckAttached(int errno)
    {
        if (errno != 0)
        {
            throw new InvalidOperationException($"attaching to {VethPair.NodeLink}: {Errno.Describe(errno)}");
        }
    }

    private void Nft(string command) => Tool.RunIn(Wire.Node, "nft", "nftables", command);
}
