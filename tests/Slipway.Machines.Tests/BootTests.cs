using System.Diagnostics;
using Slipway.Machines.Tests.Booting;

namespace Slipway.Machines.Tests;

public sealed class BootTests
{
    [Fact]
    public async Task A_machine_boots_again_after_a_crash_and_a_lost_timer_and_returns_output_and_exit_codes()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var mark = $"disturbed.on_purpose={Environment.ProcessId}";
        var booting = VirtualMachine.StartAsync(
            new MachineRequest
            {
                Kernel = "6.12",
                Megabytes = 512,
                KernelArguments = mark,
                // The usual number beside the two that fail on purpose.
                MostBoots = 5,
            },
            cancellationToken
        );
        // The first QEMU dies. The second hangs, with the kernel's words on its console.
        using var faults = Process.Start(
            "timeout",
            [
                "600",
                "bash",
                "-ec",
                $"""
                qemu='[q]emu-system.*{mark}'
                until first=$(pgrep -f "$qemu"); do sleep 0.1; done
                kill -KILL $first
                until second=$(pgrep -f "$qemu" | grep -vx $first); do sleep 0.1; done
                kill -STOP $second
                echo 'rcu: Possible timer handling issue on cpu=0' >>"$(grep -zoP '^file:\K.*' /proc/$second/cmdline | tr -d '\0')"
                """,
            ]
        );
        await using var machine = await booting;
        await faults.WaitForExitAsync(cancellationToken);

        Assert.Equal(0, faults.ExitCode);
        Assert.Equal(new CommandResult(3, "out\nerr\n"), await machine.TryAsync("echo out; echo err >&2; exit 3", cancellationToken));
        Assert.Equal(1 << 20, (await machine.RunAsync("head -c 1048576 /dev/zero | tr '\\0' x", cancellationToken)).Length);
    }
}
