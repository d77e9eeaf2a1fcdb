using Slipway.Core.Etcd.Effects;

namespace Slipway.Core.Tests.Operations.Restore;

public sealed class SnapshotMembersTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Theory]
    [InlineData("10.0.0.11", true)]
    [InlineData("2001:db8::11", true)]
    [InlineData("10.0.0.1", false)]
    public async Task A_database_has_the_addresses_of_its_members(string address, bool isMember)
    {
        const string Pages = """..{"id":7,"peerURLs":["https://10.0.0.11:2380","https://[2001:db8::11]:2380"],"name":"cp1"}..""";
        await File.WriteAllTextAsync(_path, Pages, TestContext.Current.CancellationToken);

        Assert.Equal(isMember, await SnapshotMembers.HasAddressAsync(_path, address, TestContext.Current.CancellationToken));
    }
}
