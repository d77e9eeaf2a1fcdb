using Slipway.Integration.Tests.Rehearsal.Serving;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Integration.Tests.Rehearsal.Hardware;

/// <summary>A rented machine takes a config that ignores its hardware, and then fails as a real one does.</summary>
public sealed class MachineKindTests
{
    [Theory]
    [InlineData("raid", "v1.14.0", "device or resource busy")]
    [InlineData("secure-boot", "v1.13.9", "Secure Boot refuses")]
    [InlineData("bnx2x", "v1.13.9", "no link without their firmware")]
    public async Task A_plain_install_never_runs(string kind, string talos, string reason)
    {
        await using var bench = await RehearsalBench.StartAsync(talos, options =>
            options with
            {
                ControlPlanes = 1,
                Workers = 0,
                Kinds = [new(kind)],
            }
        );
        var request = RehearsalBench.Apply(bench.ControlPlaneConfig("cp1"), ApplyConfigurationRequest.Types.Mode.Auto);

        await bench.Maintenance("cp1").ApplyConfigurationAsync(request, RehearsalBench.Call);

        await bench.Until(() => bench.Host.Ledger.Any(entry => entry.Detail.Contains(reason, StringComparison.Ordinal)));
        Assert.False(bench.Node("cp1") is { Disk.IsInstalled: true, Active: not null });
    }
}
