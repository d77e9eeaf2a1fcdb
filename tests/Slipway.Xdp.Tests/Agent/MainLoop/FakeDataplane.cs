using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Status;

namespace Slipway.Xdp.Tests.Agent.MainLoop;

/// <summary>A kernel that takes everything, or refuses everything while it is told to.</summary>
internal sealed class FakeDataplane : IDataplane
{
    public bool Refuses { get; set; }

    public List<FilterPlan> Plans { get; } = [];

    public int Beats { get; private set; }

    public bool Armed { get; private set; }

    public ulong Missed { get; set; }

    public IReadOnlyList<CounterStatus> Cells { get; set; } = [];

    public bool Detached { get; private set; }

    public IReadOnlyList<InterfaceStatus> Interfaces { get; set; } = [];

    public TableStatus? Tables => null;

    public IReadOnlyList<string> Unsupported { get; set; } = [];

    public void Configure(FilterPlan plan, AgentConfig config)
    {
        Check();
        Plans.Add(plan);
    }

    public IReadOnlyList<InterfaceStatus> Attach(IReadOnlyList<InterfaceConfig> wishes, Action<string> problem)
    {
        Check();
        return Interfaces;
    }

    public void Beat() => Beats++;

    public void SetFloods(IReadOnlyDictionary<PoolId, LimitStatus?> floods) => Armed = floods.Count > 0;

    public ulong? MissedPackets(int index) => Missed;

    public IReadOnlyList<CounterStatus> Counters()
    {
        Check();
        return Cells;
    }

    public IReadOnlyList<(string Nic, DropSample Sample)> Samples(int most) => [];

    public void Detach() => Detached = true;

    public void Dispose() { }

    private void Check()
    {
        if (Refuses)
        {
            throw new XdpException(XdpFailureReason.NotPermitted, "the kernel says no");
        }
    }
}
