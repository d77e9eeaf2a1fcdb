namespace Slipway.MachineConfig.Validation;

/// <summary>
/// Rules that span all documents: pkg/machinery/config/container/validate.go. Before 1.14 there was nothing of it.
/// </summary>
internal sealed class WholeConfigRules : IConfigRule
{
    public void Check(ValidationContext context)
    {
        if (!context.Talos.IsAtLeast(1, 14))
        {
            return;
        }

        Discovery(context);
        EtcdEncryption(context);
        EncryptedDns(context);
        ContainerOrder(context);
    }

    /// <summary>Members find each other by the cluster's ID and secret; KubeSpan finds its peers that way.</summary>
    private static void Discovery(ValidationContext context)
    {
        var legacy = context.Value("cluster.discovery");
        var isLegacyOn = legacy["enabled"].IsTrue && !legacy["registries"]["service"]["disabled"].IsTrue;
        var service = isLegacyOn ? legacy : context.Values("DiscoveryServiceConfig").FirstOrDefault();
        var hasIdentity = !context.Value("cluster.id").IsEmpty && !context.Value("cluster.secret").IsEmpty;
        var hasHalfOfIt = !context.Value("cluster.id").IsEmpty || !context.Value("cluster.secret").IsEmpty;
        if (service is not null && !hasIdentity && (hasHalfOfIt || !context.Values("DiscoveryIdentityConfig").Any()))
        {
            service.Error("discovery needs the cluster's ID and secret", "DiscoveryIdentityConfig, or cluster.id and cluster.secret");
        }

        var kubeSpan = context.Values("KubeSpanConfig").FirstOrDefault() ?? context.Value("machine.network.kubespan");
        if (kubeSpan["enabled"].IsTrue && service is null)
        {
            kubeSpan.Error(
                "KubeSpan finds its peers by the cluster's discovery",
                "DiscoveryServiceConfig, or cluster.discovery.enabled: true"
            );
        }
    }

    private static void EtcdEncryption(ValidationContext context)
    {
        var ca = context.Values("KubeAPIServerCAConfig").FirstOrDefault()
            ?? new[] { context.Value("cluster.ca"), context.Value("cluster.acceptedCAs") }.FirstOrDefault(value => value.IsSet);
        if (
            context.IsControlPlane
            && ca is not null
            && context.Value("cluster.secretboxEncryptionSecret").IsEmpty
            && context.Value("cluster.aescbcEncryptionSecret").IsEmpty
            && !context.Values("KubeEtcdEncryptionConfig").Any()
        )
        {
            ca.Error(
                "a control plane keeps Kubernetes' secrets encrypted, and no key is here",
                "KubeEtcdEncryptionConfig, or cluster.secretboxEncryptionSecret"
            );
        }
    }

    private static void EncryptedDns(ValidationContext context)
    {
        var server = context
            .Values("ResolverConfig")
            .Take(1)
            .SelectMany(resolver => resolver["nameservers"].Items)
            .FirstOrDefault(server => !server["protocol"].IsEmpty);
        if (
            server is not null
            && !context.Values("ResolverConfig").First()["hostDNS"]["enabled"].IsTrue
            && !context.Value("machine.features.hostDNS.enabled").IsTrue
        )
        {
            server["protocol"].Error($"{server["protocol"].Text} needs hostDNS.enabled: true");
        }
    }

    /// <summary>Containers that wait for each other never start.</summary>
    private static void ContainerOrder(ValidationContext context)
    {
        var containers = context
            .Values("ContainerConfig")
            .ToDictionary(
                container => container["name"].Text,
                container => container["dependsOn"]["containers"].Items,
                StringComparer.Ordinal
            );
        foreach (var dependency in containers.Values.SelectMany(list => list))
        {
            if (!containers.ContainsKey(dependency.Text))
            {
                dependency.Error($"there is no container {dependency.Text}", "the name of another ContainerConfig");
            }
            else if (Reaches(dependency.Text, dependency.Text, containers))
            {
                dependency.Error($"{dependency.Text} waits for itself by way of others");
            }
        }
    }

    private static bool Reaches(string from, string to, Dictionary<string, IReadOnlyList<ConfigValue>> containers)
    {
        var (seen, open) = (new HashSet<string>(StringComparer.Ordinal), new Queue<string>([from]));
        while (open.TryDequeue(out var name))
        {
            foreach (var next in containers.GetValueOrDefault(name, []).Select(dependency => dependency.Text))
            {
                if (next == to)
                {
                    return true;
                }

                if (seen.Add(next))
                {
                    open.Enqueue(next);
                }
            }
        }

        return false;
    }
}
