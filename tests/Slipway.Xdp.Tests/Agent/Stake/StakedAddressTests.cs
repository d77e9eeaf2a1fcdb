using System.Net;
using Slipway.Agent.Stake;
using Slipway.Xdp.Maps;

namespace Slipway.Xdp.Tests.Agent.Stake;

public sealed class StakedAddressTests
{
    /// <summary>With equal hashes a dictionary of 100,000 takes ten seconds, and the agent fills several for each answer.</summary>
    [Fact]
    public void Nobody_can_choose_addresses_with_the_same_hash()
    {
        // The halves of each number are equal: their XOR, which is the hash of a ulong, is 0.
        var chosen = Enumerable
            .Range(1, 1_000)
            .Select(number => StakedAddress.Create(new IPAddress([0x20, 1, 0, 0, 0, 0, 0, 0, .. Halves(number)]), 0))
            .ToList();

        Assert.InRange(chosen.Select(address => address.GetHashCode()).Distinct().Count(), 990, 1_000);
        Assert.InRange(chosen.Select(address => AddressKey.From(address.Address).GetHashCode()).Distinct().Count(), 990, 1_000);
    }

    private static byte[] Halves(int number)
    {
        var half = BitConverter.GetBytes(number);
        return [.. half, .. half];
    }
}
