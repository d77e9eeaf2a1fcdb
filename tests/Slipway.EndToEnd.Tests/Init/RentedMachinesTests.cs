using System.Text.RegularExpressions;
using Slipway.Cli.Input;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Hardware;
using Slipway.Talos.Connections;
using Slipway.Talos.Wire.Machine;
using Slipway.Talos.Wire.Storage;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Init;

/// <summary>On machines as hosters deliver them, 'init' and 'up' succeed, or refuse before any change with a hint that works.</summary>
public sealed class RentedMachinesTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_draft_brings_up_machines_that_need_firmware_a_signed_installer_and_several_NUMA_nodes()
    {
        await using var lab = await StartAsync(
            "v1.13.9",
            [new("bnx2x", "cp1"), new("eth0", "cp1"), new("ice", "w1"), new("secure-boot"), new("numa4"), new("no-iommu"), new("raid")]
        );
        var draft = await InitAsync(lab);
        Assert.Contains("the validator gets 54 of", draft, StringComparison.Ordinal);

        await lab.ChangeSpecAsync(_ => Regex.Replace(draft, @"    talos:\n(      .*\n)+", ""), Cancel);
        string[] hints =
        [
            "add siderolabs/bnx2-bnx2x to",
            "add siderolabs/intel-ice-firmware to",
            "set 'secureBoot: true'",
            "add net.ifnames=0 to",
        ];
        var plan = await lab.PlanAsync();
        Assert.All(hints, hint => Assert.Matches($"refuses this plan: .*{hint}", plan.Out + plan.Error));
        Assert.Contains("/dev/nvme3n1 looks like a mirror", plan.Out + plan.Error, StringComparison.Ordinal);
        AssertRefused(lab, await lab.UpAsync(), hints);

        await lab.ChangeSpecAsync(_ => draft, Cancel);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
        Assert.DoesNotMatch(@"\n +queues:|up to 1 queues", draft);
        Assert.Contains("enp1s0f0np0 on node 3, which has 24-31,56-63", up.Error + up.Out, StringComparison.Ordinal);
        Assert.Contains("IOMMU off", (await lab.DoctorAsync()).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Running_arrays_are_refused_until_the_commands_of_the_hint_have_removed_them()
    {
        await using var lab = await StartAsync("v1.14.0", [new("raid"), new("data-raid", "w1")]);
        Assert.DoesNotMatch("disk: /dev/md|ledger: ", await InitAsync(lab));
        var ledger = $"role: worker\n    disks: {{ledger: {{serial: {lab.Host.Nodes[1].DataDiskSerials[0]}}}}}";
        await lab.ChangeSpecAsync(spec => spec.Replace("role: worker", ledger, StringComparison.Ordinal), Cancel);

        AssertRefused(lab, await lab.DoctorAsync(), "disk.array");
        var refused = await lab.UpAsync();
        AssertRefused(lab, refused, "the RAID array /dev/md124 (xfs)", "the RAID array /dev/md125 (swap)", "wipe disk nvme3n1");
        Assert.DoesNotMatch("kept +/dev/md", refused.Out + refused.Error);
        await WipeAsync(refused.Error);

        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
    }

    [Fact]
    public async Task A_NIC_without_XDP_gets_the_filter_at_tc_or_is_refused()
    {
        await using var lab = await StartAsync("v1.13.9", [new("bnx2x", "w1")]);
        var draft = (await InitAsync(lab))
            .Replace("mode: off", "mode: observe", StringComparison.Ordinal)
            .Replace("extensions: [siderolabs", "extensions: [example/slipway-xdp, siderolabs", StringComparison.Ordinal);

        await lab.ChangeSpecAsync(_ => draft.Replace("xdpSlot: tcx", "", StringComparison.Ordinal), Cancel);
        AssertRefused(lab, await lab.UpAsync(), "xdpSlot: tcx");

        await lab.ChangeSpecAsync(_ => draft, Cancel);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
    }

    [Fact]
    public async Task Data_disks_with_LVM_are_refused_until_they_are_wiped()
    {
        await using var lab = await StartAsync("v1.13.9", [new("lvm")]);

        var refused = await lab.UpAsync();
        AssertRefused(lab, refused, "/dev/nvme1n1 is not empty, it holds lvm2-pv");
        await WipeAsync(refused.Error);

        var plan = await lab.PlanAsync();
        Assert.Contains("formatted as xfs", plan.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("refuses", plan.Out + plan.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1.13.9", false)]
    [InlineData("v1.12.11", true)]
    public async Task A_CPU_without_SHA_extensions_is_named_as_soon_as_Talos_tells(string talos, bool needsInstall)
    {
        await using var lab = await StartAsync(talos, [], FaultText.Parse("misconfig:weak-cpu@w1"));

        var up = await lab.UpAsync();

        Assert.Contains("w1: hardware.cpu sha_ni", up.Error, StringComparison.Ordinal);
        Assert.Equal(needsInstall, lab.Count(LedgerKind.InstallStarted) > 0);
        Assert.Contains(needsInstall ? "phase install-workers" : "phase preflight", up.Error, StringComparison.Ordinal);
        if (!needsInstall)
        {
            Assert.Contains("No profile is proposed: the CPU lacks sha_ni", await InitAsync(lab), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Machines_with_two_lines_of_Talos_come_up_and_a_validator_that_fetches_no_snapshot_does_not()
    {
        var older = new Dictionary<string, ReleaseVersion> { ["w1"] = new(1, 12, 11) };
        await using var lab = await Lab.StartAsync(
            options => options with { ControlPlanes = 1, Workers = 1, Talos = new(1, 13, 9), TalosByNode = older },
            Cancel
        );
        using var keys = new TemporaryFolder();
        await File.WriteAllTextAsync(keys.At("key"), Keypairs.Generate().Json.Reveal(), Cancel);
        const string Validator = """
            validators:
            - {name: main, image: "registry.example/agave:v4.5.0", cluster: testnet, nodes: [worker1], arguments: [--no-snapshot-fetch],
               voteAccount: YourVoteAccount1111111111111111111111111111}
            """;
        await InitAsync(lab);
        await lab.ChangeSpecAsync(draft => draft + Validator, Cancel);

        var up = await lab.SlipwayAsync("up", "--yes", "--progress", "plain", "--identity", keys.At("key"));

        Assert.True(up.Error.Contains("its container fails again and again", StringComparison.Ordinal), up.Error);
        Assert.Contains("cannot start on empty disks until you remove --no-snapshot-fetch", up.Out + up.Error, StringComparison.Ordinal);

        await lab.ChangeSpecAsync(spec => spec.Replace("--no-snapshot-fetch", "", StringComparison.Ordinal), Cancel);
        up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
    }

    private static Task<Lab> StartAsync(string talos, MachineKind[] kinds, params Fault[] faults) =>
        Lab.StartAsync(
            options => options with { ControlPlanes = 1, Workers = 1, Talos = ReleaseVersion.Parse(talos), Kinds = kinds, Faults = faults },
            Cancel
        );

    /// <summary>Makes the draft the lab's spec, with its proposals switched on.</summary>
    private static async Task<string> InitAsync(Lab lab)
    {
        var nodes = string.Join(',', lab.Host.Nodes.Select(machine => machine.Address));
        var talos = $"{lab.Host.Nodes[0].Talos}";
        var init = await lab.SlipwayAsync("init", "--offline", "--nodes", nodes, "--filter", "off", "--talos-version", talos);
        Assert.True(init.ExitCode == 0, init.Error);
        var draft = Regex.Replace(init.Out, "^( *)#(disks:|profile:|  )", "$1$2", RegexOptions.Multiline);
        await lab.ChangeSpecAsync(_ => draft, Cancel);
        return draft;
    }

    private static void AssertRefused(Lab lab, SlipwayProcess run, params string[] words)
    {
        var output = run.Out + run.Error;
        Assert.True(run.ExitCode != 0 && words.All(word => output.Contains(word, StringComparison.Ordinal)), output);
        Assert.All(lab.Host.Machines, machine => Assert.Null(machine.Active));
    }

    /// <summary>Makes the calls that talosctl makes for the commands in a hint.</summary>
    private static async Task WipeAsync(string hint)
    {
        foreach (
            var command in Regex.Matches(hint, @"'talosctl -n (\S+) wipe (md|disk) (\S+) --insecure'").DistinctBy(match => match.Value)
        )
        {
            var (address, kind, device) = (command.Groups[1].Value, command.Groups[2].Value, command.Groups[3].Value);
            using var connection = TalosChannelFactory
                .Create(SlipwayProcess.RequestTimeout)
                .Connect(new TalosTarget { Name = address, Host = address }, TalosCredentials.Maintenance(null));
            if (kind == "md")
            {
                await new MDService.MDServiceClient(connection.Invoker).DestroyAsync(new() { Device = device }, cancellationToken: Cancel);
            }
            else
            {
                var request = new BlockDeviceWipeRequest { Devices = { new BlockDeviceWipeDescriptor { Device = device } } };
                await new StorageService.StorageServiceClient(connection.Invoker).BlockDeviceWipeAsync(request, cancellationToken: Cancel);
            }
        }
    }
}
