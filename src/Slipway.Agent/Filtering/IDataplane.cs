using Slipway.Agent.Configuration;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Filtering;

/// <summary>
/// The filter in the kernel, as the agent's loop sees it. Every call may throw an XdpException; the loop reports it and retries.
/// </summary>
internal interface IDataplane : IDisposable
{
    /// <summary>Brings the program's tables to the plan; the first call also loads the program. Nothing is attached before it.</summary>
    void Configure(FilterPlan plan, AgentConfig config);

    /// <summary>
    /// Attaches the program as configured and returns the state of each interface. A problem with one goes to <paramref name="problem"/>
    /// and does not stop the others.
    /// </summary>
    IReadOnlyList<InterfaceStatus> Attach(IReadOnlyList<InterfaceConfig> interfaces, Action<string> problem);

    void Beat();

    /// <summary>Scales the flooded pools by their shares. Mode guard drops only bans and packets of those pools. Never throws.</summary>
    void SetFloods(IReadOnlyDictionary<PoolId, double> shares);

    /// <summary>Frames that found the interface's ring full; null when the interface is gone.</summary>
    ulong? MissedPackets(int index);

    IReadOnlyList<CounterStatus> Counters();

    TableStatus? Tables { get; }

    /// <summary>Features that this kernel does not support, by their keys in the configuration.</summary>
    IReadOnlyList<string> Unsupported { get; }

    /// <summary>Sampled drops since the last call, each with the name of its interface.</summary>
    IReadOnlyList<(string Nic, DropSample Sample)> Samples(int most);

    /// <summary>Detaches the program from every interface.</summary>
    void Detach();
}
