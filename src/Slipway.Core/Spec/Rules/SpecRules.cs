using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules;

/// <summary>
/// Checks one constraint between values of a spec. A rule sees only valid values, and does not repeat the reader's findings about missing
/// or malformed values.
/// </summary>
internal delegate void SpecRule(SpecValue root, SpecFindings findings);

/// <summary>The list of all spec rules.</summary>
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
