using Slipway.Machines.Tests.Booting;
using Slipway.Xdp;
using Slipway.Xdp.Reference;
using Slipway.Xdp.Status;

namespace Slipway.Machines.Tests.Agent;

/// <summary>The node agent in a machine, with its files where the system extension has them.</summary>
internal sealed class GuestAgent(VirtualMachine machine)
{
    private const string Config = "/usr/local/etc/slipway/xdp.json";
    private const string Folder = "/run/slipway/xdp";
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);
    private const int IdleLooks = 25; // several times as long as the agent takes to write its status
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Writes the configuration as Talos does, whole and under the same name.</summary>
    public Task ConfigureAsync(string json, CancellationToken cancellationToken) =>
        machine.RunAsync($"cat >{Config}.new <<'END'\n{json}\nEND\nmv {Config}.new {Config}", cancellationToken);

    public Task StartAsync(CancellationToken cancellationToken) =>
        machine.RunAsync($"rm -f {Folder}/status.json; xdp-agent run >>/run/agent.log 2>&1 & echo $! >/run/agent.pid", cancellationToken);

    /// <summary>Ends it by a signal; gone when this returns.</summary>
    public Task EndAsync(string signal, CancellationToken cancellationToken) =>
        machine.RunAsync(
            $"agent=$(cat /run/agent.pid); kill -{signal} $agent; while [ -d /proc/$agent ]; do usleep 10000; done",
            cancellationToken
        );

    /// <summary>Null while there is none.</summary>
    public async Task<AgentStatus?> StatusAsync(CancellationToken cancellationToken)
    {
        var (code, text) = await machine.TryAsync($"cat {Folder}/status.json", cancellationToken);
        return code == 0 ? StatusJson.ReadStatus(System.Text.Encoding.UTF8.GetBytes(text)) : null;
    }

    /// <summary>What the program goes by, as its reference reads it.</summary>
    public async Task<FilterTables> TablesAsync(CancellationToken cancellationToken)
    {
        var text = await machine.RunAsync($"cat {Folder}/tables.json", cancellationToken);
        return AgentTablesReader.Read(StatusJson.ReadTables(System.Text.Encoding.UTF8.GetBytes(text))!, agentIsSilent: false);
    }

    /// <summary>Waits until the filter stands before so many interfaces and knows who is who.</summary>
    public async Task<AgentStatus> UntilGuardedAsync(int interfaces, CancellationToken cancellationToken)
    {
        var status = await UntilAsync(
            status => status.Problems.Count > 0 || status.Interfaces.Count(nic => nic.Attach != "none") == interfaces,
            cancellationToken
        );
        Assert.Empty(status.Problems);
        while (!(await TablesAsync(cancellationToken)).Peers.Values.Any(peer => peer.Class == PeerClass.Staked))
        {
            // A file that the agent has read already; a second at most.
            await Task.Delay(s_pause, cancellationToken);
        }

        return (await StatusAsync(cancellationToken))!;
    }

    /// <summary>The agent's status once its counters stand still: packets of an earlier test may be counted late.</summary>
    public async Task<AgentStatus> IdleStatusAsync(CancellationToken cancellationToken)
    {
        var last = await UntilAsync(_ => true, cancellationToken);
        return await UntilAsync(
            next =>
            {
                var isIdle = next.WrittenAt != last.WrittenAt && Difference(next, last).Count == 0;
                last = next.WrittenAt == last.WrittenAt ? last : next;
                return isIdle;
            },
            cancellationToken
        );
    }

    /// <summary>
    /// Waits until so many packets were judged since an earlier status, or no more come, and gives them by verdict, role, reason and group.
    /// </summary>
    public async Task<IReadOnlyDictionary<(Verdict Verdict, PortRole Role, Reason Reason, PeerGroup Group), int>> CountedSinceAsync(
        AgentStatus before,
        int packets,
        CancellationToken cancellationToken
    )
    {
        var (counted, idle) = (Difference(before, before), 0);
        while (counted.Values.Sum() < packets && idle < IdleLooks)
        {
            await Task.Delay(s_pause, cancellationToken);
            var next = Difference((await StatusAsync(cancellationToken))!, before);
            idle = next.Values.Sum() == counted.Values.Sum() ? idle + 1 : 0;
            counted = next;
        }

        return counted;
    }

    /// <summary>Waits until the agent says that something holds, and gives what it says then.</summary>
    public async Task<AgentStatus> UntilAsync(Func<AgentStatus, bool> holds, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(s_patience);
        AgentStatus? status = null;
        while (status is null || !holds(status))
        {
            if (deadline.IsCancellationRequested)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var said = status is null ? "none" : System.Text.Encoding.UTF8.GetString(StatusJson.Write(status));
                Assert.Fail(
                    $"the agent does not come to what was expected; its status: {said}; it printed: "
                        + $"{await machine.RunAsync("cat /run/agent.log", cancellationToken)}"
                );
            }

            await Task.Delay(s_pause, cancellationToken);
            status = await StatusAsync(cancellationToken);
        }

        return status;
    }

    private static Dictionary<(Verdict Verdict, PortRole Role, Reason Reason, PeerGroup Group), int> Difference(
        AgentStatus now,
        AgentStatus before
    )
    {
        var cells = now.Counters.ToDictionary(cell => (cell.Verdict, cell.Role, cell.Reason, cell.Group), cell => (int)cell.Packets);
        foreach (var cell in before.Counters)
        {
            cells[(cell.Verdict, cell.Role, cell.Reason, cell.Group)] -= (int)cell.Packets;
        }

        return cells.Where(cell => cell.Value != 0).ToDictionary();
    }
}
