using System.Security.Cryptography;
using System.Text;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Rehearsal.Clusters;

namespace Slipway.Integration.Tests.Rehearsal.Clusters;

public sealed class DamagedDatabaseTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    // Two meta pages, the free list, the root, and a leaf that has keys on pages 4 to 6.
    private readonly byte[] _database = BoltFile.Write(
        ([.. "lease"u8], [.. Enumerable.Range(1, 8).Select(key => (new[] { (byte)key }, new byte[1400]))])
    );

    public void Dispose() => File.Delete(_path);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    [InlineData(6)]
    public async Task A_zeroed_page_is_refused_with_and_without_a_checksum(int page)
    {
        await CheckAsync(_database);
        Array.Clear(_database, page * BoltFile.Page, BoltFile.Page);

        await Assert.ThrowsAsync<SlipwayException>(() => CheckAsync(_database));
        await Assert.ThrowsAsync<SlipwayException>(() => CheckAsync([.. _database, .. SHA256.HashData(_database)]));
    }

    [Fact]
    public async Task One_valid_meta_page_is_enough_as_in_bbolt()
    {
        const int RootOffset = 32;
        const int ChecksumOffset = 72;
        _database[BoltFile.Page + RootOffset] ^= 0xff;
        await CheckAsync(_database);

        _database[ChecksumOffset] ^= 0xff;
        await Assert.ThrowsAsync<SlipwayException>(() => CheckAsync(_database));
    }

    [Theory]
    [InlineData("00000001_0000000", "0A0161")]
    [InlineData("00000001-00000000", "0A0161")]
    [InlineData("00000001_00000000", "0000")]
    [InlineData("00000001_00000000", "0A0261")]
    [InlineData("00000001_00000000", "1080")]
    public async Task A_revision_that_etcd_cannot_parse_is_refused(string key, string value)
    {
        await CheckAsync(Write("00000001_00000000t", "0A0161"));

        await Assert.ThrowsAsync<SlipwayException>(() => CheckAsync(Write(key, value)));

        static byte[] Write(string revision, string hex) =>
            BoltFile.Write(([.. "key"u8], [(Encoding.ASCII.GetBytes(revision), Convert.FromHexString(hex))]));
    }

    private async Task CheckAsync(byte[] content)
    {
        await File.WriteAllBytesAsync(_path, content, TestContext.Current.CancellationToken);
        await SnapshotFile.CheckAsync(_path, mayBeCopy: true, TestContext.Current.CancellationToken);
    }
}
