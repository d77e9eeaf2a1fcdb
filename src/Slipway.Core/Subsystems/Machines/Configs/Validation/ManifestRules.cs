using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Validation;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Configs.Final;

/// <summary>Finds Cilium and other CNIs among the manifests that Talos applies.</summary>
internal static partial class ManifestRules
{
    private const string Expected = "no CNI among Talos' manifests";
    private const string Beside = "in addition to Cilium's release; Talos applies it at the bootstrap, and again at 'talosctl upgrade-k8s'";

    /// <summary>Allows duplicate keys, because Cilium's rendered chart has them.</summary>
    private static readonly YamlLimits s_limits = new()
    {
        Depth = 50,
        Nodes = 100_000,
        LastKeyWins = true,
    };

    public static void CheckNetworkPlugins(ValidationContext config, RenderRequest request)
    {
        if (!config.IsControlPlane)
        {
            return;
        }

        var texts = config
            .Value("cluster.inlineManifests")
            .Items.Select(manifest => manifest["contents"])
            .Concat(config.Values("KubeInlineManifestConfig").Select(manifest => manifest["manifest"]));
        foreach (var text in texts)
        {
            // Parse only manifests that may contain a workload, because CRDs can be megabytes long.
            var objects = Workload().IsMatch(text.Text) ? YamlValues.ReadAll("manifest", text.Text, new List<Diagnostic>(), s_limits) : [];
            if (objects.Select(FindPlugin).FirstOrDefault(name => name is not null) is { } plugin)
            {
                Report(text, $"this inline manifest installs {plugin}", request.Spec.Cilium);
            }
        }

        var urls = config.Value("cluster.extraManifests").Items;
        foreach (var url in urls.Concat(config.Values("KubeExternalManifestConfig").Select(manifest => manifest["url"])))
        {
            var path = Uri.TryCreate(url.Text, UriKind.Absolute, out var parsed) ? parsed.AbsolutePath : "";
            if (PluginFile().Match(path) is { Success: true } file)
            {
                url.Warning(
                    $"by its name, this manifest installs {file.Groups["plugin"].Value} {Beside}",
                    Expected,
                    "if it does, remove it from the patch"
                );
            }
            else if (path.Contains("cilium", StringComparison.OrdinalIgnoreCase) && !Accessory().IsMatch(path))
            {
                url.Advice("this manifest may install Cilium in addition to the helm release", "if it has Cilium's DaemonSet, remove it");
            }
        }
    }

    /// <summary>
    /// Reports a manifest that installs a CNI. It is only a warning if Slipway did not originally install Cilium, because the spec of an
    /// imported cluster must still load.
    /// </summary>
    private static void Report(ConfigValue at, string finding, CiliumSpec cilium)
    {
        var message = $"{finding} {Beside}";
        if (cilium is { Owner: CiliumOwner.Slipway, Defaults: CiliumDefaults.Slipway })
        {
            at.Fault(
                FaultScope.Manifests,
                message,
                Expected,
                "remove it from the patch: Slipway installs Cilium, with your settings from cilium.values"
            );
        }
        else
        {
            at.Warning(message, Expected, "remove it from the patch; Cilium keeps running");
        }
    }

    private static string? FindPlugin(JsonObject manifest)
    {
        var fields = new ValueReader(manifest);
        var containers = (fields.Node("spec/template/spec/containers") as JsonArray ?? []).OfType<JsonObject>().ToList();
        return fields.Text("kind") switch
        {
            "List" => (fields.Node("items") as JsonArray ?? [])
                .OfType<JsonObject>()
                .Select(FindPlugin)
                .FirstOrDefault(name => name is not null),
            "DaemonSet" when containers.Exists(container => $"{container["name"]}" == "cilium-agent") => "cilium",
            "DaemonSet" when fields.Text("metadata/name") is { } name && OtherNetworking.IsPlugin(name) => name,
            // Talos' guide "Deploying Cilium CNI" has such a Job.
            "Job" when containers.Exists(InstallsCilium) => "cilium",
            _ => null,
        };
    }

    private static bool InstallsCilium(JsonObject container)
    {
        var fields = new ValueReader(container);
        return InstallCommand().IsMatch(string.Join(' ', fields.List("command").Concat(fields.List("args")).Prepend(fields.Text("image"))));
    }

    [GeneratedRegex(@"\b(DaemonSet|Job)\b")]
    private static partial Regex Workload();

    [GeneratedRegex(@"\bcilium(-cli\S*)?\s+install\b|\binstall\s+cilium\s")]
    private static partial Regex InstallCommand();

    [GeneratedRegex(
        @"/(install-)?(?<plugin>cilium|calico|canal|kube-flannel|kube-router|antrea)(-install|-cni)?([-_]v?[0-9.]+)?\.(ya?ml|json)\z",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex PluginFile();

    /// <summary>Matches the names of manifests that relate to Cilium but do not install it.</summary>
    [GeneratedRegex("crd|polic|pool|bgp|l2|announce|dashboard|monitor|gateway|tetragon", RegexOptions.IgnoreCase)]
    private static partial Regex Accessory();
}
