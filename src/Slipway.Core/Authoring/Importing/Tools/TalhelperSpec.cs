using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Reads talconfig.yaml (talhelper: pkg/config/config.go).</summary>
internal static class TalhelperSpec
{
    public static YamlMappingNode Read(TrackedYamlMap root, ToolDraft draft)
    {
        var name = root.Text("clusterName");
        var talos = ToolDraft.Version(root.Text("talosVersion")) ?? draft.AssumeTalos();
        var imageFactory = root.Map("imageFactory");
        var factory = imageFactory.Text("registryURL") ?? ClusterSpec.PublicFactory;
        var groups = new Dictionary<bool, TrackedYamlMap> { [true] = root.Map("controlPlane"), [false] = root.Map("worker") };
        var entries = root.Maps("nodes")
            .Select(node => new TalhelperNode(node, groups[node.IsTrue("controlPlane")], talos, draft))
            .ToList();
        var secureBoot = entries.Count > 0 && entries.All(entry => entry.SecureBoot);
        var (patches, patchesOf) = PlacePatches(root, groups, entries, talos, draft);
        var nodes = entries.SelectMany(entry => entry.ToNodes(talos, factory, secureBoot, patches, patchesOf(entry))).ToList();
        // These keys only control how talhelper calls the factory and prints links to images.
        imageFactory.Ignore("protocol", "schematicEndpoint", "ISOURLTmpl");
        // The settings of a role without nodes apply to no machine.
        draft.LeaveOutRest([
            .. groups.Where(group => entries.Exists(entry => entry.IsControlPlane == group.Key)).Select(group => group.Value),
            imageFactory,
        ]);
        string[] secretFiles = ["talsecret.yaml", "talsecret.sops.yaml", "talsecret.yml", "talsecret.sops.yml"];
        var secrets = Array.Find(secretFiles, file => draft.Folder.Read(file) is not null) ?? "secrets.yaml";
        return YamlBuilder.Map(
            (
                "name",
                YamlBuilder.Text(name is not null && draft.MissingVariables(name).Count > 0 ? name : ImportedSpecBuilder.ClusterName(name))
            ),
            ("endpoint", draft.Required("endpoint", root.Text("endpoint"))),
            ("talos", WriteTalos(talos, factory, secureBoot)),
            (
                "kubernetes",
                YamlBuilder.Section(("version", draft.Required("kubernetes.version", ToolDraft.Version(root.Text("kubernetesVersion")))))
            ),
            ("network", ReadNetwork(root)),
            ("secrets", YamlBuilder.Text(secrets)),
            ("patches", patches),
            ("nodes", YamlBuilder.List(nodes))
        );
    }

    private static YamlMappingNode WriteTalos(string talos, string factory, bool secureBoot) =>
        YamlBuilder.Map(
            ("version", YamlBuilder.Text(talos)),
            ("factory", factory == ClusterSpec.PublicFactory ? null : YamlBuilder.Text(factory)),
            ("secureBoot", secureBoot ? YamlBuilder.True : null)
        );

    private static YamlMappingNode? ReadNetwork(TrackedYamlMap root) =>
        YamlBuilder.Section(
            ("podCIDRs", root.TakeOver("clusterPodNets")),
            ("serviceCIDRs", root.TakeOver("clusterSvcNets")),
            ("dnsDomain", root.Text("domain") is { } domain ? YamlBuilder.Text(domain) : null)
        );

    /// <summary>
    /// Places the patches so that talhelper's order is kept: settings, group patches, node patches, global patches. A spec applies patches
    /// in the order all, role, node, so a shared patch moves down to the roles or nodes if a patch there must precede it.
    /// </summary>
    private static (YamlMappingNode? Shared, Func<TalhelperNode, List<string>> OfNode) PlacePatches(
        TrackedYamlMap root,
        Dictionary<bool, TrackedYamlMap> groups,
        List<TalhelperNode> entries,
        string talos,
        ToolDraft draft
    )
    {
        var first = draft.KeepClusterName(root.Text("clusterName"), root.Text("endpoint"), talos);
        List<string> all = root.TakeOver("additionalMachineCertSans") is { } names
            ? [.. first, draft.Keep("certificate-names", [YamlBuilder.Map(("machine", YamlBuilder.Map(("certSANs", names))))])]
            : first;
        List<string> cluster = ControlPlaneSettings(root, talos, draft) is { Count: > 0 } settings
            ? [draft.Keep("control-planes", settings)]
            : [];
        var global = TalhelperFiles.Patches(root.Texts("patches"), "all", draft);
        var controlPlane = TalhelperFiles.Patches(groups[true].Texts("patches"), "controlPlane", draft);
        var worker = TalhelperFiles.Patches(groups[false].Texts("patches"), "worker", draft);
        if (entries.Any(entry => entry.HasOwnPatches))
        {
            if (global.Count + controlPlane.Count + worker.Count > 0)
            {
                draft.Output.Note(
                    "shared patches are listed under each node, to keep talhelper's order: when you add a node, list them there too"
                );
            }

            return (Shared(all, cluster, []), entry => entry.Patches(entry.IsControlPlane ? controlPlane : worker, global));
        }

        return cluster.Count + controlPlane.Count + worker.Count > 0
            ? (Shared(all, [.. cluster, .. controlPlane, .. global], [.. worker, .. global]), _ => [])
            : (Shared([.. all, .. global], [], []), _ => []);

        static YamlMappingNode? Shared(List<string> all, List<string> controlPlane, List<string> worker) =>
            ToolDraft.Patches([("all", all), ("controlPlane", controlPlane), ("worker", worker)]);
    }

    /// <summary>
    /// Converts the control plane settings. Talos 1.14 and later reject the v1alpha1 form of a setting together with the document that
    /// replaces it.
    /// </summary>
    private static List<YamlMappingNode> ControlPlaneSettings(TrackedYamlMap root, string talos, ToolDraft draft)
    {
        var schedules = root.IsTrue("allowSchedulingOnMasters") | root.IsTrue("allowSchedulingOnControlPlanes");
        var names = root.TakeOver("additionalApiServerCertSans");
        var hasDocuments = ToolDraft.IsAtLeast(talos, 14);
        var cluster = YamlBuilder.Section(
            ("allowSchedulingOnControlPlanes", schedules && !hasDocuments ? YamlBuilder.True : null),
            ("apiServer", hasDocuments ? null : YamlBuilder.Section(("certSANs", names))),
            ("inlineManifests", TalhelperFiles.WithContents(root.TakeOver("inlineManifests"), "contents", draft))
        );
        var untainted = YamlBuilder.Map(("node-role.kubernetes.io/control-plane", YamlBuilder.Map(("$patch", YamlBuilder.Text("delete")))));
        YamlMappingNode?[] documents =
        [
            YamlBuilder.Section(("cluster", cluster)),
            hasDocuments && schedules ? YamlBuilder.Document("KubeNodeConfig", ("taints", untainted)) : null,
            hasDocuments && names is not null ? YamlBuilder.Document("KubeAPIServerConfig", ("certExtraSANs", names)) : null,
        ];
        return [.. documents.OfType<YamlMappingNode>()];
    }
}
