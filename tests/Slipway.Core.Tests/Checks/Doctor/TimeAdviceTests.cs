using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Doctor;

public sealed class TimeAdviceTests
{
    [Theory]
    [InlineData("v1.13.9", "v1.13.9", false)]
    [InlineData("v1.14.0", "v1.14.0", true)]
    [InlineData("v1.13.9", "v1.14.0", true)]
    [InlineData("v1.15.0", "v1.13.9", true)]
    public void The_advice_names_the_NTS_port_if_the_running_or_the_wanted_Talos_needs_it(string running, string wanted, bool namesNts)
    {
        var worker = Subjects.Worker();
        var unsynchronized = worker with
        {
            Node = worker.Node with { Talos = ReleaseVersion.Parse(wanted) },
            Seen = worker.Seen with { Talos = ReleaseVersion.Parse(running), TimeSynced = false },
        };

        var fix = unsynchronized.Line("time.sync").Fix!;

        Assert.Contains("UDP port 123", fix, StringComparison.Ordinal);
        Assert.Equal(namesNts, fix.Contains("TCP port 4460", StringComparison.Ordinal));
    }
}
