using Slipway.Agent.Configuration;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Filtering;

/// <summary>
/// The interface through which the agent's loop controls the packet filter in the kernel. Every call except <see cref="SetFloods"/> may
/// throw an XdpException; the loop reports the error and retries.
/// </summary>
internal interface IDataplane : IDisposable
{
    /// <summary>
    /// Updates the program's tables to match the plan. The first call also loads the program; nothing is attached before that call.
    /// </summary>
    void Configure(FilterPlan plan, AgentConfig config);

    /// <summary>
    /// Attaches the program as configured and returns the state of each interface. A failure on one interface is reported to
    /// <paramref name="problem"/> and does not affect the others.
    /// </summary>
    IReadOnlyList<InterfaceStatus> Attach(IReadOnlyList<InterfaceConfig> interfaces, Action<string> problem);

    void Beat();

    /// <summary>
    /// Sets the rate limits of the flooded pools. In guard mode, only these pools and bans are enforced. Never throws.
    /// </summary>
    /// <param name="floods">Null for a pool that has no rate limits, and in which only invalid packets are dropped.</param>
    void SetFloods(IReadOnlyDictionary<PoolId, LimitStatus?> floods);

    /// <summary>
    /// Returns the number of frames lost because the interface's RX ring was full, or null if the interface no longer exists.
    /// </summary>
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
