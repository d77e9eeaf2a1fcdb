using System.Diagnostics;
using System.Text.Json.Nodes;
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

    /// <summary>An nftables rule with the filter's default rate limit for an unknown sender of gossip.</summary>
    Nft,

    /// <summary>A filter that knows which packets belong to the flood.</summary>
    Ideal,
    Guard,
    Enforce,

    /// <summary>Mode guard with the quarantine.</summary>
    Quarantine,

    /// <summary>Mode guard while no validator answers.</summary>
    NoValidator,
}

/// <summary>A network namespace that is protected by the published agent, or by a baseline. A stub RPC is its validator.</summary>
/// <param name="config">The agent's configuration from a spec of 'slipway init'.</param>
internal sealed class ProtectedNode(string agentPath, string objectPath, string config) : IDisposable
{
    private const uint DriverMode = 4; // XDP_FLAGS_DRV_MODE

    private readonly Bpffs _bpffs = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("slipway-priority-").FullName;
    private FileDescriptor? _xdpLink;
    private FileDescriptor? _tcxLink;
    private Process? _agent;
    private SolanaRpc? _validator;

    public VethPair Wire { get; } = new();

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

    /// <summary>Waits for the agent's next status, and returns the number of packets that it has dropped.</summary>
    public long CountDropped()
    {
        if (_agent is null)
        {
            return 0;
        }

        var now = DateTimeOffset.UtcNow;
        if (!SpinWait.SpinUntil(() => ReadStatus()?.WrittenAt > now, TimeSpan.FromSeconds(30)))
        {
            throw new InvalidOperationException($"{agentPath} writes no status");
        }

        return ReadStatus()!.Counters.Where(cell => cell.Verdict == Verdict.Drop).Sum(cell => (long)cell.Packets);
    }

    public void Dispose()
    {
        _agent?.Kill();
        _agent?.WaitForExit();
        _agent?.Dispose();
        _validator?.Dispose();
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
        if (protection != Protection.NoValidator)
        {
            var others = HonestSenders.ListNodes().Select(node => ($"{node.Address}", node.Lamports));
            _validator = new(Wire.Node, "127.0.0.1:8899", new SolanaCluster("") { Others = [.. others] });
        }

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

    /// <summary>Changes only what belongs to this machine, and the mode or quarantine if they are measured.</summary>
    private string WriteConfig(Protection protection)
    {
        var json = JsonNode.Parse(config)!.AsObject();
        json.Remove("affinity");
        json["interfaces"] = new JsonArray(new JsonObject { ["name"] = VethPair.NodeLink });
        json["status"] = new JsonObject { ["folder"] = _folder };
        if (protection == Protection.Enforce)
        {
            json["mode"] = "enforce";
        }
        else if (protection == Protection.Quarantine)
        {
            json["quarantine"] = new JsonObject { ["cpus"] = "0", ["packetsPerSecond"] = NodeQuarantine.PacketsPerSecond };
        }

        var file = Path.Combine(_folder, "config.json");
        File.WriteAllText(file, json.ToJsonString());
        return file;
    }

    private bool IsAgentReady() =>
        ReadStatus() is { Interfaces: [{ Attach: "driver-frags" }] } status
        && (_validator is null || status.Stake is { HasNode: true, ShredVersion: SolanaCluster.ShredVersion });

    private AgentStatus? ReadStatus()
    {
        var file = Path.Combine(_folder, "status.json");
        return File.Exists(file) ? StatusJson.ReadStatus(File.ReadAllBytes(file)) : null;
    }

    private void AddRateLimitRule()
    {
        var limit = LimitTable
            .Create([], [])
            .Single(entry => entry is { Role: PortRole.Gossip, Group: PeerGroup.Unknown, Scope: LimitScope.Source })
            .Limit!;
        Tool.RunIn(
            Wire.Node,
            "nft",
            "nftables",
            "add table ip node;",
            "add chain ip node early { type filter hook prerouting priority raw; };",
            "add set ip node sources { type ipv4_addr; size 65536; flags dynamic; timeout 10s; };",
            $"add rule ip node early ip saddr != {FilterUnderTest.Stakeholder} udp dport 8000-8030",
            $"update @sources {{ ip saddr limit rate over {limit.PacketsPerSecond}/second burst {limit.Burst} packets }} drop"
        );
    }
}
