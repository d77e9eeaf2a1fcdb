using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Configs.Rendering;

/// <summary>Checks that a user's base config has the right role and belongs to this cluster.</summary>
internal static class BaseConfigRules
{
    public static IEnumerable<Diagnostic> Check(string file, BaseConfig config, RenderRequest request)
    {
        var role = request.Node.Role == NodeRole.ControlPlane ? "controlplane" : "worker";
        var type = config.Text(ConfigDocument.LegacyKind, "machine.type");
        if (type != role && !(role == "controlplane" && type == "init"))
        {
            yield return Diagnostic.At(
                file,
                config.Find(ConfigDocument.LegacyKind, "machine.type"),
                "machine.type",
                type is null ? "the config has no role" : $"this config is for a {type}",
                $"{role}, the role of {request.Node.Name} in cluster.yaml"
            );
        }

        if (config.Text(ConfigDocument.LegacyKind, "machine.token") is null)
        {
            yield return Diagnostic.At(
                file,
                null,
                "machine.token",
                "the token is missing",
                "a complete config, for example from 'talosctl gen config'"
            );
        }
        else if (
            !request.HasStandInSecrets
            && config.Text(ConfigDocument.LegacyKind, "machine.token") != request.Secrets.TrustdToken.Reveal()
        )
        {
            yield return Foreign(file, config, "machine.token");
        }

        if (
            !request.HasStandInSecrets
            && config.Text(ConfigDocument.LegacyKind, "machine.ca.crt") is { } ca
            && Base64Text.Decode(ca)?.Trim() != request.Secrets.Os.Certificate.Trim()
        )
        {
            yield return Foreign(file, config, "machine.ca.crt") with
            {
                Hint = $"after 'talosctl rotate-ca', both files need the new CA; {CaRotation.Manual}",
            };
        }

        foreach (var replaced in FindReplacedNetwork(file, config, request.Spec))
        {
            yield return replaced;
        }

        if (request.BaseConfig is null && !request.Spec.Talos.IsAtLeast(VersionContract.First.Major, VersionContract.First.Minor))
        {
            yield return Diagnostic.At(
                file,
                null,
                "",
                $"no config can be generated for Talos {request.Spec.Talos}",
                $"{VersionContract.First.Line} or later"
            );
        }
    }

    /// <summary>
    /// Warns if a network setting of the base config is replaced by Slipway's default, because the spec does not set that key.
    /// </summary>
    private static IEnumerable<Diagnostic> FindReplacedNetwork(string file, BaseConfig config, ClusterSpec spec)
    {
        var network = spec.Network;
        var defaults = new NetworkSpec();
        (string Field, string Key, IReadOnlyList<string> Wanted, IReadOnlyList<string> Default)[] settings =
        [
            ("dnsDomain", "network.dnsDomain", [network.DnsDomain], [defaults.DnsDomain]),
            ("podSubnets", "network.podCIDRs", network.PodCidrs, defaults.PodCidrs),
            ("serviceSubnets", "network.serviceCIDRs", network.ServiceCidrs, defaults.ServiceCidrs),
        ];
        var unset = settings.Where(setting => setting.Wanted.SequenceEqual(setting.Default) && !spec.Places.ContainsKey(setting.Key));
        foreach (var (field, key, wanted, _) in unset)
        {
            var inDocument = config.Find("KubeNetworkConfig", field);
            var node = inDocument ?? config.Find(ConfigDocument.LegacyKind, $"cluster.network.{field}");
            List<string> found = node.Text() is { Length: > 0 } text ? [text] : node.Texts();
            if (found.Count == 0 || found.SequenceEqual(wanted))
            {
                continue;
            }

            var path = inDocument is null ? $"cluster.network.{field}" : $"KubeNetworkConfig.{field}";
            var message = $"{string.Join(", ", found)} is replaced by {string.Join(", ", wanted)}, the default of {key}";
            var finding = Diagnostic.At(
                file,
                node,
                path,
                message,
                hint: $"set {key} in the spec to the value that the cluster should have"
            );
            yield return finding with
            {
                Severity = Severity.Warning,
            };
        }
    }

    private static Diagnostic Foreign(string file, BaseConfig config, string path) =>
        Diagnostic.At(
            file,
            config.Find(ConfigDocument.LegacyKind, path),
            path,
            "this config was generated from the secrets of another cluster",
            "a config generated from the secrets file in cluster.yaml"
        );
}
