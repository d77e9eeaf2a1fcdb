namespace Slipway.Core.Spec;

/// <summary>The platforms that Talos has installers for (Talos: runtime/v1alpha1/platform/platform.go).</summary>
internal static class TalosPlatforms
{
    public const string Metal = "metal";

    public static string[] All { get; } =
        (
            $"{Metal} akamai alibabacloud aws azure cloudstack digital-ocean exoscale gcp hcloud nocloud opennebula openstack oracle "
            + "scaleway upcloud vmware vultr"
        ).Split(' ');
}
