using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Doctor;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Cilium's agents reach the API server through KubePrism on their own node. Where it is off or on another port, every agent ends
/// in a crash loop and no node becomes Ready.
/// </summary>
internal sealed class KubePrismRule : IFinalConfigRule
{
    private const string PortKey = "k8sServicePort";

    public void Check(ValidationContext config, RenderRequest request)
    {
        if (LocalPort(request) is not { } expected)
        {
            return;
        }

        var port = NodeIntentReader.KubePrismPort(config.Documents);
        if (port?.ToString(System.Globalization.CultureInfo.InvariantCulture) == expected)
        {
            return;
        }

        const string Feature = "machine.features.kubePrism";
        var document = config.Documents.LastOrDefault(document => document.Kind == "KubePrismConfig")?.Root;
        var at = document is not null
            ? document.Find("port") ?? document
            : config.Written(config.Find(port is null ? $"{Feature}.enabled" : $"{Feature}.port"), config.Find(Feature));
        var message =
            $"KubePrism is {(port is null ? "off" : $"on port {port}")}, but Cilium's agents use localhost:{expected} for "
            + $"the Kubernetes API ({PortKey})";
        if (
            port is not null
            && (at is null || config.IsGenerated(at))
            && UserValues.Read(request.Spec.Cilium, request.SpecFile, []).Places.TryGetValue(PortKey, out var place)
        )
        {
            // No patch chose the port, so the mistake is in the values.
            var hint = $"remove {PortKey}, or move KubePrism to port {expected} with a patch";
            config.Add(
                Diagnostic.AtLine(request.SpecFile, place.Line, place.Column, message, $"{port}", hint) with
                {
                    Path = YamlValues.Dotted(PortKey),
                }
            );
            return;
        }

        config.Error(
            at,
            document is null ? Feature : "KubePrismConfig.port",
            message,
            $"on port {expected}",
            port is null ? "enable KubePrism" : $"remove the port, or set {PortKey}: {port} in cilium.values"
        );
    }

    /// <summary>Port on the node itself at which agents look for the API; null when their values name another host.</summary>
    private static string? LocalPort(RenderRequest request) =>
        request.CiliumValues?["k8sServiceHost"]?.ToString() is "localhost" or "127.0.0.1" or "::1"
            ? request.CiliumValues[PortKey]?.ToString()
            : null;
}
