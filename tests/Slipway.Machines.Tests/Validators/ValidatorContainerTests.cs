using System.Text.Json.Nodes;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Machines.Tests.Booting;
using Slipway.Machines.Tests.Settings;
using Slipway.Testing.Kernel;

namespace Slipway.Machines.Tests.Validators;

/// <summary>
/// The containers of the printed manifest, started by runc on a node's kernel under the limits and the seccomp profile of the rendered
/// machine config. In the validator's place runs a program that asks the kernel for what Agave asks for.
/// </summary>
[Collection(nameof(TunedMachine))]
public sealed class ValidatorContainerTests(TunedMachine tuned)
{
    private readonly VirtualMachine _machine = tuned.Machine;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(ValidatorClient.Agave)]
    [InlineData(ValidatorClient.AgaveXdp, "--xdp-interface=virtio_net")]
    [InlineData(ValidatorClient.Rpc)]
    public async Task A_validator_gets_all_that_it_asks_the_kernel_for(ValidatorClient client, params string[] arguments)
    {
        var (check, validator) = await PrepareAsync(client, arguments);

        Assert.Equal(new CommandResult(0, ""), await RunAsync(check));
        Assert.Equal(new CommandResult(0, "started on 1 CPUs, PoH is pinned\n"), await RunAsync(validator));
    }

    [Fact]
    public async Task A_client_without_XDP_has_no_right_to_it()
    {
        var (_, validator) = await PrepareAsync(ValidatorClient.Agave, "--xdp-interface=virtio_net");

        Assert.Equal(new CommandResult(1, "refused: a socket of AF_XDP, error 1\n"), await RunAsync(validator));
    }

    [Fact]
    public async Task It_does_not_start_on_the_system_disk_when_a_data_disk_is_missing()
    {
        var (check, _) = await PrepareAsync(ValidatorClient.Agave);
        await _machine.RunAsync("umount /var/mnt/accounts", Cancelled);

        Assert.Equal(
            new CommandResult(1, "/var/mnt/accounts is on the system disk: its data disk is not mounted\n"),
            await RunAsync(check)
        );
    }

    /// <summary>A node with its disks mounted, the Secret, and an image with a shell and the program.</summary>
    /// <returns>The configuration of each container.</returns>
    private async Task<(JsonObject Check, JsonObject Validator)> PrepareAsync(ValidatorClient client, params string[] arguments)
    {
        var node = new TunedNode(client);
        var disks = ((string[])["ledger", "accounts"]).ToDictionary(name => name, name => new DataDiskSpec { Serial = name });
        var request = new ValidatorRequest
        {
            Image = "registry.example/agave:v4.2.1",
            Memory = "512Mi",
            Arguments = arguments,
        };
        var set = ValidatorManifest.Create(node.Desired.Spec, node.Spec with { Disks = disks }, request)[^1].Content;
        var pod = set["spec"]!["template"]!["spec"]!;

        var program = Convert.ToBase64String(Compile());
        IEnumerable<string> script =
        [
            "set -e",
            .. node.Settings.Select(setting => $"echo '{setting.Value}' >'{setting.Path}'"),
            $"mkdir -p {PodContainer.Root}/bin {PodContainer.Root}/proc {PodContainer.Secret}",
            $"for name in busybox sh grep echo; do cp /bin/busybox {PodContainer.Root}/bin/$name; done",
            $"echo {program} | base64 -d >{PodContainer.Root}/bin/agave-validator",
            $"chmod 755 {PodContainer.Root}/bin/agave-validator",
            $"echo '[]' >{PodContainer.Secret}/identity.json",
            .. disks.Keys.Select(name =>
                $"mkdir -p /var/mnt/{name}; grep -q ' /var/mnt/{name} ' /proc/mounts || mount -t tmpfs tmpfs /var/mnt/{name}"
            ),
        ];
        await _machine.RunAsync(string.Join('\n', script), Cancelled);
        return (
            PodContainer.Spec(node, pod, pod["initContainers"]!.AsArray().Single()!),
            PodContainer.Spec(node, pod, pod["containers"]!.AsArray().Single()!)
        );
    }

    private async Task<CommandResult> RunAsync(JsonObject container)
    {
        var json = Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(container.ToJsonString()));
        return await _machine.TryAsync(
            $"mkdir -p /run/validator && cd /run/validator && echo {json} | base64 -d >config.json && runc run validator",
            Cancelled
        );
    }

    private static byte[] Compile()
    {
        var program = Path.GetTempFileName();
        try
        {
            Programs.Run(
                "clang",
                "-std=gnu23",
                "-static",
                "-nostdlib",
                "-ffreestanding",
                "-fno-stack-protector",
                "-Os",
                "-s",
                "-Wall",
                "-Werror",
                "-o",
                program,
                Path.Combine(MachineParts.Root, "tests/Slipway.Machines.Tests/Validators/validator.c")
            );
            return File.ReadAllBytes(program);
        }
        finally
        {
            File.Delete(program);
        }
    }
}
