using System.Buffers;

namespace Slipway.Core.Policies.Simulation;

/// <summary>
/// Reads firewalls from machine configs, and returns the same instance for the same firewall documents. A firewall lists every node, so
/// parsing it for each of 500 nodes would take many seconds.
/// </summary>
internal sealed class FirewallCache(ClusterSpec spec)
{
    private static readonly SearchValues<string> s_kinds = SearchValues.Create(
        [FirewallChain.RuleKind, FirewallChain.DefaultActionKind],
        StringComparison.Ordinal
    );

    private readonly Dictionary<string, FirewallChain> _chains = new(StringComparer.Ordinal);

    /// <param name="config">Null for a machine without a config, which has no firewall.</param>
    public FirewallChain Read(Sensitive? config)
    {
        var text = MachineConfigText.SelectDocuments(config?.Reveal() ?? "", s_kinds);
        if (!_chains.TryGetValue(text, out var chain))
        {
            chain = FirewallChain.Read(spec, new Sensitive(text));
            _chains[text] = chain;
        }

        return chain;
    }
}
