using System.Diagnostics;
using Slipway.Agent;
using Slipway.Benchmarks.Xdp;
using Slipway.Core.Layouts;
using Slipway.Testing.Kernel;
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

    /// <summary>Mode guard without a stake source.</summary>
    NoStake,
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

    /// <summary>'slipway init' gives ports the role guarded, whose pools are larger than any flood of this benchmark.</summary>
    private PortRole Role =>
        flood.IsNone ? PortRole.Guarded
        : flood.Port == Packets.Gossip ? PortRole.Gossip
        : PortRole.TpuQuic;

    private string Ports => flood.Ports == 1 ? $"{flood.Port}" : $"{flood.Port}-{flood.Port + flood.Ports - 1}";

    private string StakeFile => Path.Combine(_folder, "stake-list.json");

    /// <param name="programs">priority.bpf.c, loaded.</param>
    public void Start(Protection protection, BpfObject programs)
    {
        Wire.Node.Ip("route", "add", "default", "via", $"{FilterUnderTest.Stakeholder}");
        if (protection == Protection.Nft)
        {
            AddRateLimitRule();
        }

        using var deliver = programs.Program("deliver");
        Attach(nic => Bpf.TryLinkTcx(deliver, nic, out _tcxLink));
        if (protection is not (Protection.None or Protection.Nft or Protection.Ideal))
        {
            StartAgent(protection);
            return;
        }

        // A veth accepts XDP frames only while it has a program.
        using var program = programs.Program(protection == Protection.Ideal ? "ideal" : "pass");
        Attach(nic => Bpf.TryLinkXdp(program, nic, DriverMode, out _xdpLink));
    }

    public void WriteStakeList(bool listsNode)
    {
        File.WriteAllText($"{StakeFile}.new", HonestSenders.CreateStakeList(listsNode));
        File.Move($"{StakeFile}.new", StakeFile, overwrite: true);
    }

    /// <summary>Waits for the agent's next status, and returns the share of all packets that the filter has dropped.</summary>
    public double MeasureDropped()
    {
        var now = DateTimeOffset.UtcNow;
        if (!SpinWait.SpinUntil(() => ReadStatus()?.WrittenAt > now, TimeSpan.FromSeconds(30)))
        {
            throw new InvalidOperationException($"{agentPath} writes no status");
        }

        var counters = ReadStatus()!.Counters;
        return counters.Where(cell => cell.Verdict == Verdict.Drop).Sum(cell => (double)cell.Packets)
            / counters.Sum(cell => (double)cell.Packets);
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
        if (!flood.IsNone)
        {
            WriteStakeList(listsNode: true);
        }

        var stake = $$""" "stake": {"file": "{{StakeFile}}", "refreshSeconds": {{(flood.IsNone ? 1 : 60)}} }, """;
        var quarantine = $$""" "quarantine": {"cpus": "0", "packetsPerSecond": {{NodeQuarantine.PacketsPerSecond}} }, """;
        var configFile = Path.Combine(_folder, "config.json");
        File.WriteAllText(
            configFile,
            $$"""
            {
              "mode": "{{(protection == Protection.Enforce ? "enforce" : "guard")}}",
              {{(protection == Protection.Quarantine ? quarantine : "")}}
              "interfaces": [{"name": "{{VethPair.NodeLink}}"}],
              "ports": [{"ports": "{{Ports}}/udp", "role": "{{EnumNames.Format(Role)}}"}],
              {{(protection == Protection.NoStake ? "" : stake)}}
              "status": {"folder": "{{_folder}}"}
            }
            """
        );
        return configFile;
    }

    private bool IsAgentReady() => ReadStatus() is { Interfaces: [{ Attach: "driver-frags" }] };

    private AgentStatus? ReadStatus()
    {
        var file = Path.Combine(_folder, "status.json");
        return File.Exists(file) ? StatusJson.ReadStatus(File.ReadAllBytes(file)) : null;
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
            $"add rule ip node early ip saddr != {FilterUnderTest.Stakeholder} udp dport {Ports}",
            $"update @sources {{ ip saddr limit rate over {limit.PacketsPerSecond}/second burst {limit.Burst} packets }} drop"
        );
    }
}
