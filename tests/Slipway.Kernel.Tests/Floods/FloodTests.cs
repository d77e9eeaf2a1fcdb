using System.Buffers.Binary;
using System.Net;
using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Agent.Stake;
using Slipway.Kernel.Tests.Machine;
using Slipway.Testing.Kernel;
using Slipway.Xdp;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Loading;
using Slipway.Xdp.Maps;

namespace Slipway.Kernel.Tests.Floods;

/// <summary>
/// These tests flood the program in the kernel, with a stakeholder's packets in between. The limits have their default bursts and never
/// refill, as if the flood came in one instant. So the verdicts do not depend on this machine's speed.
/// </summary>
public sealed class FloodTests
{
    private const ushort Port = 8001;
    private const int Packets = 50_000;
    private const int OneStakeholdersIn = 250;
    private const uint XdpPass = 2;

    /// <summary>A few random sources come twice, or have the short hash of one that came before.</summary>
    private const int MostHeardBefore = 20;

    private static readonly IPAddress s_node = IPAddress.Parse("10.77.0.1");
    private static readonly IPAddress s_stakeholder = IPAddress.Parse("10.77.0.2");
    private static readonly IPAddress s_stranger = IPAddress.Parse("11.0.0.1");

    [Theory]
    [InlineData(PortRole.Gossip)]
    [InlineData(PortRole.TpuQuic)]
    [InlineData(PortRole.Fragment)]
    public void Random_sources_get_the_burst_of_newcomers_and_take_nothing_from_a_stakeholder(PortRole role)
    {
        var random = new Random(1);

        var passed = Flood(role, PeerGroup.Unknown, Reason.ClassLimit, () => new([11, Next(), Next(), Next()]));

        Assert.InRange(passed - DefaultBurst(role, PeerGroup.Unknown, LimitScope.Newcomers), 0, MostHeardBefore);

        byte Next() => (byte)random.Next(256);
    }

    [Theory]
    [InlineData(PortRole.Gossip, LimitScope.Source, 1)]
    [InlineData(PortRole.TpuQuic, LimitScope.Total, 2)]
    public void One_stranger_gets_its_own_burst_or_half_of_the_pools_and_takes_nothing_from_a_stakeholder(
        PortRole role,
        LimitScope scope,
        int part
    )
    {
        var passed = Flood(role, PeerGroup.Unknown, Reason.SourceLimit, () => s_stranger);

        Assert.Equal(DefaultBurst(role, PeerGroup.Unknown, scope) / part, passed);
    }

    /// <returns>The number of the flood's packets that passed. All others must be counted as dropped for that reason.</returns>
    private static int Flood(PortRole role, PeerGroup group, Reason reason, Func<IPAddress> nextSource)
    {
        var isFragment = role == PortRole.Fragment;
        using var filter = Guard(isFragment ? PortRole.TpuQuic : role);
        var passed = PinnedThread.Run(0, () =>
        {
            var count = 0;
            for (var number = 1; number <= Packets; number++)
            {
                count += Passes(filter, nextSource(), isFragment) ? 1 : 0;
                if (number % OneStakeholdersIn == 0)
                {
                    Assert.True(Passes(filter, s_stakeholder, isFragment: false), $"the stakeholder was dropped after {number} packets");
                }
            }

            return count;
        });

        var dropped = Assert.Single(filter.Counters(), cell => cell.Verdict != Verdict.Pass);
        Assert.Equal((role, group, reason, Packets - passed), (dropped.Role, dropped.Group, dropped.Reason, (int)dropped.Packets));
        return passed;
    }

    private static bool Passes(XdpFilter filter, IPAddress source, bool isFragment)
    {
        const int fragmentField = 14 + 6;
        // A gossip ping begins as a QUIC short header does.
        var frame = Frames.Udp(source, s_node, 5000, Port, Frames.Tagged(4, 132));
        BinaryPrimitives.WriteUInt16BigEndian(frame.AsSpan(fragmentField), (ushort)(isFragment ? 0x2001 : 0));
        return filter.Run(ProgramVariant.Frags, frame) == XdpPass;
    }

    private static int DefaultBurst(PortRole role, PeerGroup group, LimitScope scope) =>
        LimitTable.Create([], []).Single(entry => (entry.Role, entry.Group, entry.Scope) == (role, group, scope)).Limit!.Burst;

    private static XdpFilter Guard(PortRole role)
    {
        var filter = TheFilter.Load(ProgramVariant.Frags);
        // A fixed salt gives the same collisions in every run.
        using var settings = new ConfigMap(filter.Maps[MapNames.Config]);
        settings.Begin(salt: 1, factor: 0x9E3779B97F4A7C15, Bpf.MapFactsOf(filter.Maps[MapNames.Sources]).MaxEntries / 2);
        filter.SetPorts(new PortRoles { Udp = new Dictionary<ushort, PortRole> { [Port] = role } });
        filter.SetPeers([Peer.At(s_stakeholder, PeerClass.Staked)]);
        var config = AgentConfig.Default with { OwnAddresses = [s_node] };
        // Without the node itself in a table that is confirmed, strangers would have no limit.
        var stake = StakeTable.Empty with
        {
            Stakes = [StakedAddress.Create(s_stakeholder, lamports: 1), StakedAddress.Create(s_node, lamports: 1)],
            IsCurrent = true,
        };
        var policy = PlannedPolicy.Create(FilterPlan.Create(config, stake, []), config);
        filter.SetPolicy(policy with { Limits = policy.Limits.ToDictionary(entry => entry.Key, entry => WithoutRefill(entry.Value)) });
        filter.Mode = FilterMode.Enforce;
        return filter;
    }

    internal static RoleLimits WithoutRefill(RoleLimits limits) =>
        limits with
        {
            Source = limits.Source with { Drain = 0 },
            Total = limits.Total with { Drain = 0 },
            Newcomers = limits.Newcomers with { Drain = 0 },
            Reserves = limits.Reserves with { Drain = 0 },
            LeastReserve = limits.LeastReserve with { Drain = 0 },
        };
}
