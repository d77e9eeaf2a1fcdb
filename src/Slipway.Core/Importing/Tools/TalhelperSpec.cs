using Slipway.Core.Configs.Generation;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Reads talconfig.yaml (talhelper: pkg/config/config.go).</summary>
internal static class TalhelperSpec
{
    private const string DefaultFactory = "factory.talos.dev";

    /// <summary>Settings of a node that stand in its machine config under the same form.</summary>
    private static readonly (string Key, string[] Place)[] s_config =
    [
        ("nodeAnnotations", ["machine", "nodeAnnotations"]),
        ("machineDisks", ["machine", "disks"]),
        ("machineFiles", ["machine", "files"]),
        ("kernelModules", ["machine", "kernel", "modules"]),
        ("nameservers", ["machine", "network", "nameservers"]),
        ("disableSearchDomain", ["machine", "network", "disableSearchDomain"]),
        ("networkInterfaces", ["machine", "network", "interfaces"]),
        ("certSANs", ["machine", "certSANs"]),
    ];

    /// <summary>Lists of documents, each with its kind.</summary>
    private static readonly (string Key, string Kind)[] s_documents =
    [
        ("extensionServices", "ExtensionServiceConfig"),
        ("userVolumes", "UserVolumeConfig"),
        ("volumes", "VolumeConfig"),
    ];

    public static YamlMappingNode Read(ForeignMap root, ToolDraft draft)
    {
        var name = root.Text("clusterName") ?? "kubernetes";
        var talos = Version(root.Text("talosVersion")) ?? draft.AssumeTalos();
        var factory = root.Map("imageFactory").Text("registryURL") ?? DefaultFactory;
        var all = Patches(root.Texts("patches"), "all", draft);
        var controlPlane = new List<string>(
            Cluster(root) is { Children.Count: > 0 } cluster ? [draft.Keep("control-planes", [Tree.Map(("cluster", cluster))])] : []
        );
        if (root.TakeOver("additionalMachineCertSans") is { } names)
        {
            all.Add(draft.Keep("certificate-names", [Nested(["machine", "certSANs"], names)]));
        }

        var groups = new Dictionary<bool, ForeignMap> { [true] = root.Map("controlPlane"), [false] = root.Map("worker") };
        controlPlane.AddRange(Patches(groups[true].Texts("patches"), "controlPlane", draft));
        var worker = Patches(groups[false].Texts("patches"), "worker", draft);
        var nodes = root.Maps("nodes").Select(node => Node(node, groups[node.IsTrue("controlPlane")], talos, factory, draft)).ToList();
        draft.Notes.AddRange(groups.Values.SelectMany(group => group.Left).Select(key => $"{key} has no place in a spec"));
        if (root.TakeOver("cniConfig") is not null)
        {
            draft.Notes.Add("cniConfig: Slipway installs Cilium itself");
        }

        var secrets = draft.Folder.Read("talsecret.yaml") is not null ? "talsecret.yaml" : "secrets.yaml";
        if (draft.Folder.Read("talsecret.sops.yaml") is not null)
        {
            draft.Notes.Add("the cluster's secrets are encrypted: 'sops decrypt talsecret.sops.yaml > secrets.yaml'");
        }

        return Tree.Map(
            ("name", Tree.Text(name)),
            ("endpoint", draft.Required("endpoint", root.Text("endpoint"))),
            ("talos", Tree.Map(("version", Tree.Text(talos)), ("factory", factory == DefaultFactory ? null : Tree.Text(factory)))),
            (
                "kubernetes",
                LivePolicies.NotEmpty(Tree.Map(("version", draft.Required("kubernetes.version", Version(root.Text("kubernetesVersion"))))))
            ),
            (
                "network",
                LivePolicies.NotEmpty(
                    Tree.Map(
                        ("podCIDRs", root.TakeOver("clusterPodNets")),
                        ("serviceCIDRs", root.TakeOver("clusterSvcNets")),
                        ("dnsDomain", root.Text("domain") is { } domain ? Tree.Text(domain) : null)
                    )
                )
            ),
            ("secrets", Tree.Text(secrets)),
            ("patches", ToolDraft.Patches([("all", all), ("controlPlane", controlPlane), ("worker", worker)])),
            ("nodes", Tree.List(nodes))
        );
    }

    private static YamlMappingNode Cluster(ForeignMap root)
    {
        var schedules = root.IsTrue("allowSchedulingOnMasters") | root.IsTrue("allowSchedulingOnControlPlanes");
        return Tree.Map(
            ("allowSchedulingOnControlPlanes", schedules ? Tree.True : null),
            ("apiServer", root.TakeOver("additionalApiServerCertSans") is { } names ? Tree.Map(("certSANs", names)) : null),
            ("inlineManifests", root.TakeOver("inlineManifests"))
        );
    }

    private static YamlMappingNode Node(ForeignMap node, ForeignMap group, string talos, string factory, ToolDraft draft)
    {
        var name = node.Text("hostname") ?? "";
        var own = new List<string>();
        var config = new YamlMappingNode();
        foreach (var (key, place) in s_config)
        {
            if (Either(key) is { } value)
            {
                Merge(config, Nested(place, value));
            }
        }

        List<YamlMappingNode> documents =
        [
            .. config.Children.Count > 0 ? [config] : (YamlMappingNode[])[],
            .. s_documents.SelectMany(kind => Either(kind.Key).Maps().Select(item => Document(kind.Kind, item))),
            .. Firewall(Either("ingressFirewall") as YamlMappingNode),
        ];
        if (documents.Count > 0)
        {
            own.Add(draft.Keep($"{name}-config", documents));
        }

        own.AddRange(Patches(node.Texts("patches"), name, draft));
        // Marks of talhelper's own work: nothing is lost without them.
        foreach (var key in (string[])["ignoreHostname", "overridePatches", "noSchematicValidate", "filenameTmpl", "imageSchematic"])
        {
            node.TakeOver(key);
            group.TakeOver(key);
        }

        var installer = Installer(Either("talosImageURL").Text(), Either("schematic") as YamlMappingNode, talos, factory, name, draft);
        var stanza = Tree.Map(
            ("name", Tree.Text(name)),
            ("address", Tree.Text((node.Text("ipAddress") ?? name).Split(',')[0].Trim())),
            ("role", Tree.Text(node.IsTrue("controlPlane") ? "controlplane" : "worker")),
            ("install", Disk(node, name, draft)),
            ("talos", installer is null ? null : Tree.Map(("version", Tree.Text(talos)), ("installer", Tree.Text(installer)))),
            ("labels", Either("nodeLabels")),
            ("taints", Either("nodeTaints")),
            ("patches", own.Count == 0 ? null : Tree.Texts(own))
        );
        draft.Notes.AddRange(node.Left.Select(key => $"{key} has no place in a spec"));
        return stanza;

        // A node's own value overrides its group's (talhelper: nodeconfigs.go).
        YamlNode? Either(string key) => (node.TakeOver(key), group.TakeOver(key)) is var (mine, theirs) ? mine ?? theirs : null;
    }

    private static YamlMappingNode Disk(ForeignMap node, string name, ToolDraft draft)
    {
        var selector = node.Map("installDiskSelector");
        foreach (var mark in (string[])["serial", "wwid"])
        {
            if (selector.Text(mark) is { } value)
            {
                return Tree.Map((mark, Tree.Text(value)));
            }
        }

        if (node.Text("installDisk") is { } disk)
        {
            return Tree.Map(("disk", Tree.Text(disk)));
        }

        draft.Notes.Add($"{name}: write the serial number of its install disk; 'talosctl get disks' shows it");
        return Tree.Map(("serial", Tree.Text(ToolDraft.UnknownDisk)));
    }

    private static string? Installer(string? image, YamlMappingNode? schematic, string talos, string factory, string name, ToolDraft draft)
    {
        if (image is not null || schematic is null)
        {
            return image is null ? null : $"{image}:{talos}";
        }

        var custom = new ForeignMap(schematic.Find("customization") as YamlMappingNode, "schematic.customization.");
        var extensions = custom.Map("systemExtensions");
        var made = new Schematic
        {
            KernelArguments = custom.Texts("extraKernelArgs"),
            Extensions = [.. extensions.Texts("officialExtensions").Order(StringComparer.Ordinal)],
        };
        var rest = custom.Left.Concat(extensions.Left).Concat(schematic.Find("overlay") is null ? [] : ["schematic.overlay"]).ToList();
        if (rest.Count > 0)
        {
            draft.Notes.Add($"{name}: {string.Join(", ", rest)}: name the installer of this schematic under its talos.installer");
            return null;
        }

        return $"{factory}/metal-installer/{made.Id}:{talos}";
    }

    private static List<string> Patches(IReadOnlyList<string> patches, string name, ToolDraft draft) =>
        [
            .. patches.Select(
                (patch, index) =>
                    patch.StartsWith('@')
                        ? PatchFile(patch[1..], draft)
                        : draft.Keep(patches.Count == 1 ? name : $"{name}-{index + 1}", patch)
            ),
        ];

    /// <summary>A file stays where it is, unless it has variables: these are talhelper's alone.</summary>
    private static string PatchFile(string path, ToolDraft draft) =>
        draft.Folder.Read(path) is { } text && draft.Variables.Expand(text) is var expanded && expanded != text
            ? draft.Keep($"{Path.ChangeExtension(path.TrimStart('.', '/'), null).Replace('/', '-')}-expanded", expanded)
            : path;

    private static IEnumerable<YamlMappingNode> Firewall(YamlMappingNode? firewall)
    {
        if (firewall is null)
        {
            yield break;
        }

        yield return Tree.Document("NetworkDefaultActionConfig", ("ingress", Tree.Text(firewall.Find("defaultAction").Text() ?? "block")));
        foreach (var rule in firewall.Find("rules").Maps())
        {
            yield return Document("NetworkRuleConfig", rule);
        }
    }

    private static YamlMappingNode Document(string kind, YamlMappingNode content) =>
        Tree.Document(kind, content.Children.Select(pair => (pair.Key.KeyText(), (YamlNode?)pair.Value)));

    private static YamlMappingNode Nested(ReadOnlySpan<string> place, YamlNode value) =>
        Tree.Map((place[0], place.Length == 1 ? value : Nested(place[1..], value)));

    private static void Merge(YamlMappingNode into, YamlMappingNode more)
    {
        foreach (var (key, value) in more.Children)
        {
            if (into.Find(key.KeyText()) is YamlMappingNode there && value is YamlMappingNode map)
            {
                Merge(there, map);
            }
            else
            {
                into.Put(key, value);
            }
        }
    }

    internal static string? Version(string? text) => text is null ? null : "v" + text.TrimStart('v');
}
