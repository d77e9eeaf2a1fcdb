using System.Collections.Frozen;

namespace Slipway.MachineConfig.Comparing;

/// <summary>
/// The names of fields whose text is never secret. Add names with care: an omitted name only masks a harmless value, but a wrong entry
/// leaks a secret.
/// </summary>
internal static class HarmlessFields
{
    /// <summary>The harmless text fields of Talos' structs, such as names, paths, hardware IDs, addresses and modes.</summary>
    private static readonly FrozenSet<string> s_texts = Split(
        """
        apiVersion kind name type version image hostname hostnames aliases clusterName dnsDomain domains searchDomains tlsServerName auto
        interface interfaces link links parent master device devices driver targetDriver disk serial wwid uuid model modalias busPath pciID
        permanentAddr hardwareAddr path paths mountPath mountpoint hostPath workingDir op mode size maxSize cpu memory level tag
        address addresses cidr gateway network networks ip subnet except source destination src dst iifName oifName vrf routerID routeSource
        advertise prefixes podSubnets serviceSubnets validSubnets advertisedSubnets listenSubnets excludeAdvertisedNetworks allowedIPs
        clusterDNS nameservers servers certSANs certExtraSANs endpoint endpoints extraAnnouncedEndpoints urls extraManifests manifests
        bondMode xmitHashPolicy lacpRate arpValidate arpAllTargets arpIPTarget arpIpTargets nsIp6Targets adSelect adActorSystem adLACPActive
        failOverMac primary primaryReselect vlanMode wakeOnLan ports protocol bgpInstance cipher provider profile add drop containers
        allowedRoles allowedKubernetesNamespaces backendType nodeAddressSortAlgorithm volumeGroup metadata format publicKey
        """
    );

    /// <summary>The string maps with user-chosen keys whose values are harmless.</summary>
    private static readonly FrozenSet<string> s_maps = Split("sysctls sysfs params nodeLabels labels nodeTaints taints");

    /// <summary>The harmless fields of untyped values: Kubernetes component configurations and Cilium's helm values.</summary>
    private static readonly FrozenSet<string> s_untyped = Split(
        """
        apiVersion kind name namespace type mode image repository tag digest pullPolicy imagePullPolicy level feature-gates
        service-account-issuer api-audiences
        cpuManagerPolicy memoryManagerPolicy topologyManagerPolicy topologyManagerScope defaultAction action names architectures effect
        operator hostname-override node-ip enforce enforce-version audit audit-version warn warn-version
        k8sServiceHost routingMode tunnelProtocol policyEnforcementMode dsrDispatch acceleration algorithm hostRoot devices
        enable-policy ipam routing-mode tunnel-protocol bpf-lb-mode verbs apiGroups enabled method priorityClassName
        dnsRejectResponseCode ciliumAgent cleanCiliumState identityAllocationMode role slot file filePath mountPath hostPath hostPathType
        """
    );

    /// <summary>Lower-case substrings that mark a key as secret. Even numbers are masked below such a key.</summary>
    private static readonly string[] s_secretParts =
    [
        "token",
        "secret",
        "pass",
        "privatekey",
        "presharedkey",
        "apikey",
        "_key",
        "credential",
        "stringdata",
        "binarydata",
    ];

    /// <summary>Harmless words that contain one of the secret substrings.</summary>
    private static readonly string[] s_innocentParts = ["passthrough", "bypass", "passive"];

    /// <summary>Keys whose names suggest a secret, but whose values are harmless.</summary>
    private static readonly FrozenSet<string> s_innocent = Split("credentialProviderConfig automountServiceAccountToken");

    public static bool IsHarmlessText(string name) => s_texts.Contains(name) || s_maps.Contains(name);

    public static bool IsHarmlessMap(string name) => s_maps.Contains(name);

    public static bool IsHarmlessUntyped(string name) => s_untyped.Contains(name);

    /// <summary>True for fields with kernel arguments, module parameters or mount options.</summary>
    public static bool IsKernelArguments(string name) => name is "extraKernelArgs" or "parameters" or "options";

    public static bool SoundsSecret(string key)
    {
        var lower = s_innocentParts.Aggregate(key.ToLowerInvariant(), (left, part) => left.Replace(part, "", StringComparison.Ordinal));
        return lower is "env" or "extraenv" or "data"
            || (!s_innocent.Contains(key) && s_secretParts.Any(part => lower.Contains(part, StringComparison.Ordinal)));
    }

    private static FrozenSet<string> Split(string text) =>
        text.Split((char[])[' ', '\n', '\r'], StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.Ordinal);
}
