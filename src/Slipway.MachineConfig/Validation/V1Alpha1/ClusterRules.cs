using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Validation.Kinds;

namespace Slipway.MachineConfig.Validation.V1Alpha1;

/// <summary>Validates the <c>cluster</c> section.</summary>
internal static class ClusterRules
{
    private static readonly TextFormat s_domain = new(
        "a DNS domain",
        "letters, digits, '-' and '_' with dots between them",
        @"^[a-zA-Z0-9_][a-zA-Z0-9_-]{0,62}(\.[a-zA-Z0-9_][a-zA-Z0-9_-]{0,62})*[._]?$",
        "cluster.local"
    );

    private static readonly string[] s_discovery = ["id", "secret"];

    public static void Check(ConfigValue cluster, ValidationContext context)
    {
        Endpoint(cluster["controlPlane"]);
        cluster["network"]["dnsDomain"].MustBe(s_domain);
        CloudProvider(cluster["externalCloudProvider"]);
        Discovery(cluster);
        ApiServer(cluster["apiServer"]);
        KubernetesRules.Resources(cluster["controllerManager"]["resources"]);
        KubernetesRules.Resources(cluster["scheduler"]["resources"]);
        if (context.IsControlPlane)
        {
            KubernetesRules.Image(cluster["apiServer"]["image"]);
            KubernetesRules.Image(cluster["controllerManager"]["image"]);
            KubernetesRules.Image(cluster["scheduler"]["image"]);
            NetworkPlugin(cluster);
            Etcd(cluster["etcd"]);
        }
        else if (cluster["etcd"].IsSet)
        {
            cluster["etcd"].Error("etcd runs on control planes only", hint: "move it to a config patch for control planes");
        }

        foreach (var manifest in cluster["inlineManifests"].Items.Where(manifest => string.IsNullOrWhiteSpace(manifest["name"].Text)))
        {
            manifest["name"].Error("name is missing");
        }

        ValueChecks.Distinct(cluster["inlineManifests"].Items, manifest => manifest["name"].Text, "another manifest already has this name");
    }

    private static void Endpoint(ConfigValue controlPlane)
    {
        // From Talos 1.14, the endpoint may be in KubeClusterConfig instead.
        if (controlPlane["endpoint"].IsSet)
        {
            UrlParts.CheckEndpoint(controlPlane["endpoint"]);
        }
        else if (controlPlane.IsSet || !controlPlane.Talos.IsAtLeast(1, 14))
        {
            controlPlane["endpoint"].Error("endpoint is missing", "the URL of the Kubernetes API, such as https://10.0.0.10:6443");
        }
    }

    private static void CloudProvider(ConfigValue provider)
    {
        if (!provider["enabled"].IsTrue && !provider["manifests"].HasNothing)
        {
            provider["manifests"].Error("manifests without enabled: true");
        }

        foreach (var manifest in provider["manifests"].Items)
        {
            UrlParts.CheckEndpoint(manifest);
        }
    }

    private static void Discovery(ConfigValue cluster)
    {
        var discovery = cluster["discovery"];
        var service = cluster["discovery"]["registries"]["service"];
        if (!discovery["enabled"].IsTrue || service["disabled"].IsTrue)
        {
            return;
        }

        var url = UrlParts.Parse(service["endpoint"].Text);
        if (!service["endpoint"].IsEmpty && (url.Scheme.Length == 0 || url.Path is not ("" or "/")))
        {
            service["endpoint"].Error("not a URL, or a URL with a path", "a URL such as https://discovery.talos.dev/");
        }

        foreach (var field in s_discovery.Where(name => cluster[name].IsEmpty && !cluster.Talos.IsAtLeast(1, 14)))
        {
            cluster[field].Error($"{field} is missing, which the discovery service needs", hint: "or switch off cluster.discovery");
        }
    }

    private static void ApiServer(ConfigValue server)
    {
        KubernetesRules.Resources(server["resources"]);
        foreach (var authorizer in server["authorizationConfig"].ItemsWithoutNull())
        {
            authorizer.Require("name");
            KubernetesRules.AuthorizerType(authorizer["type"]);
        }

        foreach (
            var (name, value) in server["extraArgs"]
                .Entries.Where(entry =>
                    server["authorizationConfig"].IsSet
                    && (entry.Key == "authorization-mode" || entry.Key.StartsWith("authorization-webhook-", StringComparison.Ordinal))
                )
        )
        {
            value.Error($"--{name} cannot be used together with authorizationConfig", "one of them");
        }
    }

    private static void NetworkPlugin(ConfigValue cluster)
    {
        var cni = cluster["network"]["cni"];
        if (!cni.IsSet)
        {
            return;
        }

        var name = cni["name"].Text;
        if (name is not ("flannel" or "custom" or "none"))
        {
            cni["name"]
                .Error(
                    name.Length == 0 ? "name is missing" : $"Talos does not install {name}",
                    "flannel, custom or none",
                    name.Length == 0 ? null : "for Cilium, use none"
                );
        }

        if (name != "custom" && !cni["urls"].HasNothing)
        {
            cni["urls"].Error("urls can be used only with the name custom", hint: "remove urls");
        }

        foreach (var url in cni["urls"].Items.Where(_ => name == "custom"))
        {
            UrlParts.CheckEndpoint(url);
        }

        if (
            name != "flannel"
            && (
                !cni["flannel"]["extraArgs"].HasNothing
                || (cni["flannel"]["kubeNetworkPoliciesEnabled"].IsTrue && cni.Talos.IsAtLeast(1, 13))
            )
        )
        {
            cni["flannel"].Error("settings for flannel, which is not installed", hint: "remove flannel");
        }
    }

    private static void Etcd(ConfigValue etcd)
    {
        if (!etcd.IsSet)
        {
            return;
        }

        if (!etcd["ca"].IsSet)
        {
            etcd["ca"].Error("ca is missing", "ca with crt and key");
        }

        if (!etcd["subnet"].IsEmpty && !etcd["advertisedSubnets"].HasNothing)
        {
            etcd["subnet"].Error("subnet and advertisedSubnets configure the same setting", "advertisedSubnets alone");
        }

        ValueChecks.Subnets(etcd["advertisedSubnets"]);
        ValueChecks.Subnets(etcd["listenSubnets"]);
        ValueChecks.Subnet(etcd["subnet"]);
    }
}
