namespace Slipway.Core.Cilium;

/// <summary>The risks of changes to Cilium's release.</summary>
internal static class ReleaseRisks
{
    /// <summary>Values that decide what policies drop.</summary>
    private static readonly string[] s_enforcement = ["hostFirewall", "policyEnforcementMode", "policyCIDRMatchMode", "labels"];

    /// <summary>Values that change no packet's way.</summary>
    private static readonly string[] s_harmless = ["hubble", "prometheus", "dashboards", "debug", "podAnnotations"];

    /// <param name="changes">Of the chart's version and its values. Each restarts every agent.</param>
    /// <param name="deleted">Objects that helm only creates again.</param>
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
