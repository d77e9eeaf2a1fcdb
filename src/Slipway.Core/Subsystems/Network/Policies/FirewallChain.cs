using Slipway.Core.Configs.Final;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Policies;

/// <summary>Models how Talos' firewall treats new connections to one node, based on that node's machine config.</summary>
/// <param name="Blocks">True when the default action is to block.</param>
internal sealed record FirewallChain(bool Blocks, IReadOnlyList<FirewallOpening> Rules)
{
    public const string RuleKind = "NetworkRuleConfig";
    public const string DefaultActionKind = "NetworkDefaultActionConfig";

    public bool IsOn => Blocks || Rules.Count > 0;

    public static FirewallChain Read(ClusterSpec spec, Sensitive config)
    {
        var context = new ValidationContext("config", MachineConfigText.ReadShared(config.Reveal()), spec.Talos, []);
        return Read(context, readRule: null);
    }

    /// <param name="readRule">Reads a rule through a cache; null for no cache.</param>
    public static FirewallChain Read(ValidationContext config, Func<ConfigDocument, ConfigValue, FirewallOpening>? readRule)
    {
        var rules = config.Documents.Where(IsRule).Zip(config.Values(RuleKind), readRule ?? ((_, rule) => FirewallOpening.Read(rule)));
        return new FirewallChain(config.Values(DefaultActionKind).LastOrDefault()?["ingress"].Is("block") == true, [.. rules]);
    }

    public static bool IsRule(ConfigDocument document) => document.Kind == RuleKind;

    public static bool IsPart(ConfigDocument document) => document.Kind is RuleKind or DefaultActionKind;

    /// <summary>True if the firewall allows everybody who is not on a deny list.</summary>
    public bool IsOpen(string protocol, int port) => Admits(protocol, port, rule => rule.IsDenyList);

    /// <summary>True if the firewall allows every address of the range.</summary>
    public bool Admits(string protocol, int port, string range) => Admits(protocol, port, rule => rule.AdmitsAll(range));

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
