using Slipway.Core.Access;
using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>
/// Keeps tokens and certificate names valid after the endpoint has moved. Talos uses the endpoint as issuer and audience of service account
/// tokens (controllers/k8s/control_plane_final.go), and the API server rejects a token with any other issuer or audience.
/// </summary>
internal static class PreviousEndpointPatches
{
    private const string ApiServer = "KubeAPIServerConfig";
    private const string ServiceAccounts = "KubeServiceAccountConfig";

    /// <param name="config">A control plane's config with all other patches. An issuer or audience that it sets is kept.</param>
    public static IEnumerable<PatchSource> For(BaseConfig config, ClusterSpec spec) =>
        CreateDocuments(config, spec)
            .Select(patch => new PatchSource("cluster.yaml, previousEndpoints", ConfigWriter.Write(patch)) { IsGenerated = true });

    private static IEnumerable<YamlMappingNode> CreateDocuments(BaseConfig config, ClusterSpec spec)
    {
        var issuer = spec.PreviousEndpoints[0];
        var issuerUrl = config.Text(ServiceAccounts, "issuer.issuerURL");
        if (issuerUrl == KubernetesAccess.FormatEndpoint(spec.Endpoint))
        {
            // This document's audience defaults to its issuer.
            yield return YamlBuilder.Document(ServiceAccounts, ("issuer", YamlBuilder.Map(("issuerURL", YamlBuilder.Text(issuer)))));
        }

        var flags = issuerUrl is null ? YamlBuilder.Section(DefaultFlag("service-account-issuer"), DefaultFlag("api-audiences")) : null;
        var names = YamlBuilder.Texts(spec.PreviousEndpoints.Select(endpoint => new Uri(endpoint).DnsSafeHost).Distinct());
        yield return config.UsesDocuments(NodePatches.Documents, "cluster.apiServer")
            ? YamlBuilder.Document(ApiServer, ("certExtraSANs", names), ("extraArgs", flags))
            : YamlBuilder.Map(("cluster", YamlBuilder.Map(("apiServer", YamlBuilder.Map(("certSANs", names), ("extraArgs", flags))))));

        (string, YamlNode?) DefaultFlag(string name)
        {
            var current = config.Find(ApiServer, $"extraArgs.{name}")
                ?? config.Find(ConfigDocument.LegacyKind, $"cluster.apiServer.extraArgs.{name}");
            return (name, current is null ? YamlBuilder.Text(issuer) : null);
        }
    }
}
