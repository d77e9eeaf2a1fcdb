using Slipway.Machines.Tests.Agent;
using Slipway.Machines.Tests.Booting;
using Slipway.Xdp.Status;

namespace Slipway.Machines.Tests.Nics;

/// <summary>
/// A machine with four kinds of NICs and the agent before all of them; the tests of one kernel share it, since booting costs the most.
/// </summary>
public abstract class GuardedMachine(string kernel) : IAsyncLifetime
{
    private readonly List<string> _report = [];
    private VirtualMachine? _machine;
    private int _mtu;

    internal static IReadOnlyList<VirtualNic> Nics { get; } = [VirtualNic.Virtio, VirtualNic.Igb, VirtualNic.Vmxnet3, VirtualNic.E1000e];

    internal VirtualMachine Machine => _machine!;

    internal GuestAgent Agent => new(Machine);

    public async ValueTask InitializeAsync()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var request = new MachineRequest
        {
            Kernel = kernel,
            Nics = Nics,
            WriteFiles = GuestArrivals.WriteFiles,
        };
        _machine = await VirtualMachine.StartAsync(request, cancellationToken);
        await Machine.RunAsync($"cat >{TestNetworkConfig.StakePath} <<'END'\n{TestNetworkConfig.Stake}\nEND", cancellationToken);
        _report.Add(
            $"Linux {(await Machine.RunAsync("uname -r", cancellationToken)).Trim()}, NICs: "
                + $"{string.Join(", ", Nics.Select(nic => nic.Driver))}"
        );
    }

    /// <summary>Has all NICs at this MTU when the agent starts, as on a node that boots; where it is so already, nothing happens.</summary>
    internal async Task<AgentStatus> GuardAsync(int mtu, CancellationToken cancellationToken)
    {
        if (_mtu != mtu)
        {
            await ReleaseAsync(cancellationToken);
            // Once vmxnet3 ran an XDP program it loses frames of more than 2 kB, until its driver is loaded anew (Linux 6.12 in QEMU 10.0).
            await Machine.RunAsync("rmmod vmxnet3; modprobe vmxnet3 && ip link set eth0 name vmxnet3", cancellationToken);
            foreach (var nic in Nics)
            {
                await Machine.RunAsync($"ip link set {nic.Driver} mtu {mtu} up", cancellationToken);
            }

            await Agent.ConfigureAsync(TestNetworkConfig.Json(Nics.Select(nic => nic.Driver)), cancellationToken);
            await Agent.StartAsync(cancellationToken);
            _mtu = mtu;
        }

        return await Agent.UntilGuardedAsync(Nics.Count, cancellationToken);
    }

    /// <summary>Ends the agent and takes the filter off every NIC.</summary>
    internal async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        if (_mtu > 0)
        {
            await Agent.EndAsync("TERM", cancellationToken);
            await Machine.RunAsync("xdp-agent detach", cancellationToken);
            _mtu = 0;
        }
    }

    /// <summary>Adds to what ./test prints at its end.</summary>
    internal void Report(IEnumerable<string> lines) => _report.AddRange(lines);

    public async ValueTask DisposeAsync()
    {
        await MachineParts.ReportAsync(kernel, _report);
        if (_machine is not null)
        {
            await _machine.DisposeAsync();
        }

        GC.SuppressFinalize(this);
    }
}
