using CliWrap.Buffered;
using Slipway.Core.Evidence;
using Slipway.Core.Spec;

namespace Slipway.Integration.Tests.Core.Checks.Verify;

public sealed class CpuPlacementTests
{
    /// <summary>The script sees a pinned process, its unpinned parent, and one that has ended.</summary>
    [Fact]
    public async Task The_script_reads_what_the_kernel_allows_the_validators_process()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var status = await File.ReadAllLinesAsync("/proc/self/status", cancellationToken);
        var cpu = CpuSet.Parse(status.Single(line => line.StartsWith("Cpus_allowed_list", StringComparison.Ordinal)).Split()[1]).Cpus[^1];
        // Other tests run stand-ins for Agave on this machine.
        var script = CpuPlacement.Script.Replace(
            "/proc/[0-9]*/status",
            "/proc/$PPID/status /proc/0/status /proc/$$/status",
            StringComparison.Ordinal
        );

        var result = await CliWrap
            .Cli.Wrap("taskset")
            .WithArguments(["-c", $"{cpu}", "sh", "-c", $"printf agave-validator >/proc/self/comm\n{script}"])
            .ExecuteBufferedAsync(cancellationToken);

        Assert.Equal((new CpuSet([cpu]), ""), (CpuPlacement.ReadAllowed(result.StandardOutput), result.StandardError));
    }
}
