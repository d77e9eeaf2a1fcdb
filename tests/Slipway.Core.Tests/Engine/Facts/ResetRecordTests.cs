using Slipway.Core.Leaving;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Facts;

public sealed class ResetRecordTests
{
    [Theory]
    [InlineData("w1", true, true)]
    [InlineData("w1", false, false)]
    [InlineData("cp1", true, false)]
    public void A_reset_drops_only_the_fingerprint_that_a_worker_had_before_it(string name, bool isUnchanged, bool isDropped)
    {
        var spec = Sample.Desired().Spec;
        var before = isUnchanged ? spec.Nodes.Single(node => node.Name == name).MaintenanceFingerprint : "older";

        var result = ResetRecord.WithoutStale(spec, new Dictionary<string, ResetRecord> { [name] = new(before, Wiped: null) });

        Assert.Equal(isDropped, result.Nodes.Single(node => node.Name == name).MaintenanceFingerprint is null);
    }
}
