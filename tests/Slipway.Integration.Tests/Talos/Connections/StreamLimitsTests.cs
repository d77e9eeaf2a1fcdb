using Slipway.Talos.Connections;

namespace Slipway.Integration.Tests.Talos.Connections;

public sealed class StreamLimitsTests
{
    [Theory]
    [InlineData("/machine.MachineService/List", 0, 2048)]
    [InlineData("/cosi.resource.State/List", 10, 2048)]
    [InlineData("/cosi.resource.State/List", 5000, 5000)]
    [InlineData("/machine.MachineService/Read", 10, 10)]
    public void Only_small_entries_of_lists_count_for_more_than_their_size(string method, int bytes, long charged) =>
        Assert.Equal(charged, StreamLimits.Charge(method, bytes));
}
