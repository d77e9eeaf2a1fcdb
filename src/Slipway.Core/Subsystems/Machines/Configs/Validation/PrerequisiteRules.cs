using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>Checks settings in the spec that work only if the user's patches add something.</summary>
internal static class PrerequisiteRules
{
    private static readonly string[] s_monitored =
    [
        "prometheus",
        "operator/prometheus",
        "envoy/prometheus",
        "hubble/metrics",
        "hubble/relay/prometheus",
        "clustermesh/apiserver/metrics",
    ];

    private static readonly Crds[] s_crds =
    [
        new(
            "the Gateway API",
            ["gatewayAPI/enabled"],
            ["gateway-api", "gateways.gateway.networking.k8s.io"],
            "the chart makes no GatewayClass"
        ),
        new(
            "the Prometheus operator",
            [.. s_monitored.Select(part => $"{part}/serviceMonitor/enabled")],
            ["prometheus-operator", "servicemonitors"],
            "helm cannot install the chart"
        ),
        new(
            "cert-manager",
            ["hubble/tls/auto/method", "clustermesh/apiserver/tls/auto/method"],
            ["cert-manager"],
            "helm cannot install the chart"
        )
        {
            IsAsked = (values, key) => values.Text(key) == "certmanager",
        },
        new("the Multi-Cluster Services API", ["clustermesh/mcsapi/enabled"], ["mcs-api", "serviceexports"], "no Service is exported")
        {
            IsAsked = (values, key) => values.Flag(key) && !values.Flag("clustermesh/mcsapi/installCRDs", otherwise: true),
        },
        new("Cilium", ["operator/skipCRDCreation"], ["ciliumnodes"], "no agent starts"),
    ];

    /// <summary>
    /// Warns about extension services that lack their config document. This is not an error, because the spec of a cluster that already
    /// runs this way must still load. A preflight check stops the problem from spreading to more nodes.
    /// </summary>
    public static void CheckServiceDocuments(ValidationContext config, RenderRequest request)
    {
        var documents = config.Documents.Where(document => document.Kind == ServiceDocuments.Kind).Select(document => document.Name);
        foreach (var service in ServiceDocuments.FindWaiting(NodeImage.Select(request.Spec, request.Node).Extensions, documents))
        {
            config.Add(request.AtSpecKey(Severity.Warning, "talos.extensions", service.Problem, null, service.Fix));
        }
    }

    /// <summary>
    /// Warns about Cilium values that need CRDs which no patch installs. This is only advice, because a running cluster may have got the
    /// CRDs in another way.
    /// </summary>
    public static void CheckCrds(ValidationContext config, RenderRequest request)
    {
        var values = new ValueReader(request.CiliumValues ?? []);
        var lines = request.ControlPlaneFiles.SelectMany(file => file.Text.Split('\n')).Select(line => line.Split('#')[0]);
        foreach (var crds in config.IsControlPlane ? s_crds : [])
        {
            if (Array.Find(crds.Keys, key => crds.IsAsked(values, key)) is { } asking && !lines.Any(crds.IsNamedIn))
            {
                var finding = request.AtSpecKey(
                    Severity.Warning,
                    "cilium.values",
                    $"{asking.Replace('/', '.')} needs the CRDs of {crds.Owner}, and no patch brings them: {crds.Otherwise}",
                    null,
                    request.Spec.Talos.IsAtLeast(1, 14)
                        ? "give the control planes a KubeExternalManifestConfig (formerly cluster.extraManifests) with their URL"
                        : "add their URL to cluster.extraManifests in a patch for the control planes"
                );
                config.Add(finding with { IsAdvice = true });
            }
        }
    }

    /// <summary>CRDs that certain values of Cilium's chart need, but that the chart does not install.</summary>
    /// <param name="Marks">Words that identify a manifest with these CRDs, in its URL or its text.</param>
    private sealed record Crds(string Owner, string[] Keys, string[] Marks, string Otherwise)
    {
        public Func<ValueReader, string, bool> IsAsked { get; init; } = (values, key) => values.Flag(key);

        public bool IsNamedIn(string line) => Marks.Any(mark => line.Contains(mark, StringComparison.Ordinal));
    }
}
