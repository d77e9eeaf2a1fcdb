using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Slipway.Testing.Kernel;

namespace Slipway.Machines.Tests.Booting;

/// <summary>
/// A machine that QEMU emulates, in a network namespace of its own. It is 10 to 20 times slower than the computer under it: what a test
/// works out, it works out outside. The machine is gone with this object or with the test's process, however that ends.
/// </summary>
internal sealed class VirtualMachine : IAsyncDisposable
{
    /// <summary>Frames that may wait on a cable: a test sends more at once than an emulated NIC takes.</summary>
    private const int CableQueue = 16384;

    /// <summary>The kernel prints this after 21 s without the timer of a CPU (kernel/rcu/tree_stall.h).</summary>
    private const string LostTimer = "Possible timer handling issue";

    private static readonly TimeSpan s_boot = TimeSpan.FromMinutes(4);
    private static readonly TimeSpan s_command = TimeSpan.FromMinutes(2);

    private readonly string _folder = Directory.CreateTempSubdirectory("slipway-machine-").FullName;
    private readonly Process _qemu;
    private readonly ProcessWords _errors;
    private CommandPort? _port;

    private VirtualMachine(MachineRequest request)
    {
        Network.Inside(() => File.WriteAllText("/proc/sys/net/ipv6/conf/default/disable_ipv6", "1"));
        foreach (var nic in request.Nics)
        {
            Network.Ip(["tuntap", "add", nic.Driver, "mode", "tap", .. nic.Queues > 1 ? ["multi_queue"] : Array.Empty<string>()]);
            Network.Ip("link", "set", nic.Driver, "mtu", "9000", "txqueuelen", CableQueue.ToString(CultureInfo.InvariantCulture), "up");
        }

        var files = Directory.CreateDirectory(Path.Combine(_folder, "files")).FullName;
        request.WriteFiles?.Invoke(files);
        string[] size =
        [
            "-smp",
            request.Cpus.ToString(CultureInfo.InvariantCulture),
            "-m",
            request.Megabytes.ToString(CultureInfo.InvariantCulture),
        ];
        string[] line =
        [
            MachineParts.Script,
            request.Kernel,
            "--port",
            PortPath,
            "--files",
            files,
            "--append",
            request.KernelArguments,
            "--",
            .. size,
            .. request.Nics.SelectMany(nic => nic.Arguments()),
        ];
        // QEMU ends with the thread that started it, which is the one that holds the network.
        _qemu = Network.Inside(() => Process.Start(new ProcessStartInfo("bash", line) { RedirectStandardError = true })!);
        _errors = new ProcessWords(_qemu);
    }

    /// <summary>What is at the other end of the machine's cables: a tap for each NIC, by the name of its driver.</summary>
    public NetworkNamespace Network { get; } = new();

    private string PortPath => Path.Combine(_folder, "port");

    /// <summary>Boots a machine; it can be given commands when this returns.</summary>
    /// <remarks>
    /// QEMU 10.0 now and then crashes or loses a CPU's timer while Linux boots. Neither the agent nor the filter has run by then, so the
    /// boot is repeated, and ./test says so at its end. Later failures are never repeated.
    /// </remarks>
    public static async Task<VirtualMachine> StartAsync(MachineRequest request, CancellationToken cancellationToken)
    {
        await MachineParts.PrepareAsync(cancellationToken);
        for (var boot = 1; ; boot++)
        {
            var machine = new VirtualMachine(request);
            try
            {
                await machine.BootAsync(cancellationToken);
                return machine;
            }
            catch (InvalidOperationException error) when (boot < request.MostBoots)
            {
                await machine.DisposeAsync();
                await MachineParts.ReportAsync(
                    Path.GetFileName(machine._folder),
                    [$"booted again: Linux {request.Kernel} {request.KernelArguments}: {error.Message.Split('\n')[0]}"]
                );
            }
            catch
            {
                await machine.DisposeAsync();
                throw;
            }
        }
    }

    /// <summary>Runs a script of busybox' shell as root. One at a time; others wait.</summary>
    public Task<CommandResult> TryAsync(string command, CancellationToken cancellationToken) =>
        RunAsync(command, s_command, cancellationToken);

    /// <summary>The output of a script that has to end with 0.</summary>
    public async Task<string> RunAsync(string command, CancellationToken cancellationToken)
    {
        var (code, output) = await TryAsync(command, cancellationToken);
        return code == 0
            ? output
            : throw new InvalidOperationException($"'{command}' ended with {code} in the machine: {output}\n{Report()}");
    }

    public async ValueTask DisposeAsync()
    {
        _port?.Dispose();
        if (!_qemu.HasExited)
        {
            _qemu.Kill(entireProcessTree: true);
            await _qemu.WaitForExitAsync();
        }

        _qemu.Dispose();
        Network.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task BootAsync(CancellationToken cancellationToken)
    {
        var (started, answer) = (Stopwatch.GetTimestamp(), ConnectAsync(cancellationToken));
        while (await Task.WhenAny(answer, Task.Delay(1000, CancellationToken.None)) != answer)
        {
            if (ReadConsole().Any(line => line.Contains(LostTimer, StringComparison.Ordinal)))
            {
                throw new InvalidOperationException($"a CPU lost its timer. {Report()}");
            }

            if (Stopwatch.GetElapsedTime(started) > s_boot)
            {
                throw new InvalidOperationException($"the machine did not boot within {s_boot.TotalSeconds} s. {Report()}");
            }
        }

        await answer;
    }

    private async Task ConnectAsync(CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        _port = new CommandPort(socket);
        while (!socket.Connected)
        {
            if (_qemu.HasExited)
            {
                throw new InvalidOperationException($"the machine did not start. {Report()}");
            }

            try
            {
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(PortPath), cancellationToken);
            }
            catch (SocketException)
            {
                // QEMU makes the socket when it has read the kernel.
                await Task.Delay(20, cancellationToken);
            }
        }

        await RunAsync("true", s_boot, cancellationToken);
    }

    private async Task<CommandResult> RunAsync(string command, TimeSpan patience, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(patience);
        try
        {
            return await _port!.RunAsync(command, deadline.Token);
        }
        catch (Exception problem) when (problem is OperationCanceledException or IOException && !cancellationToken.IsCancellationRequested)
        {
            var what = problem is IOException ? "the machine ended" : $"no answer within {patience.TotalSeconds} s";
            throw new InvalidOperationException($"{what}, while it ran '{command}'. {Report()}", problem);
        }
    }

    /// <summary>What the machine and QEMU printed, for a failure's message.</summary>
    private string Report() => $"QEMU printed: {_errors}\nThe console's last lines:\n{string.Join('\n', ReadConsole().TakeLast(60))}";

    private string[] ReadConsole() => Path.Combine(_folder, "console") is var path && File.Exists(path) ? File.ReadAllLines(path) : [];
}
