using System.Diagnostics;
using Slipway.Agent;
using Slipway.Benchmarks.Xdp;
using Slipway.Core.Layouts;
using Slipway.Kernel.Tests.Machine;
using Slipway.Xdp;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Benchmarks.Priority;

internal enum Protection
{
    None,

    /// <summary>An nftables rule with the filter's default rate limit for each source.</summary>
    Nft,

    /// <summary>A filter that knows which packets belong to the flood.</summary>
    Ideal,
    Guard,
    Enforce,

    /// <summary>Mode guard with the quarantine.</summary>
    Quarantine,
}

/// <summary>A network namespace whose flooded port is protected by the published agent with its default limits, or by a baseline.</summary>
internal sealed class ProtectedNode(string agentPath, string objectPath, FloodKind flood) : IDisposable
{
    private const uint DriverMode = 4; // XDP_FLAGS_DRV_MODE

    private readonly Bpffs _bpffs = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("slipway-priority-").FullName;
    private FileDescriptor? _xdpLink;
    private FileDescriptor? _tcxLink;
    private Process? _agent;

    public VethPair Wire { get; } = new();

    private PortRole Role => flood.Port == Packets.Gossip ? PortRole.Gossip : PortRole.TpuQuic;

    /// <param name="programs">priority.bpf.c, loaded.</param>
    public void Start(Protection protection, BpfObject programs)
    {
        Wire.Node.Ip("route", "add", "default", "via", $"{FilterUnderTest.Stakeholder}");
        if (protection == Protection.Nft)
        {
            AddRateLimitRule();
        }

        if (flood.IsFragments)
        {
            using var unfragment = programs.Program("unfragment");
            Attach(nic => Bpf.TryLinkTcx(unfragment, nic, out _tcxLink));
        }

        if (protection is Protection.Guard or Protection.Enforce or Protection.Quarantine)
        {
            StartAgent(protection);
            return;
        }

        // A veth accepts XDP frames only while it has a program.
        using var program = programs.Program(protection == Protection.Ideal ? "ideal" : "pass");
        Attach(nic => Bpf.TryLinkXdp(program, nic, DriverMode, out _xdpLink));
    }

    public void Dispose()
    {
        _agent?.Kill();
        _agent?.WaitForExit();
        _agent?.Dispose();
        _xdpLink?.Dispose();
        _tcxLink?.Dispose();
        _bpffs.Dispose();
        Wire.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    /// <param name="createLink">Gets the index of the node's interface, and returns an error number.</param>
    private void Attach(Func<uint, int> createLink)
    {
        var errno = Wire.Node.Inside(() => createLink((uint)VethPair.NicHere().Index));
        if (errno != 0)
        {
            throw new InvalidOperationException($"attaching to {VethPair.NodeLink}: {Errno.Describe(errno)}");
        }
    }

    private void StartAgent(Protection protection)
    {
        string[] options = ["--config", WriteConfig(protection), "--object", objectPath, "--pins", _bpffs.Path, "--state", _folder];
        var start = new ProcessStartInfo("nsenter", [$"--net={Wire.Node.Path}", "--", agentPath, "run", .. options])
        {
            RedirectStandardError = true,
        };
        _agent = Process.Start(start)!;
        var log = new ProcessWords(_agent);
        if (!SpinWait.SpinUntil(() => _agent.HasExited || IsAgentReady(), TimeSpan.FromSeconds(30)) || _agent.HasExited)
        {
            throw new InvalidOperationException($"{agentPath} did not attach the filter; build it with image/build.sh\n{log}");
        }
    }

    private string WriteConfig(Protection protection)
    {
        var stakeFile = Path.Combine(_folder, "stake-list.json");
        File.WriteAllText(stakeFile, HonestSenders.CreateStakeList());
        var quarantine = $$""" "quarantine": {"cpus": "0", "packetsPerSecond": {{NodeQuarantine.PacketsPerSecond}} }, """;
        var configFile = Path.Combine(_folder, "config.json");
        File.WriteAllText(
            configFile,
            $$"""
            {
              "mode": "{{(protection == Protection.Enforce ? "enforce" : "guard")}}",
              {{(protection == Protection.Quarantine ? quarantine : "")}}
              "interfaces": [{"name": "{{VethPair.NodeLink}}"}],
              "ports": [{"ports": "{{flood.Port}}/udp", "role": "{{EnumNames.Format(Role)}}"}],
              "stake": {"file": "{{stakeFile}}"},
              "status": {"folder": "{{_folder}}"}
            }
            """
        );
        return configFile;
    }

    private bool IsAgentReady()
    {
        var file = Path.Combine(_folder, "status.json");
        return File.Exists(file)
            && StatusJson.ReadStatus(File.ReadAllBytes(file)) is { Stake.Stale: null, Interfaces: [{ Attach: "driver-frags" }] };
    }

    private void AddRateLimitRule()
    {
        var limit = LimitTable
            .Create([], [Role])
            .Single(entry => entry.Role == Role && entry is { Group: PeerGroup.Unknown, Scope: LimitScope.Source })
            .Limit!;
        Tool.RunIn(
            Wire.Node,
            "nft",
            "nftables",
            "add table ip node;",
            "add chain ip node early { type filter hook prerouting priority raw; };",
            "add set ip node sources { type ipv4_addr; size 65536; flags dynamic; timeout 10s; };",
            $"add rule ip node early ip saddr != {FilterUnderTest.Stakeholder} udp dport {flood.Port}",
            $"update @sources {{ ip saddr limit rate over {limit.PacketsPerSecond}/second burst {limit.Burst} packets }} drop"
        );
    }
}
