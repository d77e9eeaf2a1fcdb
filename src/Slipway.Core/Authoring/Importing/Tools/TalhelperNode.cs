using Slipway.Core.Configs;
using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>One entry of nodes in talconfig.yaml, merged with its group (talhelper: pkg/config/nodeconfigs.go).</summary>
internal sealed class TalhelperNode
{
    private readonly TrackedYamlMap _node;
    private readonly TrackedYamlMap _group;
    private readonly ToolDraft _draft;
    private readonly string _hostname;
    private readonly string _name;
    private readonly string _platform;
    private readonly List<string> _settings;
    private readonly List<string> _patches;
    private readonly List<string> _manifests;
    private readonly bool _dropsGroupPatches;

    public TalhelperNode(TrackedYamlMap node, TrackedYamlMap group, string talos, ToolDraft draft)
    {
        _node = node;
        _group = group;
        _draft = draft;
        _hostname = node.Text("hostname") ?? "";
        // Keep an undefined variable in the name, so that validating the spec reports that variable.
        _name = draft.MissingVariables(_hostname.Split('.')[0]).Count > 0 ? _hostname : Hostnames.NodeName(_hostname);
        IsControlPlane = node.IsTrue("controlPlane");
        var machine = new TrackedYamlMap(Setting("machineSpec") as YamlMappingNode, $"{node.Path}machineSpec.");
        SecureBoot = machine.IsTrue("secureboot");
        _platform = machine.Text("mode") ?? "metal";
        var hasDocuments = ToolDraft.IsAtLeast(talos, 12);
        var arguments = machine.IsTrue("useUKI") || hasDocuments ? null : Setting("schematic").FindPath("customization.extraKernelArgs");
        // These keys select the boot image, not the installer.
        machine.Ignore("arch", "bootMethod", "imageSuffix");
        draft.LeaveOutRest(machine);
        var hostname = _hostname == _name || node.IsTrue("ignoreHostname") ? null : _hostname;
        var documents = TalhelperConfig.Documents(Setting, hostname, arguments?.Copy(), talos);
        _settings = documents.Count > 0 ? [draft.Keep($"{_name}-config", documents)] : [];
        _manifests = [.. Setting("extraManifests").Texts().Select(path => TalhelperFiles.PatchFile(path.TrimStart('@'), draft))];
        if (hasDocuments && Setting("networkInterfaces") is not null)
        {
            draft.Output.Note(
                "settings of networkInterfaces that 'interface' does not cover stay in machine.network.interfaces; talhelper converted "
                    + "them to separate documents, so a plan may show a change"
            );
        }

        _patches = TalhelperFiles.Patches(node.Texts("patches"), _name, draft);
        _dropsGroupPatches = node.IsTrue("overridePatches") && node.TakeOver("patches") is not null;
    }

    public bool IsControlPlane { get; }

    public bool SecureBoot { get; }

    /// <summary>True if the node's patches differ from those of its group and the cluster.</summary>
    public bool HasOwnPatches => _settings.Count + _patches.Count + _manifests.Count > 0 || _dropsGroupPatches;

    /// <summary>Returns the paths of the node's patches, in the order in which talhelper applies them (pkg/generate/config.go).</summary>
    public List<string> Patches(IEnumerable<string> group, IEnumerable<string> global) =>
        [.. _settings, .. _dropsGroupPatches ? [] : group, .. _patches, .. global, .. _manifests];

    /// <summary>Returns one spec node for each machine of the entry.</summary>
    /// <param name="allSecureBoot">True if the spec sets talos.secureBoot.</param>
    /// <param name="shared">The patches that the spec lists for all nodes and for the roles.</param>
    public List<YamlMappingNode> ToNodes(string talos, string factory, bool allSecureBoot, YamlNode? shared, IReadOnlyList<string> patches)
    {
        List<string> applied =
        [
            .. shared.FindPath("all").Texts(),
            .. shared.FindPath(IsControlPlane ? "controlPlane" : "worker").Texts(),
            .. patches,
        ];
        var own = Image(talos, factory, allSecureBoot);
        var patched = ToolInstall.FindImage(applied, _draft) ?? own.Installer;
        var image = (patched == own.Installer ? own : new ImportedImage(patched)) with { SecureBoot = SecureBoot };
        var nodes = Machines()
            .Select(machine =>
                YamlBuilder.Map(
                    ("name", YamlBuilder.Text(machine.Name)),
                    ("address", YamlBuilder.Text(machine.Address)),
                    ("role", YamlBuilder.Text(IsControlPlane ? "controlplane" : "worker")),
                    (
                        "install",
                        ToolInstall.Write(machine.Name, applied, _draft, _node.TakeOver("installDiskSelector"), _node.Text("installDisk"))
                    ),
                    ("talos", image.Write(ownVersion: null, allSecureBoot)),
                    ("labels", Setting("nodeLabels")?.Copy()),
                    ("taints", Setting("nodeTaints")?.Copy()),
                    ("patches", patches.Count == 0 ? null : YamlBuilder.Texts(patches))
                )
            )
            .ToList();
        // These keys only control how talhelper itself works, so ignoring them loses nothing.
        _node.Ignore("noSchematicValidate", "filenameTmpl", "imageSchematic");
        _group.Ignore("noSchematicValidate", "filenameTmpl", "imageSchematic");
        _draft.LeaveOutRest(_node);
        return nodes;
    }

    /// <summary>
    /// Returns a setting of the node, or else of its group. A node's zero value counts as unset, as in talhelper's Go code.
    /// </summary>
    private YamlNode? Setting(string key)
    {
        var own = _node.TakeOver(key);
        var shared = _group.TakeOver(key);
        return key switch
        {
            "certSANs" when !_node.IsTrue("overrideMachineCertSANs") && ConcatLists(own, shared) is { } both => both,
            "extraManifests" when !_node.IsTrue("overrideExtraManifests") && ConcatLists(own, shared) is { } both => both,
            "nodeLabels" or "nodeAnnotations" => WithoutTemplates(key, (own ?? shared) as YamlMappingNode),
            "machineFiles" => TalhelperFiles.WithContents(own ?? shared, "content", _draft),
            "machineSpec" when own is YamlMappingNode map && map.Children.Values.All(IsZero) => shared,
            _ => IsZero(own) ? shared : own,
        };
    }

    /// <summary>Concatenates two lists; null unless both values are lists.</summary>
    private static YamlSequenceNode? ConcatLists(YamlNode? own, YamlNode? shared) =>
        own is YamlSequenceNode first && shared is YamlSequenceNode more ? YamlBuilder.List([.. first, .. more]) : null;

    private static bool IsZero(YamlNode? value) => value.IsNil() || value.Text() is "" or "false" or "False" or "FALSE";

    /// <summary>
    /// Copies the entries that are not templates, and reports the others. Numbers and booleans become strings, as in talhelper.
    /// </summary>
    private YamlMappingNode? WithoutTemplates(string key, YamlMappingNode? map)
    {
        var entries = (map ?? [])
            .Select(entry => (Key: entry.Key.KeyText(), Value: entry.Value.TextOrNothing()))
            .ToLookup(entry => TalhelperFiles.IsTemplate(entry.Value));
        foreach (var (name, _) in entries[true])
        {
            _draft.Output.LeaveOut($"{_name}: {key}.{name} is a template: add the value that 'talhelper genconfig' generates");
        }

        return YamlBuilder.Section(entries[false].Select(entry => (entry.Key, (YamlNode?)YamlBuilder.Text(entry.Value))));
    }

    /// <summary>
    /// Lists the entry's machines. With ignoreHostname, each address is a separate machine; otherwise all addresses belong to one machine.
    /// </summary>
    private List<(string Name, string Address)> Machines()
    {
        var addresses = (_node.Text("ipAddress") ?? _hostname).Split(',', StringSplitOptions.TrimEntries);
        if (!_node.IsTrue("ignoreHostname"))
        {
            if (addresses.Length > 1)
            {
                _draft.Output.LeaveOut(
                    $"{_name}: only {addresses[0]} is used; if other machines have {string.Join(", ", addresses[1..])}, add them as nodes"
                );
            }

            return [(_name, addresses[0])];
        }

        var machines = addresses
            .Select((address, index) => (Name: addresses.Length == 1 ? _name : $"{_name}-{index + 1}", address))
            .ToList();
        _draft.Output.LeaveOut(
            $"{string.Join(", ", machines.Select(machine => machine.Name))}: ignoreHostname has no equivalent in a spec, and a node's "
                + "name becomes its hostname: use the current hostnames as the node names; 'talosctl get hostname' shows them"
        );
        return machines;
    }

    /// <summary>
    /// Returns the node's image. It has no installer if the spec's default fits, or if the schematic cannot be imported, which adds a note.
    /// </summary>
    private ImportedImage Image(string talos, string factory, bool allSecureBoot)
    {
        var image = Setting("talosImageURL").Text();
        var given = Setting("schematic") as YamlMappingNode;
        if (image is { Length: > 0 })
        {
            return new($"{image}:{talos}");
        }

        if (given is null && _platform == "metal" && SecureBoot == allSecureBoot)
        {
            return new(Installer: null);
        }

        var installer = SecureBoot ? "installer-secureboot" : "installer";
        return _draft.ReadSchematic(_name, given) is { } made
            ? new($"{factory}/{_platform}-{installer}/{made.Id}:{talos}", made)
            : new(Installer: null);
    }
}
