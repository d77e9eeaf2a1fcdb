using System.Text;

namespace Slipway.Core.Policies.Simulation;

/// <summary>
/// Reads firewalls from machine configs, and returns the same instance for the same firewall documents. A firewall lists every node, so
/// parsing it for each of 500 nodes would take many seconds.
/// </summary>
internal sealed class FirewallCache(ClusterSpec spec)
{
    private const string Separator = "\n---";

    private readonly Dictionary<string, FirewallChain> _chains = new(StringComparer.Ordinal);

    public FirewallChain Read(Sensitive config)
    {
        var all = config.Reveal().AsSpan();
        var documents = new StringBuilder();
        foreach (var range in all.Split(Separator))
        {
            var document = all[range];
            if (
                document.Contains("NetworkRuleConfig", StringComparison.Ordinal)
                || document.Contains("NetworkDefaultActionConfig", StringComparison.Ordinal)
            )
            {
                documents.Append(Separator).Append(range.Start.Value == 0 ? "\n" : "").Append(document);
            }
        }

        var text = documents.ToString();
        if (!_chains.TryGetValue(text, out var chain))
        {
            chain = FirewallChain.Read(spec, new Sensitive(text));
            _chains[text] = chain;
        }

        return chain;
    }
}
