using Slipway.Core.Configs;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Installers;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Reads topf.yaml (topf: pkg/config/topf_config.go, node.go).</summary>
internal static class TopfSpec
{
    public static YamlMappingNode Read(ForeignMap root, ToolDraft draft)
    {
        var patches = new TopfPatches(root, draft);
        var nodes = root.Maps("nodes").Select(node => Node.Read(node, patches)).ToList();
        var talos = ToolDraft.Version(root.Text("talosVersion"))
            ?? Version(ToolInstall.FindImage(nodes.SelectMany(node => node.All.Concat(node.Role)).Distinct(), draft))
            ?? draft.AssumeTalos();
        // A template may give each node its own patch, which must keep its place among the shared ones.
        var isShared = nodes.TrueForAll(node =>
            node.All.SequenceEqual(nodes[0].All) && node.Role.SequenceEqual(OfRole(node.IsControlPlane))
        );
        var stanzas = nodes.Select(node => Write(node, isShared ? node.Own : node.Patches, root, talos, draft)).ToList();
        if (!isShared)
        {
            draft.Output.Note("shared patches are listed under each node, to keep topf's order: list them for a new node too");
        }

        // Without nodes nothing has asked for these.
        root.Ignore("data", "factory", "platform", "secureboot", "schematicId");
        var name = root.Text("clusterName");
        var endpoint = root.Text("clusterEndpoint");
        List<string> all = [.. draft.KeepClusterName(name, endpoint, talos), .. isShared && nodes.Count > 0 ? nodes[0].All : []];
        return Tree.Map(
            ("name", Tree.Text(SpecTree.ClusterName(name))),
            ("endpoint", draft.Required("endpoint", endpoint)),
            ("talos", Tree.Map(("version", Tree.Text(talos)))),
            (
                "kubernetes",
                Tree.Section(("version", draft.Required("kubernetes.version", ToolDraft.Version(root.Text("kubernetesVersion")))))
            ),
            ("secrets", Tree.Text(root.Text("secretsPath") ?? "secrets.yaml")),
            (
                "patches",
                ToolDraft.Patches([("all", all), ("controlPlane", isShared ? OfRole(true) : []), ("worker", isShared ? OfRole(false) : [])])
            ),
            ("nodes", Tree.List(stanzas))
        );

        List<string> OfRole(bool isControlPlane) => nodes.Find(node => node.IsControlPlane == isControlPlane)?.Role ?? [];
    }

    private static YamlMappingNode Write(Node node, List<string> listed, ForeignMap root, string talos, ToolDraft draft)
    {
        // topf applies patches last.
        var patched = ToolInstall.FindImage(node.Patches, draft);
        var given = ToolDraft.Version(node.Entry.Text("talosVersion"));
        var version = Version(patched) ?? given;
        var image = patched is null ? Image(node, root, version ?? talos, draft) : new ImportedImage(patched);
        var hostname = node
            .Patches.SelectMany(draft.Documents)
            .Select(document =>
                (
                    document.Find("kind").Text() == "HostnameConfig"
                        ? document.Find("hostname")
                        : document.FindPath("machine.network.hostname")
                ).Text()
            )
            .LastOrDefault(text => text is { Length: > 0 });
        var name = Hostnames.NodeName(hostname ?? node.Host);
        if (hostname is null)
        {
            draft.Output.Note("no patch sets hostnames, and a node's name becomes its hostname: compare them with 'talosctl get hostname'");
        }

        var stanza = Tree.Map(
            ("name", Tree.Text(name)),
            ("address", Tree.Text(node.Entry.Text("ip") ?? node.Host)),
            ("role", Tree.Text(node.IsControlPlane ? "controlplane" : "worker")),
            ("install", ToolInstall.Write(name, node.Patches, draft)),
            ("talos", image.Write(version == talos ? null : version)),
            ("patches", listed.Count == 0 ? null : Tree.Texts(listed))
        );
        // Templates use the data, and an image in a patch overrides the others.
        node.Entry.Ignore("data", "factory", "platform", "secureboot", "schematicId");
        draft.LeaveOutRest(node.Entry);
        return stanza;
    }

    /// <summary>Without an installer when the spec's own choice fits, or with a note.</summary>
    private static ImportedImage Image(Node node, ForeignMap root, string talos, ToolDraft draft)
    {
        var factory = Text("factory") ?? ClusterSpec.PublicFactory;
        var platform = Text("platform") ?? "metal";
        var id = Text("schematicId");
        var suffix = node.Entry.IsTrue("secureboot") || root.IsTrue("secureboot") ? "-secureboot" : "";
        if ((factory, platform, id, suffix) is (ClusterSpec.PublicFactory, "metal", null, ""))
        {
            return new(Installer: null);
        }

        var content = id is ['@', .. var file] ? ReadSchematic(node.Host, file, draft) : null;
        var schematic = id is ['@', ..] ? content?.Id : id ?? Schematic.Empty.Id;
        return new(schematic is null ? null : $"{factory}/{platform}-installer{suffix}/{schematic}:{talos}", content)
        {
            SecureBoot = suffix.Length > 0,
        };

        string? Text(string key) => node.Entry.Text(key) ?? root.Text(key);
    }

    private static Schematic? ReadSchematic(string node, string file, ToolDraft draft)
    {
        if (!file.EndsWith(".tpl", StringComparison.Ordinal) && draft.Documents(file).ToList() is [var schematic])
        {
            return draft.ReadSchematic(node, schematic);
        }

        draft.Output.LeaveOut($"{node}: name the installer of @{file} under talos.installer; 'topf schematic-ids' prints it");
        return null;
    }

    private static string? Version(string? image) => image is null ? null : ReleaseVersion.FromImage(image)?.ToString();

    /// <summary>An entry of nodes, with the patches for all nodes, for its role and for itself.</summary>
    private sealed record Node(ForeignMap Entry, string Host, bool IsControlPlane, List<string> All, List<string> Role, List<string> Own)
    {
        public List<string> Patches => [.. All, .. Role, .. Own];

        public static Node Read(ForeignMap entry, TopfPatches patches)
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
