using System.Text;
using Slipway.Agent.Configuration;
using Slipway.Agent.Stake;
using Slipway.Testing.Clusters;

namespace Slipway.Integration.Tests.Agent.Stake;

/// <summary>Runs alone, because other tests use the same memory.</summary>
[Collection(nameof(RpcMemoryTests))]
[CollectionDefinition(nameof(RpcMemoryTests), DisableParallelization = true)]
public sealed class RpcMemoryTests
{
    /// <summary>As many bytes as an answer may have, in texts of a kind that would be kept.</summary>
    [Fact]
    public async Task The_longest_answer_takes_no_memory_to_speak_of()
    {
        var node = $$"""{"gossip":"{{new string('1', 6000)}}","tvu":"192.0.2.1:1"},""";
        var pieces = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(node, 100)));
        var (before, held) = (0L, 0L);
        await using var rpc = new FakeRpc(
            async (method, stream, token) =>
            {
                if (method == "getVoteAccounts")
                {
                    await FakeRpc.PlainAsync(stream, Answers.Votes((1, 1ul)), token);
                    return;
                }

                before = GC.GetTotalMemory(forceFullCollection: true);
                await stream.WriteAsync("HTTP/1.1 200 OK\r\n\r\n{\"result\":["u8.ToArray(), token);
                for (var sent = 0; sent < 15 << 20; sent += pieces.Length)
                {
                    await stream.WriteAsync(pieces, token);
                }

                held = GC.GetTotalMemory(forceFullCollection: true) - before;
            }
        );

        var source = new RpcStakeSource(new StakeConfig { Rpc = new Uri($"http://{rpc.Address}/") }, TimeProvider.System);
        await Assert.ThrowsAsync<StakeException>(() => source.ReadAsync(TestContext.Current.CancellationToken));
        Assert.InRange(held, long.MinValue, 8 << 20);
    }
}
