using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>
/// Patches append to lists even what is there already. In lists that are sets by their nature, the second of two equal items
/// says nothing; elsewhere an order or a repetition may mean something, and they are left alone.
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
        // Kernel modules, udev rules, registry mirrors, trusted CAs, seccomp profiles, limits and kernel arguments: loading, matching or
        // asking one twice is doing it once.
        "modules",
        "rules",
        "mirrors",
        "acceptedCAs",
        "extraManifests",
        "seccompProfiles",
        "rlimits",
        "extraKernelArgs",
        // Exemptions of PodSecurity: the API server does not start when one is listed twice, and Talos lists kube-system already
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
