using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Trust;

/// <summary>Machines that wait at a DHCP lease, and give it up for the static address in their config.</summary>
public sealed class LeaseTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Machines_are_installed_at_their_leases_on_an_interrupted_day_0_and_after_a_wipe()
    {
        await using var lab = await StartAsync(controlPlanes: 3);
        var blank = lab.Host.Nodes;
        var plan = await lab.PlanAsync();
        Assert.Contains($"gets its config at {blank[3].Address}, and responds at {Static(blank[3])}", plan.Out, StringComparison.Ordinal);

        string[] up = ["up", "--yes", "--progress", "plain"];
        AssertEnds(130, await SlipwayProcess.InterruptAsync(() => lab.Count(LedgerKind.Applied) > 0, lab.Folder, up));
        AssertEnds(0, await lab.UpAsync());
        Assert.Equal(4, lab.Count(LedgerKind.InstallStarted));

        await lab.WipeAsync(3, Cancel);
        Assert.Equal(blank[3].Address, lab.Host.Nodes[3].Address);
        AssertEnds(0, await lab.SlipwayAsync("reprovision", "w1", "--yes"));

        await lab.WipeAsync(2, Cancel);
        AssertEnds(7, await lab.SlipwayAsync("reprovision", "cp3", "--yes"));
        AssertEnds(
            0,
            await lab.SlipwayAsync("reprovision", "cp3", "--yes", "--trust-fingerprint", $"cp3={lab.Host.Nodes[2].MaintenanceFingerprint}")
        );

        Assert.Equal(blank.Select(Static), lab.Host.Nodes.Select(machine => $"{machine.Address}"));
        AssertEnds(0, await lab.PlanAsync());
    }

    [Fact]
    public async Task A_node_keeps_its_static_address_through_reprovision_and_replace()
    {
        await using var lab = await StartAsync(controlPlanes: 1);
        var worker = lab.Host.Nodes[1];
        AssertEnds(0, await lab.UpAsync());
        AssertEnds(0, await lab.SlipwayAsync("reprovision", "w1", "--yes"));

        await lab.WipeAsync(1, Cancel);
        await lab.PassAsync(TimeSpan.FromMinutes(2), Cancel);
        await EditAsync(lab, worker.Serial, "FORMER");

        AssertEnds(0, await lab.SlipwayAsync("node", "replace", "w1", "--with", $"{worker.Address}", "--switched-off", "--yes"));
        Assert.Equal(Static(worker), $"{lab.Host.Nodes[1].Address}");
    }

    [Fact]
    public async Task Nothing_goes_to_a_lease_with_another_fingerprint_or_another_machine()
    {
        await using var lab = await StartAsync(controlPlanes: 1);
        var (first, worker) = (lab.Host.Nodes[0], lab.Host.Nodes[1]);

        await EditAsync(lab, first.MaintenanceFingerprint!, Convert.ToBase64String(new byte[32]));
        var run = await lab.UpAsync();
        AssertEnds(7, run);
        Assert.Contains($"cp1 ({first.Address}): in maintenance mode, and its fingerprint differs", run.Error, StringComparison.Ordinal);
        Assert.Equal(0, lab.Count(LedgerKind.Applied) + lab.Count(LedgerKind.DryRun));

        await EditAsync(lab, worker.Serial, "OTHER");
        await AssertLeftOutAsync(lab, $"another machine responds at {worker.Address} (expected serial number OTHER");

        await EditAsync(lab, "  identity:", "  #identity:");
        Assert.Contains("as worker", (await lab.PlanAsync()).Out, StringComparison.Ordinal);
        await EditAsync(lab, worker.DiskSerial, "S2");
        await AssertLeftOutAsync(lab, "expected the disk with serial S2");

        await EditAsync(lab, "serial: S2", "disk: /dev/nvme0n1");
        AssertEnds(3, await lab.SlipwayAsync("validate"));
    }

    [Fact]
    public async Task A_spec_with_only_one_of_the_addresses_is_told_the_steps()
    {
        await using var lab = await StartAsync(controlPlanes: 1);
        var worker = lab.Host.Nodes[1];

        await EditAsync(lab, $"  maintenanceAddress: {worker.Address}\n", "");
        await AssertLeftOutAsync(lab, "set that as its maintenanceAddress");

        await EditAsync(lab, $"address: {Static(worker)}\n", $"address: {worker.Address}\n");
        foreach (var (code, command) in new[] { (0, "validate"), (7, "up --yes"), (3, "rehearse -f cluster.yaml") })
        {
            var run = await lab.SlipwayAsync(command.Split());
            AssertEnds(code, run);
            Assert.Contains($"'address: {Static(worker)}' and 'maintenanceAddress: {worker.Address}'", run.Error, StringComparison.Ordinal);
        }

        Assert.Equal(0, lab.Count(LedgerKind.Applied));
    }

    private static async Task<Lab> StartAsync(int controlPlanes)
    {
        var lab = await Lab.StartAsync(controlPlanes, workers: 1, Cancel);
        await EditAsync(lab, $"  interface: {{name: {lab.Host.Nodes[0].LinkName}}}\n", "");
        foreach (var machine in lab.Host.Nodes)
        {
            await EditAsync(
                lab,
                $"address: {machine.Address}\n",
                $"address: {Static(machine)}\n  maintenanceAddress: {machine.Address}\n"
                    + $"  interface: {{name: {machine.LinkName}, addresses: [{Static(machine)}/24]}}\n"
            );
        }

        return lab;
    }

    /// <summary>A free address of the rehearsal's own block: .21 for the lease .2.</summary>
    private static string Static(RehearsedMachine blank) => $"{blank.Address}1";

    private static Task EditAsync(Lab lab, string before, string after) =>
        lab.ChangeSpecAsync(spec => spec.Replace(before, after, StringComparison.Ordinal), Cancel);

    private static void AssertEnds(int code, SlipwayProcess run) =>
        Assert.True(run.ExitCode == code, $"{run.ExitCode}: {run.Out}{run.Error}");

    private static async Task AssertLeftOutAsync(Lab lab, string reason)
    {
        var plan = await lab.PlanAsync();
        Assert.Contains(reason, plan.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("as worker", plan.Out, StringComparison.Ordinal);
    }
}
