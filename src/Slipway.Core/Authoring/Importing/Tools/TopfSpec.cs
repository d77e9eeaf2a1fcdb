using Slipway.Core.Configs;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Installers;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Reads topf.yaml (topf: pkg/config/topf_config.go, node.go).</summary>
internal static class TopfSpec
{
    public const string OrderNote =
        "shared patches are listed under each node, to keep topf's order: when you add a node, list them there too";

    public static YamlMappingNode Read(TrackedYamlMap root, ToolDraft draft)
    {
        var patches = new TopfPatches(root, draft);
        var nodes = root.Maps("nodes").Select(node => Node.Read(node, patches)).ToList();
        var talos = FindTalosVersion(root, nodes, draft);

        // A template may produce a different patch for each node. The patches are then listed per node, which preserves their order.
        var isShared = nodes.TrueForAll(node =>
            node.CommonPatches.SequenceEqual(nodes[0].CommonPatches)
            && node.RolePatches.SequenceEqual(FindRolePatches(nodes, node.IsControlPlane))
        );
        var stanzas = nodes.Select(node => Write(node, isShared ? node.OwnPatches : node.Patches, root, talos, draft)).ToList();
        List<string> commonPatches = [];
        List<string> controlPlanePatches = [];
        List<string> workerPatches = [];
        if (isShared)
        {
            commonPatches = nodes.FirstOrDefault()?.CommonPatches ?? [];
            controlPlanePatches = FindRolePatches(nodes, isControlPlane: true);
            workerPatches = FindRolePatches(nodes, isControlPlane: false);
        }
        else
        {
            draft.Output.Note(OrderNote);
        }

        // These keys are read only while importing a node, so a file without nodes would report them as not imported.
        root.Ignore("data", "factory", "platform", "secureboot", "schematicId");
        var name = root.Text("clusterName");
        var endpoint = root.Text("clusterEndpoint");
        List<string> all = [.. draft.KeepClusterName(name, endpoint, talos), .. commonPatches];
        return YamlBuilder.Map(
            ("name", YamlBuilder.Text(ImportedSpecBuilder.ClusterName(name))),
            ("endpoint", draft.Required("endpoint", endpoint)),
            ("talos", YamlBuilder.Map(("version", YamlBuilder.Text(talos)))),
            (
                "kubernetes",
                YamlBuilder.Section(("version", draft.Required("kubernetes.version", ToolDraft.Version(root.Text("kubernetesVersion")))))
            ),
            ("secrets", YamlBuilder.Text(root.Text("secretsPath") ?? "secrets.yaml")),
            ("patches", ToolDraft.Patches([("all", all), ("controlPlane", controlPlanePatches), ("worker", workerPatches)])),
            ("nodes", YamlBuilder.List(stanzas))
        );
    }

    private static string FindTalosVersion(TrackedYamlMap root, List<Node> nodes, ToolDraft draft)
    {
        if (ToolDraft.Version(root.Text("talosVersion")) is { } version)
        {
            return version;
        }

        var sharedPatches = nodes.SelectMany(node => node.CommonPatches.Concat(node.RolePatches)).Distinct();
        return Version(ToolInstall.FindImage(sharedPatches, draft)) ?? draft.AssumeTalos();
    }

    /// <summary>Returns the role's patches as its first node has them.</summary>
    private static List<string> FindRolePatches(List<Node> nodes, bool isControlPlane) =>
        nodes.Find(node => node.IsControlPlane == isControlPlane)?.RolePatches ?? [];

    private static YamlMappingNode Write(Node node, List<string> listed, TrackedYamlMap root, string clusterVersion, ToolDraft draft)
    {
        // topf applies patches last, so an image in a patch overrides the node's entry.
        var imageFromPatch = ToolInstall.FindImage(node.Patches, draft);
        var versionOfEntry = ToolDraft.Version(node.Entry.Text("talosVersion"));
        var nodeVersion = Version(imageFromPatch) ?? versionOfEntry;
        var image = imageFromPatch is null ? Image(node, root, nodeVersion ?? clusterVersion, draft) : new ImportedImage(imageFromPatch);
        var hostname = FindHostname(node, draft);
        var name = Hostnames.NodeName(hostname ?? node.Host);
        if (hostname is null)
        {
            draft.Output.Note("no patch sets hostnames, and a node's name becomes its hostname: compare them with 'talosctl get hostname'");
        }

        var stanza = YamlBuilder.Map(
            ("name", YamlBuilder.Text(name)),
            ("address", YamlBuilder.Text(node.Entry.Text("ip") ?? node.Host)),
            ("role", YamlBuilder.Text(node.IsControlPlane ? "controlplane" : "worker")),
            ("install", ToolInstall.Write(name, node.Patches, draft)),
            ("talos", image.Write(nodeVersion == clusterVersion ? null : nodeVersion)),
            ("patches", listed.Count == 0 ? null : YamlBuilder.Texts(listed))
        );
        // Only templates use 'data', and an image in a patch overrides the other keys.
        node.Entry.Ignore("data", "factory", "platform", "secureboot", "schematicId");
        draft.LeaveOutRest(node.Entry);
        return stanza;
    }

    /// <summary>Finds the last hostname that the node's patches set.</summary>
    private static string? FindHostname(Node node, ToolDraft draft) =>
        node.Patches.SelectMany(draft.Documents).Select(ReadHostname).LastOrDefault(text => text is { Length: > 0 });

    private static string? ReadHostname(YamlMappingNode document) =>
        document.Find("kind").Text() == "HostnameConfig"
            ? document.Find("hostname").Text()
            : document.FindPath("machine.network.hostname").Text();

    /// <summary>Returns the node's image. It has no installer if the spec's default fits, or if the schematic cannot be read.</summary>
    private static ImportedImage Image(Node node, TrackedYamlMap root, string talos, ToolDraft draft)
    {
        var factory = Text("factory") ?? ClusterSpec.PublicFactory;
        var platform = Text("platform") ?? "metal";
        var idOrFile = Text("schematicId");
        var suffix = node.Entry.IsTrue("secureboot") || root.IsTrue("secureboot") ? "-secureboot" : "";
        if ((factory, platform, idOrFile, suffix) is (ClusterSpec.PublicFactory, "metal", null, ""))
        {
            return new(Installer: null);
        }

        var (id, content) = ResolveSchematic(node.Host, idOrFile, draft);
        return new(id is null ? null : $"{factory}/{platform}-installer{suffix}/{id}:{talos}", content) { SecureBoot = suffix.Length > 0 };

        string? Text(string key) => node.Entry.Text(key) ?? root.Text(key);
    }

    /// <param name="idOrFile">A schematic's ID, '@' and the name of its file, or null for the empty schematic.</param>
    /// <returns>The content is known only for a file. Both values are null if that file cannot be read.</returns>
    private static (string? Id, Schematic? Content) ResolveSchematic(string node, string? idOrFile, ToolDraft draft)
    {
        if (idOrFile is null)
        {
            return (Schematic.Empty.Id, null);
        }

        if (idOrFile is ['@', .. var file])
        {
            var content = ReadSchematic(node, file, draft);
            return (content?.Id, content);
        }

        return (idOrFile, null);
    }

    private static Schematic? ReadSchematic(string node, string file, ToolDraft draft)
    {
        if (!file.EndsWith(".tpl", StringComparison.Ordinal) && draft.Documents(file).ToList() is [var schematic])
        {
            return draft.ReadSchematic(node, schematic);
        }

        draft.Output.LeaveOut($"{node}: set talos.installer to the installer of @{file}; 'topf schematic-ids' prints it");
        return null;
    }

    private static string? Version(string? image) => image is null ? null : ReleaseVersion.FromImage(image)?.ToString();

    /// <summary>An entry of nodes, with the patches for all nodes, for its role and for itself.</summary>
    private sealed record Node(
        TrackedYamlMap Entry,
        string Host,
        bool IsControlPlane,
        List<string> CommonPatches,
        List<string> RolePatches,
        List<string> OwnPatches
    )
    {
        public List<string> Patches => [.. CommonPatches, .. RolePatches, .. OwnPatches];

        public static Node Read(TrackedYamlMap entry, TopfPatches patches)
        {
            var host = entry.Text("host") ?? "";
            var isControlPlane = entry.Text("role") == "control-plane";
            var role = isControlPlane ? "control-plane" : "worker";
            return new Node(
                entry,
                host,
                isControlPlane,
                patches.Find("all", entry),
                patches.Find(role, entry),
                patches.Find($"node/{host}", entry)
            );
        }
    }
}
