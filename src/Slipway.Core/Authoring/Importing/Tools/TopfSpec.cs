using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Versions;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>
/// Reads topf.yaml (topf: pkg/config/topf_config.go). Its patches stay where they are: all, control-plane, worker, node/NAME.
/// </summary>
internal static class TopfSpec
{
    private const string DefaultFactory = "factory.talos.dev";

    public static YamlMappingNode Read(ForeignMap root, ToolDraft draft)
    {
        var folder = root.Text("patchesDir") ?? ".";
        var (all, controlPlanes, workers) = (Patches("all"), Patches("control-plane"), Patches("worker"));
        var talos = TalhelperSpec.Version(root.Text("talosVersion"))
            ?? Version(Image(Installs([.. all, .. controlPlanes, .. workers], draft)))
            ?? draft.AssumeTalos();
        var common = new Installer(
            root.Text("factory") ?? DefaultFactory,
            root.Text("platform") ?? "metal",
            root.IsTrue("secureboot"),
            root.Text("schematicId")
        );
        var nodes = root.Maps("nodes")
            .Select(node =>
            {
                var name = node.Text("host") ?? "";
                var isControlPlane = node.Text("role") == "control-plane";
                var own = Patches($"node/{name}");
                var installs = Installs([.. all, .. isControlPlane ? controlPlanes : workers, .. own], draft);
                // topf applies patches last.
                var patched = Image(installs);
                var version = Version(patched) ?? TalhelperSpec.Version(node.Text("talosVersion"));
                var image = new Installer(
                    node.Text("factory") ?? common.Factory,
                    node.Text("platform") ?? common.Platform,
                    node.IsTrue("secureboot") || common.SecureBoot,
                    node.Text("schematicId") ?? common.Schematic
                );
                if (patched is null && image.Schematic?.StartsWith('@') == true)
                {
                    draft.Notes.Add(
                        $"{name}: name the installer of {image.Schematic} under talos.installer; 'topf schematic-ids' prints it"
                    );
                }

                var installer = patched
                    ?? (image.Schematic is null || image.Schematic.StartsWith('@') ? null : image.Reference(version ?? talos));
                var stanza = Tree.Map(
                    ("name", Tree.Text(name.Split('.')[0])),
                    ("address", Tree.Text(node.Text("ip") ?? name)),
                    ("role", Tree.Text(isControlPlane ? "controlplane" : "worker")),
                    ("install", Disk(installs, name, draft)),
                    (
                        "talos",
                        version is null && installer is null
                            ? null
                            : Tree.Map(
                                ("version", Tree.Text(version ?? talos)),
                                ("installer", installer is null ? null : Tree.Text(installer))
                            )
                    ),
                    ("patches", own.Count == 0 ? null : Tree.Texts(own))
                );
                // Only templates use it.
                node.TakeOver("data");
                draft.Notes.AddRange(node.Left.Select(key => $"{key} has no place in a spec"));
                return stanza;
            })
            .ToList();
        root.TakeOver("data");
        return Tree.Map(
            ("name", Tree.Text(root.Text("clusterName") ?? "kubernetes")),
            ("endpoint", draft.Required("endpoint", root.Text("clusterEndpoint"))),
            ("talos", Tree.Map(("version", Tree.Text(talos)))),
            (
                "kubernetes",
                Tree.Section(("version", draft.Required("kubernetes.version", TalhelperSpec.Version(root.Text("kubernetesVersion")))))
            ),
            ("secrets", Tree.Text(root.Text("secretsPath") ?? "secrets.yaml")),
            ("patches", ToolDraft.Patches([("all", all), ("controlPlane", controlPlanes), ("worker", workers)])),
            ("nodes", Tree.List(nodes))
        );

        List<string> Patches(string name)
        {
            var files = draft.Folder.Files(folder == "." ? name : $"{folder}/{name}");
            draft.Notes.AddRange(
                files.Where(IsTemplate).Select(file => $"{file} is a template: write what 'topf render' makes of it into a patch")
            );
            return [.. files.Where(file => !IsTemplate(file))];
        }
    }

    private static bool IsTemplate(string file) => file.EndsWith(".tpl", StringComparison.Ordinal);

    /// <summary>Install sections of the patches, the last first: it wins.</summary>
    private static List<YamlMappingNode> Installs(IReadOnlyList<string> patches, ToolDraft draft) =>
        [
            .. patches
                .SelectMany(path => YamlText.Load(path, draft.Folder.Read(path) ?? "", new List<Diagnostic>()))
                .OfType<YamlMappingNode>()
                .Select(document => (document.Find("machine") as YamlMappingNode)?.Find("install") as YamlMappingNode)
                .OfType<YamlMappingNode>()
                .Reverse(),
        ];

    private static string? Image(IEnumerable<YamlMappingNode> installs) =>
        installs.Select(install => install.Find("image").Text()).FirstOrDefault(image => image is { Length: > 0 });

    private static string? Version(string? image) => image is null ? null : ReleaseVersion.FromImage(image)?.ToString();

    private static YamlMappingNode Disk(IReadOnlyList<YamlMappingNode> installs, string name, ToolDraft draft)
    {
        foreach (var install in installs)
        {
            var selector = install.Find("diskSelector") as YamlMappingNode;
            foreach (
                var (key, value) in new[]
                {
                    ("serial", selector?.Find("serial")),
                    ("wwid", selector?.Find("wwid")),
                    ("disk", install.Find("disk")),
                }
            )
            {
                if (value.Text() is { Length: > 0 } text)
                {
                    return Tree.Map((key, Tree.Text(text)));
                }
            }
        }

        draft.Notes.Add($"{name}: write the serial number of its install disk; 'talosctl get disks' shows it");
        return Tree.Map(("serial", Tree.Text(ToolDraft.UnknownDisk)));
    }

    private sealed record Installer(string Factory, string Platform, bool SecureBoot, string? Schematic)
    {
        public string Reference(string talos) => $"{Factory}/{Platform}-installer{(SecureBoot ? "-secureboot" : "")}/{Schematic}:{talos}";
    }
}
