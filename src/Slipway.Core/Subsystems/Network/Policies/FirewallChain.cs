using Slipway.Core.Configs.Final;

namespace Slipway.Core.Policies;

/// <summary>Models how Talos' firewall treats new connections to one node, based on that node's machine config.</summary>
/// <param name="Blocks">True when the default action is to block.</param>
internal sealed record FirewallChain(bool Blocks, IReadOnlyList<FirewallOpening> Rules)
{
    public bool IsOn => Blocks || Rules.Count > 0;

    /// <summary>
    /// True if the firewall allows the sender. If the default action is accept, each rule blocks its ports for all sources that it does not
    /// list.
    /// </summary>
    /// <param name="namesSender">Returns true if the sender is among a rule's sources.</param>
    public bool Admits(string protocol, int port, Func<FirewallOpening, bool> namesSender)
    {
        var about = Rules.Where(rule => rule.Concerns(protocol, port));
        return Blocks ? about.Any(namesSender) : about.All(namesSender);
    }
}
