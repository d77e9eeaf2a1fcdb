namespace Slipway.Core.Planning;

/// <summary>Describes what an action does to Talos' firewall.</summary>
/// <param name="Consequences">The action's consequences that describe the resulting firewall as a whole.</param>
/// <param name="RuleChanges">The lines that replace these consequences and the changed documents in a brief plan.</param>
internal sealed record PlannedFirewall(IReadOnlyList<string> Consequences, IReadOnlyList<string> RuleChanges);
