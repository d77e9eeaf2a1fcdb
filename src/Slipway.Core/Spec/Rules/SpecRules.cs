using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules;

/// <summary>
/// One thing that must hold between values of a spec. A rule looks only at what is there and right: what is missing or of a
/// wrong form has been told by the reader, and a rule does not repeat it.
/// </summary>
internal delegate void SpecRule(SpecValue root, SpecFindings findings);

/// <summary>Every rule; all of them run on every spec.</summary>
internal static class SpecRules
{
    public static IReadOnlyList<SpecRule> All { get; } =
    [
        VersionRules.CheckVersions,
        VersionRules.CheckInstallers,
        VersionRules.CheckInstallerArchive,
        NetworkRules.CheckEndpoint,
        VirtualIpRules.Check,
        NetworkRules.CheckOverlap,
        NetworkRules.CheckAddressFamilies,
        NetworkRules.CheckOperatorNetworks,
        NetworkRules.CheckTunnel,
        NodeRules.CheckControlPlaneCount,
        NodeRules.CheckUnique,
        NodeRules.CheckWipe,
        NodeRules.CheckMaintenanceAddress,
        NodeRules.CheckOwnVersions,
        NodeRules.CheckSecureBoot,
        Placeholders.CheckDisks,
        LinkRules.CheckInterfaces,
        LinkRules.CheckBonds,
        RouteRules.CheckGateways,
        PrivateNetworkRules.Check,
        NodeRules.CheckLabels,
        ValidatorRules.Check,
        ProfileRules.CheckNames,
        ProfileRules.CheckCpuLayout,
        ProfileRules.CheckKernelArguments,
        ProfileRules.CheckNicLayout,
        NicRules.CheckOffloads,
        NicRules.CheckSlot,
        NetworkRules.CheckHostFirewall,
        OpeningRules.CheckComplete,
        VersionRules.CheckCiliumVersion,
        VersionRules.CheckChartDigest,
        FilterRules.CheckXdpHook,
        ExtensionRules.CheckExtension,
        FilterRules.CheckKnown,
        FilterRules.CheckLimits,
    ];
}
