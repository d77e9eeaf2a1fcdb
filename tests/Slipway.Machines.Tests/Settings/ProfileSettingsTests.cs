using System.Text.Json.Nodes;
using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Spec;
using Slipway.Machines.Tests.Booting;

namespace Slipway.Machines.Tests.Settings;

/// <summary>What a profile sets, on a real kernel that may be changed: it exists, it holds, and containers start with it.</summary>
[Collection(nameof(TunedMachine))]
public sealed class ProfileSettingsTests(TunedMachine tuned)
{
    /// <summary>Checks that read nothing but /proc, /sys and the containers' limits.</summary>
    private static readonly string[] s_checks =
    [
        "kernel.cmdline",
        "kernel.sysctl",
        "kernel.sysfs",
        "bpf.jit",
        "cpu.layout",
        "memory.hugepages",
        "runtime.limits",
    ];

    private readonly VirtualMachine _machine = tuned.Machine;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(ValidatorClient.Agave)]
    [InlineData(ValidatorClient.AgaveXdp)]
    [InlineData(ValidatorClient.Firedancer)]
    [InlineData(ValidatorClient.Rpc)]
    public async Task Every_setting_can_be_written_and_doctor_finds_all_of_them(ValidatorClient client)
    {
        var node = new TunedNode(client);
        await WriteAsync(node);

        var checkup = await new NodeExaminer(new GuestNode(_machine, node.Spec)).ExamineAsync(
            node.Desired,
            node.Spec,
            node.Seen,
            CheckStages.LiveNode,
            Cancelled
        );

        var lines = checkup.Checks.Where(line => s_checks.Contains(line.Check)).ToList();
        Assert.Equal(s_checks.Order(), lines.Select(line => line.Check).Distinct().Order());
        Assert.DoesNotContain(lines, line => line.Outcome != CheckOutcome.Pass);
        Assert.Equal(node.Settings.Count(), lines.Count(line => line.Check is "kernel.sysctl" or "kernel.sysfs"));
    }

    [Fact]
    public async Task Containers_start_with_the_limits_and_would_not_with_fewer_open_files_in_the_kernel()
    {
        var node = new TunedNode(ValidatorClient.Agave);
        await WriteAsync(node);

        Assert.Equal(new CommandResult(0, "1000000\n1953125\n"), await RunContainerAsync());
        // The kernel refuses a limit above this one, to root too.
        await _machine.RunAsync("echo 999999 >/proc/sys/fs/nr_open", Cancelled);
        var refused = await RunContainerAsync();
        await _machine.RunAsync("echo 1048576 >/proc/sys/fs/nr_open", Cancelled);
        Assert.NotEqual(0, refused.Code);
        Assert.Contains("error setting rlimit", refused.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_CPU_layout_is_what_the_kernel_booted_with()
    {
        Assert.Equal("2-3\n", await _machine.RunAsync("cat /sys/devices/system/cpu/isolated", Cancelled));
        Assert.Equal("3\n", await _machine.RunAsync("cat /proc/irq/default_smp_affinity", Cancelled));
        // The least that Firedancer wants of the two that no profile sets.
        Assert.True(
            long.Parse(await _machine.RunAsync("cat /proc/sys/fs/nr_open", Cancelled), System.Globalization.CultureInfo.InvariantCulture)
                >= 1_024_000
        );
    }

    /// <summary>As Talos does, and the base spec of its containers.</summary>
    private async Task WriteAsync(TunedNode node)
    {
        var spec = new JsonObject
        {
            ["ociVersion"] = "1.0.2",
            ["process"] = new JsonObject
            {
                ["user"] = new JsonObject { ["uid"] = 0, ["gid"] = 0 },
                ["args"] = new JsonArray("/bin/busybox", "sh", "-c", "ulimit -n; ulimit -l"),
                ["cwd"] = "/",
                ["rlimits"] = node.Limits,
            },
            ["root"] = new JsonObject { ["path"] = "rootfs" },
            ["linux"] = new JsonObject
            {
                ["namespaces"] = new JsonArray(new JsonObject { ["type"] = "pid" }, new JsonObject { ["type"] = "mount" }),
            },
            ["mounts"] = new JsonArray(
                new JsonObject
                {
                    ["destination"] = "/proc",
                    ["type"] = "proc",
                    ["source"] = "proc",
                }
            ),
        };
        IEnumerable<string> script =
        [
            "set -e",
            .. node.Settings.Select(setting => $"echo '{setting.Value}' >'{setting.Path}'"),
            "mkdir -p /etc/cri/conf.d /run/container/rootfs/bin /run/container/rootfs/proc",
            $"echo '{spec.ToJsonString()}' | tee /etc/cri/conf.d/base-spec.json >/run/container/config.json",
            "cp /bin/busybox /run/container/rootfs/bin/",
        ];
        await _machine.RunAsync(string.Join('\n', script), Cancelled);
    }

    private Task<CommandResult> RunContainerAsync() => _machine.TryAsync("cd /run/container && runc run one", Cancelled);
}
