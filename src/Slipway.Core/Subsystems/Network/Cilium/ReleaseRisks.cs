namespace Slipway.Core.Cilium;

/// <summary>The risks of changes to Cilium's release.</summary>
internal static class ReleaseRisks
{
    /// <summary>The values that affect which packets network policies drop.</summary>
    private static readonly string[] s_enforcement = ["hostFirewall", "policyEnforcementMode", "policyCIDRMatchMode", "labels"];

    /// <summary>The values that do not affect packet forwarding.</summary>
    private static readonly string[] s_harmless = ["hubble", "prometheus", "dashboards", "debug", "podAnnotations"];

    /// <param name="changes">Changes to the chart version and the values. Any such change restarts all agents.</param>
    /// <param name="deleted">Deleted objects that helm only has to recreate.</param>
    public static IReadOnlyList<PlannedChange> Assess(
        IEnumerable<ConfigChange> changes,
        IEnumerable<ConfigChange> deleted,
        bool isEnforced
    ) =>
        [
            .. changes.Select(change => PlannedChange.From(change, Risks.Restart | Assess(change, isEnforced))),
            .. deleted.Select(change => PlannedChange.From(change, Risks.None)),
        ];

    private static Risks Assess(ConfigChange change, bool isEnforced) =>
        change.Document == "release" ? Risks.Upgrade
        : isEnforced && s_enforcement.Contains(change.Path.Split('.')[0]) ? Risks.Network
        : s_harmless.Contains(change.Path.Split('.')[0]) ? Risks.None
        : Risks.Unknown;
}
