using System.Net;
using Slipway.Agent.Configuration;
using Slipway.Xdp;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Loading;
using Slipway.Xdp.Maps;

namespace Slipway.Benchmarks.Xdp;

/// <summary>
/// Our filter as an agent would set it up: three thousand stakeholders with caps, limits for all others, a heartbeat, enforcing.
/// </summary>
/// <remarks>
/// No real cap lets the packets of a benchmark through, so the caps are the largest there are: what they cost is the same.
/// </remarks>
internal sealed class FilterUnderTest : IDisposable
{
    public static readonly IPAddress Node = IPAddress.Parse("10.77.0.1");
    public static readonly IPAddress Node6 = IPAddress.Parse("2001:db8::1");
    public static readonly IPAddress Stakeholder = IPAddress.Parse("10.77.0.2");
    public static readonly IPAddress Stakeholder6 = IPAddress.Parse("2001:db8:78::2");

    private static readonly BucketLimit s_huge = new(uint.MaxValue, uint.MaxValue);

    private readonly XdpFilter _filter;

    public FilterUnderTest(string filterObject, IEnumerable<IPAddress> stakeholders)
    {
        _filter = XdpFilter.Load(FilterObject.FromFile(filterObject), [ProgramVariant.Frags, ProgramVariant.Plain], FilterSizes.Default);
        _filter.SetPorts(
            new PortRoles
            {
                Udp = new Dictionary<ushort, PortRole>
                {
                    [Packets.Gossip] = PortRole.Gossip,
                    [Packets.Shreds] = PortRole.Tvu,
                    [Packets.Votes] = PortRole.Vote,
                },
                Tcp = new Dictionary<ushort, PortRole> { [Packets.Rpc] = PortRole.Rpc },
            }
        );
        _filter.SetPeers(
            stakeholders
                .Append(Stakeholder)
                .Append(Stakeholder6)
                .Select((address, number) => Peer.At(address, PeerClass.Staked, number % 8) with { Part = 1 })
        );
        var huge = new RoleLimits(s_huge, s_huge) { Newcomers = s_huge, IsFlat = true };
        var tight = new RoleLimits(BucketLimit.Create(200, 400), BucketLimit.Create(20_000, 256))
        {
            Newcomers = BucketLimit.Create(2_000, 400),
            IsFlat = true,
            IsSourceSoft = true,
            LeastReserve = BucketLimit.Create(64, 64),
        };
        _filter.SetPolicy(
            new FilterPolicy
            {
                OwnAddresses = [Node, Node6],
                Limits = new Dictionary<(PortRole, PeerGroup), RoleLimits>
                {
                    [(PortRole.Gossip, PeerGroup.Staked)] = huge,
                    [(PortRole.Vote, PeerGroup.Staked)] = tight,
                    [(PortRole.Tvu, PeerGroup.Staked)] = tight with { Source = BucketLimit.None },
                    [(PortRole.Gossip, PeerGroup.Unknown)] = tight,
                    [(PortRole.Rpc, PeerGroup.Unknown)] = tight,
                    [(PortRole.Tvu, PeerGroup.Unknown)] = huge,
                },
            }
        );
        _filter.HeartbeatLimit = TimeSpan.FromHours(1);
        _filter.SampleEvery = (ulong)AgentConfig.Default.SampleOneIn;
        _filter.Beat();
        _filter.Mode = FilterMode.Enforce;
    }

    public FileDescriptor Frags => _filter.Program(ProgramVariant.Frags);

    public FileDescriptor Plain => _filter.Program(ProgramVariant.Plain);

    public void Dispose() => _filter.Dispose();

    /// <returns>The object's file.</returns>
    public static string Build(string workFolder) => Tool.CompileBpf("bpf/solana_xdp.bpf.c", workFolder);
}
