using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>
/// Removes duplicates from lists that represent sets, because patches append items even if they are already present. Other lists are left
/// unchanged, since their order or repetition may matter.
/// </summary>
internal static class ListDuplicates
{
    private static readonly string[] s_sets =
    [
        "certSANs",
        "certExtraSANs",
        "addresses",
        "routes",
        "nameservers",
        "searchDomains",
        "servers",
        "validSubnets",
        "endpoints",
        // Repeating a kernel module, udev rule, registry mirror, trusted CA, seccomp profile, limit or kernel argument has no additional
        // effect.
        "modules",
        "rules",
        "mirrors",
        "acceptedCAs",
        "extraManifests",
        "seccompProfiles",
        "rlimits",
        "extraKernelArgs",
        // PodSecurity exemptions. The API server does not start if an exemption is listed twice, and Talos already lists kube-system
        // (Kubernetes: pod-security-admission/admission/api/validation).
        "namespaces",
        "runtimeClasses",
        "usernames",
    ];

    public static void Remove(IEnumerable<ConfigDocument> documents)
    {
        foreach (var document in documents)
        {
            Remove(document.Root);
        }
    }

    private static void Remove(YamlNode node)
    {
        foreach (var child in node is YamlSequenceNode sequence ? sequence.Children : [])
        {
            Remove(child);
        }

        foreach (var (key, value) in node is YamlMappingNode map ? map.Children.ToList() : [])
        {
            if (value is YamlSequenceNode list && s_sets.Contains(key.KeyText()))
            {
                KeepDistinct(list);
            }

            Remove(value);
        }
    }

    private static void KeepDistinct(YamlSequenceNode list)
    {
        // Nodes share unpatched documents, so a list without duplicates must not be modified.
        var distinct = list.Children.Distinct(NodeComparer.Instance).ToList();
        if (distinct.Count < list.Children.Count)
        {
            list.Children.Clear();
            distinct.ForEach(list.Add);
        }
    }
}
