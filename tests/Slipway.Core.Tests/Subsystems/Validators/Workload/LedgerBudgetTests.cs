using Slipway.Core.Observing;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Validators.Workload;

public sealed class LedgerBudgetTests
{
    [Theory]
    [InlineData(480, "mainnet", "", "750 GB.*480 GB.*--limit-blockstore-size=140000000")]
    [InlineData(480, "mainnet", "--limit-blockstore-size=140000000", "^$")]
    [InlineData(480, "mainnet", "--limit-ledger-size=140000000", "--limit-ledger-size=70000000")]
    [InlineData(480, "testnet", "", "--limit-blockstore-size=340000000")]
    [InlineData(564, "mainnet", "", "--limit-blockstore-size=200000000")]
    [InlineData(564, "mainnet", "--snapshots=/data/accounts/snapshots", "^$")]
    [InlineData(250, "mainnet", "", "smallest limit")]
    [InlineData(960, "mainnet", "", "^$")]
    [InlineData(960, "mainnet", "--accounts=/data/ledger/accounts", "1250 GB")]
    [InlineData(960, "mainnet", "--limit-blockstore-size=900000000", "--limit-blockstore-size=490000000")]
    public void The_plan_warns_when_the_ledger_can_outgrow_its_disk(int gigabytes, string cluster, string argument, string pattern)
    {
        var desired = SingleWorker.Render(
            "profile: agave, disks: {ledger: {serial: L}, accounts: {serial: A}}",
            $"validators: [{{name: v, image: 'r.example/agave:v4.5.0', nodes: [w1], cluster: {cluster}, arguments: [{argument}]}}]"
        );
        var disk = new DiskObservation("/dev/sdb", "L", null, "SSD", (ulong)gigabytes * 1_000_000_000, false, false);
        var observed = Sample.Blank(desired).WithWorker(worker => worker with { Disks = [.. worker.Disks, disk] });

        Assert.Matches(pattern, string.Concat(SingleWorker.FindWarnings(desired, observed, "ledger disk")));
    }
}
